// Requests to the server that the page came from.

/** An error of the control API, or no answer at all (status 0). */
export class Failure extends Error {
  /**
   * @param {number} status
   * @param {{error?: string, remedy?: string, login_url?: string, login_port?: number}} body
   */
  constructor(status, body) {
    super(body.error || `the server answered with status ${status}`);
    this.status = status;
    this.remedy = body.remedy || '';
    this.login = body.login_port
      ? `https://${location.hostname}:${body.login_port}/`
      : body.login_url;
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

/**
 * @param {string} path
 * @param {Record<string, string | number | boolean | null | undefined>} [query]
 * @returns {Promise<any>}
 */
export function get(path, query = {}) {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return request(parts.length ? `${path}?${parts.join('&')}` : path);
}

/**
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<any>}
 */
export function post(path, body = {}) {
  const headers = { 'Content-Type': 'application/json', 'Pipam-Page': '1' };
  return request(path, { method: 'POST', headers, body: JSON.stringify(body) });
}

/**
 * Calls `changed` at each event, and whenever the stream of events has ended, for ever.
 *
 * @param {() => void} changed
 */
export async function followEvents(changed) {
  for (;;) {
    try {
      const response = await fetch('/v1/events?follow=true&new=true');
      const reader = response.ok && response.body ? response.body.getReader() : null;
      while (reader) {
        const { done, value } = await reader.read();
        if (done) break;
        // The stream begins with an empty line.
        if (value && value.length > 1) changed();
      }
    } catch (error) {
      // The view finds out what is wrong, when it is shown again.
    }
    changed();
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }
}
