// The first screen: all guests, what needs a person, and the hosts.

import { get } from '../api.js';
import { csvText, saveFile } from '../csv.js';
import { button, element, filter, link, moreLink, muted, nothing, title } from '../dom.js';
import { bitsOf, prefixBits } from '../ip.js';
import { addressesOf, guestTable, namesOf } from '../parts/guests.js';
import { hostState } from '../parts/hosts.js';
import { problemStrip } from '../parts/problems.js';
import { limitOf, linkHere, linkTo } from '../place.js';
import { amount, guestName, naturally, sentence } from '../words.js';

/** @typedef {import('../types.js').GuestSummary} Guest */
/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').StatusAnswer} Status */

const ROWS = 200;
/** Of more guests, all are fetched only to filter, sort or export them. */
const FETCHED_AT_ONCE = 5000;

/** @param {Guest} guest */
const statesOf = (guest) => [
  guest.is_gone ? 'destroyed' : guest.status,
  ...(guest.code && !guest.names.length ? ['unnamed'] : []),
  ...(guest.is_hidden ? ['hidden'] : []),
];

/**
 * What a guest has, for each filter but that of the network.
 *
 * @type {Record<string, (guest: Guest) => string[]>}
 */
const TRAITS = {
  host: (guest) => [guest.node],
  vlan: (guest) => (guest.vlans || []).map(String),
  tag: (guest) => guest.tags || [],
  state: statesOf,
};

/**
 * What each column is sorted by, in the order of the table.
 *
 * @type {Record<string, (guest: Guest) => string>}
 */
const ORDERS = {
  name: guestName,
  vmid: (guest) => String(guest.vmid),
  dns: (guest) => namesOf(guest)[0] || '',
  // As letters, since the comparison takes digits for a number.
  address: (guest) => bitsOf(addressesOf(guest)[0] || '').replace(/0/g, 'a').replace(/1/g, 'b'),
  vlan: (guest) => TRAITS.vlan(guest).join(' '),
  host: (guest) => guest.node,
  tag: (guest) => TRAITS.tag(guest).join(' '),
  state: (guest) => statesOf(guest).join(' '),
};

/** @param {URLSearchParams} query */
function orderOf(query) {
  const given = query.get('sort') || '';
  const name = Object.keys(ORDERS).find((one) => one === given.replace(/^-/, '')) || 'name';
  return { name, sign: given.startsWith('-') ? -1 : 1 };
}

/**
 * @param {Guest[]} guests
 * @param {Network[]} networks
 * @param {URLSearchParams} query
 */
function chosenOf(guests, networks, query) {
  let chosen = guests;
  for (const [name, traitsOf] of Object.entries(TRAITS)) {
    const value = query.get(name);
    if (value) chosen = chosen.filter((guest) => traitsOf(guest).includes(value));
  }
  const network = query.get('network');
  if (network) {
    const named = networks.find(({ name }) => name === network);
    const bits = prefixBits(named ? named.prefix : network);
    const isInside = (/** @type {string} */ address) => bits && bitsOf(address).startsWith(bits);
    chosen = chosen.filter((guest) => addressesOf(guest).some(isInside));
  }
  const { name, sign } = orderOf(query);
  return chosen
    .map((guest) => ({ guest, key: ORDERS[name](guest) }))
    .sort((a, b) => Number(!a.key) - Number(!b.key) || sign * naturally(a.key, b.key))
    .map(({ guest }) => guest);
}

/**
 * Makes links of the table's headings.
 *
 * @param {HTMLTableElement} table
 * @param {URLSearchParams} query
 */
function sortable(table, query) {
  const order = orderOf(query);
  const heads = table.querySelectorAll('th');
  Object.keys(ORDERS).forEach((name, place) => {
    const head = heads[place];
    const isChosen = name === order.name;
    const sort = isChosen && order.sign > 0 ? `-${name}` : name;
    head.replaceChildren(link(linkHere({ sort }), head.textContent, ''));
    if (isChosen) head.setAttribute('aria-sort', order.sign > 0 ? 'ascending' : 'descending');
  });
  return table;
}

/**
 * @param {Guest[]} guests
 * @param {Network[]} networks
 * @param {URLSearchParams} query
 */
