// The Proxmox installations that are this pipam. VMIDs and hosts' names are unique only within one.

import { get } from './api.js';

/**
 * @typedef {object} Sites A lone site has no name.
 * @property {string[]} names
 * @property {boolean} areSeveral
 * @property {string} [own] That of the host which serves this page.
 * @property {string} [home]
 */

/** @returns {Promise<Sites>} */
export async function getSites() {
  /** @type {import('./types.js').SiteListAnswer} */
  const { sites } = await get('/v1/sites');
  return {
    names: sites.map(({ name }) => name),
    areSeveral: sites.length > 1,
    own: sites.find((site) => site.is_own)?.name,
    home: sites.find((site) => site.is_home)?.name,
  };
}
