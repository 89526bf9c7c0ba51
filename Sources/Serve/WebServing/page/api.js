// Requests to the server that the page came from.

import { proxmoxOrigin } from './proxmox.js';

/** An error of the control API, or no answer at all (status 0). */
export class Failure extends Error {
  /**
   * @param {number} status
   * @param {{error?: string, remedy?: string, login_url?: string, login_port?: number,
   *   own_host?: import('./proxmox.js').OwnHost, given_name?: string, proposed_name?: string}} body
   */
  constructor(status, body) {
    super(body.error || `the server answered with status ${status}`);
    this.status = status;
    this.remedy = body.remedy || '';
    this.login = proxmoxOrigin(body.login_url, body.login_port, body.own_host);
    const { given_name: given, proposed_name: legal } = body;
    /** The name that was refused, with one that would do. */
    this.proposal = given && legal ? { given, legal } : undefined;
  }

  get isCutOff() {
    return this.status === 0 || this.status === 503;
  }
}

/**
 * @param {string} url
 * @param {RequestInit} [options]
 */
async function request(url, options) {
  const response = await fetch(url, options).catch(() => {
    throw new Failure(0, { error: 'this host does not answer' });
  });
  const body = await response.json().catch(() => ({}));
  if (!response.ok) throw new Failure(response.status, body);
  return body;
}

/** @typedef {Record<string, string | number | boolean | null | undefined>} Query */

/**
 * @param {string} path
 * @param {Query} query
 */
function withQuery(path, query) {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return parts.length ? `${path}?${parts.join('&')}` : path;
}

/**
 * @param {string} path
 * @param {Query} [query]
 * @returns {Promise<any>}
 */
export const get = (path, query = {}) => request(withQuery(path, query));

/**
 * @param {string} path
 * @param {object} [body] A file is sent as it is, anything else as JSON.
 * @param {Query} [query]
 * @returns {Promise<any>}
 */
export function post(path, body = {}, query = {}) {
  const isFile = body instanceof Blob;
  return request(withQuery(path, query), {
    method: 'POST',
    headers: { 'Content-Type': isFile ? 'text/plain' : 'application/json', 'Pipam-Page': '1' },
    body: isFile ? body : JSON.stringify(body),
  });
}