function filters(guests, networks, query) {
  /** @type {(label: string, name: string, all: string, text?: (one: string) => string) => Node} */
  const byTrait = (label, name, all, text = (value) => value) => {
    const values = [...new Set(guests.flatMap(TRAITS[name]))].sort(naturally);
    return filter(label, name, [['', all], ...values.map((one) => [one, text(one)])], query);
  };
  const prefixes = new Map(networks.map(({ name, prefix }) => [prefix, name]));
  const named = [...prefixes].map(([prefix, name]) => [prefix, `${name || ''} ${prefix}`.trim()]);
  return [
    byTrait('Host', 'host', 'All hosts'),
    filter('Network', 'network', [['', 'All networks'], ...named], query),
    byTrait('VLAN', 'vlan', 'All VLANs', (tag) => `VLAN ${tag}`),
    byTrait('Tag', 'tag', 'All tags'),
    byTrait('State', 'state', 'All states', sentence),
  ];
}

/** @param {Guest[]} guests */
function exportGuests(guests) {
  const head = ['vmid', 'name', 'type', 'host', 'state', 'dns_names', 'addresses', 'macs'];
  const rows = guests.map((guest) => [
    ...[guest.vmid, guest.name || '', guest.type, guest.node, statesOf(guest)[0]],
    ...[namesOf(guest), addressesOf(guest), guest.macs || []].map((all) => all.join(' ')),
    ...[TRAITS.vlan(guest).join(' '), TRAITS.tag(guest).join(' '), guest.pool || ''],
  ]);
  saveFile('guests.csv', csvText([[...head, 'vlans', 'tags', 'pool'], ...rows]));
}

/** @param {Status} status */
function headline({ guests }) {
  if (!guests || !guests.running) return 'No guest is running.';
  const [named, running] = [amount(guests.named), amount(guests.running)];
  return `Among running guests, ${named} of ${running} ${named === '1' ? 'has' : 'have'} a name.`;
}

/**
 * @param {import('../types.js').HostSummary[]} hosts
 * @param {Status} status
 */
function hostList(hosts, status) {
  const items = hosts.map((host) =>
    element(
      'li',
      { 'data-key': host.name },
      link(linkTo('guests', { host: host.name }), host.name),
      hostState(host, status),
    ),
  );
  return element('ul', { class: 'hosts', 'aria-label': 'Agents' }, items);
}

/** @returns {Promise<Guest[]>} */
const allGuests = async () => (await get('/v1/guests')).guests;

/**
 * @param {number} limit
 * @param {boolean} needsAll
 */
async function hostsAndGuests(limit, needsAll) {
  /** @type {import('../types.js').HostListAnswer} */
  const { hosts } = await get('/v1/hosts');
  if (needsAll || hosts.reduce((sum, host) => sum + host.guests, 0) <= FETCHED_AT_ONCE) {
    const guests = await allGuests();
    return { hosts, guests, count: guests.length };
  }
  /** @type {import('../types.js').SearchAnswer} */
  const { guests, guest_count: count } = await get('/v1/search', { limit });
  return { hosts, guests, count };
}

/** @param {import('../place.js').Place} place */
export async function guestListView(place) {
  const { query, session } = place;
  const isFiltered = [...Object.keys(TRAITS), 'network'].some((name) => query.get(name));
  const limit = limitOf(place, ROWS);
  const [{ hosts, guests, count }, status, { networks }] = await Promise.all([
    hostsAndGuests(limit, isFiltered || query.has('sort')),
    /** @type {Promise<Status>} */ (get('/v1/status')),
    /** @type {Promise<import('../types.js').NetworkListAnswer>} */ (get('/v1/networks')),
  ]);
  const isPart = guests.length < count;
  const clear = link(linkTo(place.path, { sort: query.get('sort') || '' }), 'Clear', 'away');
  if (isPart) query.set('sort', 'vmid');
  const problems = [...status.problems, ...(status.notices || [])];
  const chosen = chosenOf(guests, networks, query);
  const save = async () => exportGuests(isPart ? await allGuests() : chosen);
  const tools = element(
    'div',
    { class: 'tools' },
    filters(guests, networks, query),
    isFiltered && clear,
    muted(isFiltered && `${amount(chosen.length)} of `, amount(count, 'guest')),
    button('Export CSV', save, 'small'),
  );
  return [
    title('Guests', headline(status)),
    problems.length > 0 && problemStrip(problems, isPart ? [] : guests, session.may_change),
    element(
      'section',
      { class: 'close', 'data-key': 'guests' },
      tools,
      chosen.length
        ? sortable(guestTable(chosen.slice(0, limit), session), query)
        : nothing(count ? 'No guest matches these filters.' : 'No guest is known yet.'),
      (isPart || chosen.length > limit) && moreLink(limit),
    ),
    hostList(hosts, status),
  ];
}
