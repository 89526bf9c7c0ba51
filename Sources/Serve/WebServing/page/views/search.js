// What a text finds, the exact holder first.

import { get } from '../api.js';
import { copyable, element, line, link, moreLink, section, table, title } from '../dom.js';
import { addressTable } from '../parts/addresses.js';
import { guestTable } from '../parts/guests.js';
import { networkTable } from '../parts/networks.js';
import { recordsOf, recordTable } from '../parts/records.js';
import { limitOf, linkTo } from '../place.js';
import { amount, sentence, undotted } from '../words.js';

const ROWS = 25;

/** @param {import('../place.js').Place} place */
export async function searchView(place) {
  const { query, session } = place;
  const text = query.get('q') || '';
  const limit = limitOf(place, ROWS);
  /** @type {import('../types.js').SearchAnswer} */
  const found = await get('/v1/search', { text, limit });
  const { guests, addresses, networks, records, hosts = [] } = found;
  const sought = undotted(text.trim().toLowerCase());
  const hostRows = hosts.map(({ name, addresses: all, guests: count }) => [
    link(linkTo('guests', { host: name }), name),
    all.map((address) => line(copyable(address))),
    amount(count),
  ]);
  /** @type {Record<string, Node | false>} */
  const tables = {
    guests: guests.length > 0 && guestTable(guests, session, (one) => one.includes(sought)),
    addresses: addresses.length > 0 && addressTable(addresses, session.may_change),
    hosts: hosts.length > 0 && table(['Host', 'Addresses', 'Guests|end'], hostRows),
    records: records.length > 0 && recordTable(recordsOf(records), session.may_change),
    networks: networks.length > 0 && networkTable(networks),
  };
  const kinds = (found.order || Object.keys(tables)).filter((kind) => tables[kind]);
  const matches = amount(found.guest_count, 'guest matches', 'guests match');
  const summary = kinds.length ? found.guest_count > 0 && `${matches}.` : 'Nothing matches.';
  return [
    title(`Results for “${text}”`, element('span', { role: 'status' }, summary)),
    ...kinds.map((kind) => section(sentence(kind), tables[kind])),
    found.is_cut && moreLink(limit),
  ];
}
