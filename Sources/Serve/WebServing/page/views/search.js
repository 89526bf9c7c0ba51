// What a text finds, the exact holder first.

import { get } from '../api.js';
import { element, moreLink, section, title } from '../dom.js';
import { bitsOf } from '../ip.js';
import { addressTable } from '../parts/addresses.js';
import { guestTable } from '../parts/guests.js';
import { networkTable } from '../parts/networks.js';
import { recordTable } from '../parts/records.js';
import { limitOf } from '../place.js';
import { amount, undotted } from '../words.js';

const ROWS = 25;

/** @param {import('../place.js').Place} place */
export async function searchView(place) {
  const { query, session } = place;
  const text = query.get('q') || '';
  const limit = limitOf(place, ROWS);
  /** @type {import('../types.js').SearchAnswer} */
  const found = await get('/v1/search', { text, limit });
  const { guests, addresses, networks, records } = found;
  const sought = undotted(text.trim().toLowerCase());
  /** @param {string | number | undefined} name Or the first label of it. */
  const isExact = (name) => `${name}.`.toLowerCase().startsWith(`${sought}.`);
  const kinds = [
    {
      heading: 'Guests',
      count: guests.length,
      hasExact: guests.some(({ vmid, name, names }) => [vmid, name, ...names].some(isExact)),
      table: () => guestTable(guests, session, (one) => one.includes(sought)),
    },
    {
      heading: 'Addresses',
      count: addresses.length,
      hasExact: Boolean(bitsOf(sought)) || addresses.some((row) => isExact(row.holder?.name)),
      table: () => addressTable(addresses),
    },
    {
      heading: 'Networks',
      count: networks.length,
      hasExact: networks.some(({ name, prefix }) => sought === name || sought === prefix),
      table: () => networkTable(networks),
    },
    {
      heading: 'Records',
      count: records.length,
      hasExact: records.some(({ name }) => isExact(name)),
      table: () => recordTable(records, session.may_change),
    },
  ]
    .filter(({ count }) => count > 0)
    .sort((one, other) => Number(other.hasExact) - Number(one.hasExact));
  const matches = amount(found.guest_count, 'guest matches', 'guests match');
  const summary = kinds.length ? found.guest_count > 0 && `${matches}.` : 'Nothing matches.';
  return [
    title(`Results for “${text}”`, element('span', { role: 'status' }, summary)),
    ...kinds.map(({ heading, table }) => section(heading, table())),
    found.is_cut && moreLink(limit),
  ];
}
