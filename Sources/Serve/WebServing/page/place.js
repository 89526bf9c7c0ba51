// Where the user is, which the URL says whole, and links to other places.

import { referenceOf } from './words.js';

/**
 * @typedef {object} Session The answer of `GET /session`.
 * @property {string} user
 * @property {boolean} may_look
 * @property {boolean} may_change
 * @property {string} [proxmox_url]
 * @property {number} [proxmox_port]
 * @property {import('./proxmox.js').OwnHost} [own_host]
 *
 * @typedef {object} Place What a view gets.
 * @property {string} path
 * @property {string} name The part of the path after the view's own.
 * @property {URLSearchParams} query
 * @property {Session} session
 */

export function currentPlace() {
  const [, path, query] = /^#?\/?([^?]*)\??(.*)$/.exec(location.hash) || ['', '', ''];
  const [view, ...rest] = path.split('/');
  return { path, view: view || 'guests', name: rest.join('/'), query: new URLSearchParams(query) };
}

/**
 * @param {string} path
 * @param {Record<string, string | number | false | undefined>} [values] Empty ones are left out.
 */
export function linkTo(path, values = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) if (value) query.set(name, String(value));
  return `#/${path}${String(query) && `?${query}`}`;
}

/**
 * The place that is shown, with other values in its query.
 *
 * @param {Record<string, string | number>} values
 */
export function linkHere(values) {
  const { path, query } = currentPlace();
  return linkTo(path, { ...Object.fromEntries(query), ...values });
}

/** @param {{prefix: string, routing_domain: string}} network */
export const networkLink = ({ prefix, routing_domain: domain }) =>
  linkTo(`networks/${prefix}`, { routing_domain: domain !== 'global' && domain });

/** @param {{vmid?: number, site?: string}} guest */
export const guestLink = (guest) => linkTo(`guests/${referenceOf(guest)}`);

/** The most rows that a list shows. */
export const MOST_ROWS = 10000;

/**
 * How many rows are asked for.
 *
 * @param {Place} place
 * @param {number} usual
 */
export function limitOf({ query }, usual) {
  const limit = Math.floor(Number(query.get('limit')));
  return limit > 0 ? Math.min(MOST_ROWS, limit) : usual;
}
