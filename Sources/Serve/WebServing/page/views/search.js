// What a text finds, and the list of guests.

import { get } from '../api.js';
import {
  amount,
  aside,
  badge,
  copyable,
  element,
  line,
  nothing,
  section,
  sentence,
  state,
  table,
  title,
  undotted,
} from '../dom.js';
import { addressTable } from './addresses.js';
import { networkTable } from './networks.js';
import { recordTable } from './records.js';

/** @typedef {import('../types.js').Place} Place */
/** @typedef {import('../types.js').Found} Found */

const PAGE = 25;
const MOST = 2000;

/** @param {Place} place */
const limitOf = ({ query }) => Math.min(MOST, Number(query.get('limit')) || PAGE);

/**
 * @param {string} view
 * @param {Place} place
 */
export function moreLink(view, place, limit = limitOf(place)) {
  if (limit >= MOST) return element('p', { class: 'more' }, 'There are more. Search to find them.');
  const query = new URLSearchParams(place.query);
  query.set('limit', String(limit * 4));
  return element('p', { class: 'more' }, element('a', { href: `#/${view}?${query}` }, 'Show more'));
}

/** @param {Place} place */
export async function searchView(place) {
  const text = place.query.get('q') || '';
  /** @type {Found} */
  const found = await get('/v1/search', { text, limit: limitOf(place) });
  const parts = [
    found.guests.length > 0 && section('Guests', guestTable(found.guests)),
    found.addresses.length > 0 && section('Addresses', addressTable(found.addresses)),
    found.networks.length > 0 && section('Networks', networkTable(found.networks)),
    found.records.length > 0 && section('Records', recordTable(found.records, place)),
  ].filter(Boolean);
  const summary = parts.length
    ? `${amount(found.guest_count, 'guest')} ${found.guest_count === 1 ? 'matches' : 'match'}.`
    : 'Nothing matches.';
  return [
    title(`Results for “${text}”`, element('span', { role: 'status' }, summary)),
    ...parts,
    found.is_cut && moreLink('search', place),
  ];
}

/** @param {Place} place */
export async function guestListView(place) {
  /** @type {Found} */
  const found = await get('/v1/search', { limit: limitOf(place) * 2 });
  return [
    title(
      'Guests',
      `${amount(found.guest_count, 'machine or container', 'machines and containers')}.`,
    ),
    element(
      'section',
      {},
      found.guests.length ? guestTable(found.guests) : nothing('No guest is known yet.'),
    ),
    found.is_cut && moreLink('guests', place),
  ];
}

/** @param {{status: string, is_gone: boolean}} guest */
export function guestState({ status, is_gone: isGone }) {
  return isGone
    ? state('Destroyed', 'off')
    : state(sentence(status), status === 'running' ? 'good' : 'off');
}

/** @param {string} tag */
export const tagLink = (tag) =>
  element('a', { href: `#/search?q=${encodeURIComponent(tag)}` }, badge(tag));

/** @param {import('../types.js').GuestSummary[]} guests */
function guestTable(guests) {
  return table(
    ['Guest', 'Name in DNS|minor', 'Addresses', 'Host|minor', 'State|minor'],
    guests.map((guest) => [
      [
        element(
          'a',
          { class: 'strong', href: `#/guests/${guest.vmid}` },
          guest.name || `Guest ${guest.vmid}`,
        ),
        aside(
          `${guest.type === 'lxc' ? 'CT' : 'VM'} ${guest.vmid} `,
          guest.tags.slice(0, 4).map(tagLink),
        ),
      ],
      guest.names.length
        ? guest.names.slice(0, 3).map((name) => line(copyable(undotted(name))))
        : aside(sentence(guest.reason || 'none')),
      [
        ...guest.addresses.slice(0, 3).map((address) => line(copyable(address))),
        ...guest.unpublished_addresses
          .slice(0, guest.addresses.length ? 0 : 2)
          .map((address) => aside(copyable(address))),
      ],
      guest.node,
      guestState(guest),
    ]),
  );
}
