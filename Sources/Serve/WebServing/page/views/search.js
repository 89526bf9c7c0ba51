// What a text finds, the exact holder first.

import { get } from '../api.js';
import {
  button,
  buttons,
  copyable,
  element,
  line,
  link,
  moreLink,
  section,
  table,
  title,
} from '../dom.js';
import { askToScan, isScannable } from '../forms/scan.js';
import { addressTable, isUnused } from '../parts/addresses.js';
import { guestTable } from '../parts/guests.js';
import { networkTable } from '../parts/networks.js';
import { recordsOf, recordTable } from '../parts/records.js';
import { limitOf, linkTo } from '../place.js';
import { getSites } from '../sites.js';
import { amount, sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').NetworkSummary} Network */

const ROWS = 25;
const OFFERED_SCANS = 6;
/** A VMID, a prefix, or a part of an IPv4 address that no network has. */
const NO_DEVICE = /^\d{0,9}$|\/\d+$|^\d{0,3}(\.\d{0,3})+$/;

/**
 * The networks in which a scan might find what the search did not.
 *
 * @param {string} sought
 * @param {import('../types.js').SearchAnswer} found
 * @returns {Promise<Network[]>}
 */
async function networksToScan(sought, { guests, addresses, networks, records, hosts = [] }) {
  if (guests.length || records.length || hosts.length || !addresses.every(isUnused)) return [];
  // A whole address gets a row even if it is unused, and the networks that contain it.
  if (addresses.length) return networks.filter(isScannable);
  if (networks.length || NO_DEVICE.test(sought)) return [];
  /** @type {import('../types.js').NetworkListAnswer} */
  const all = await get('/v1/networks');
  return all.networks.filter(isScannable);
}

/** @param {Network[]} networks */
function scanOffer(networks) {
  const offered = networks
    .slice(0, OFFERED_SCANS)
    .map((one) => button(`Scan ${one.name || one.prefix}`, () => askToScan(one)));
  const hasMore = networks.length > offered.length;
  return element(
    'div',
    { class: 'offer', 'data-key': 'scan' },
    element('p', { class: 'muted' }, 'Looking for a device? A scan finds those that are silent.'),
    buttons(offered, hasMore && link('#/networks', 'Other networks', 'button')),
  );
}

/** @param {import('../place.js').Place} place */
export async function searchView(place) {
  const { query, session } = place;
  const text = query.get('q') || '';
  const limit = limitOf(place, ROWS);
  /** @type {[import('../types.js').SearchAnswer, import('../sites.js').Sites]} */
  const [found, sites] = await Promise.all([get('/v1/search', { text, limit }), getSites()]);
  const { guests, addresses, networks, records, hosts = [] } = found;
  const sought = undotted(text.trim().toLowerCase());
  const hostRows = hosts.map(({ name, addresses: all, guests: count }) => [
    link(linkTo('guests', { host: name }), name),
    all.map((address) => line(copyable(address))),
    amount(count),
  ]);
  /** @type {Record<string, Node | false>} */
  const tables = {
    guests: guests.length > 0 && guestTable(guests, session, sites, (one) => one.includes(sought)),
    addresses: addresses.length > 0 && addressTable(addresses, session.may_change),
    hosts: hosts.length > 0 && table(['Host', 'Addresses', 'Guests|end'], hostRows),
    records: records.length > 0 && recordTable(recordsOf(records), session.may_change),
    networks: networks.length > 0 && networkTable(networks),
  };
  const kinds = (found.order || Object.keys(tables)).filter((kind) => tables[kind]);
  const matches = amount(found.guest_count, 'guest matches', 'guests match');
  const summary = kinds.length ? found.guest_count > 0 && `${matches}.` : 'Nothing matches.';
  const namesSite = sites.names.some((site) => sought.startsWith(`${site}:`));
  const scannable = session.may_change && !namesSite ? await networksToScan(sought, found) : [];
  return [
    title(`Results for “${text}”`, element('span', { role: 'status' }, summary)),
    scannable.length > 0 && scanOffer(scannable),
    ...kinds.map((kind) => section(sentence(kind), tables[kind])),
    found.is_cut && moreLink(limit),
  ];
}
