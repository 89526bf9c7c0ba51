// The first screen: all guests and named devices, what needs a person, and the hosts.

import { get } from '../api.js';
import { csvText, saveFile } from '../csv.js';
import { button, element, filter, link, title } from '../dom.js';
import { bitsOf, prefixBits, sortKeyOf } from '../ip.js';
import { addressesOf, deviceAsGuest, guestTable, joinedByName, namesOf } from '../parts/guests.js';
import { fitHeader } from '../parts/header.js';
import { hostState } from '../parts/hosts.js';
import { FETCHED_AT_ONCE, listing, needsAll } from '../parts/listing.js';
import { openProblems, problemStrip } from '../parts/problems.js';
import { resolverStep } from '../parts/resolvers.js';
import { limitOf, linkTo } from '../place.js';
import { getSites } from '../sites.js';
import { amount, hostOf, sentence, shortName } from '../words.js';

/** @typedef {import('../types.js').GuestSummary} Guest */
/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').StatusAnswer} Status */
/** @typedef {import('../sites.js').Sites} Sites */

const ROWS = 200;
const KINDS = [
  ['', 'Guests'],
  ['devices', 'Entries'],
  ['all', 'Guests and entries'],
];

/** @param {Guest} guest */
const statesOf = (guest) => [
  ...(guest.vmid ? [guest.is_gone ? 'destroyed' : guest.status] : []),
  ...(guest.code && !guest.names.length ? ['unnamed'] : []),
  ...(guest.is_hidden ? ['hidden'] : []),
];

/** @param {Guest} guest */
const vlansOf = (guest) => guest.vlans.map(String);

/** @param {Guest} guest */
const tagsOf = (guest) => guest.tags;

/** @param {Guest} guest */
const siteOf = (guest) => guest.site || '';

/**
 * What each column is sorted by, in the order of the table.
 *
 * @param {Sites} sites
 * @returns {Record<string, (guest: Guest) => string>}
 */
const ordersOf = (sites) => ({
  name: shortName,
  ...(sites.areSeveral && { site: siteOf }),
  vmid: (guest) => String(guest.vmid || ''),
  dns: (guest) => namesOf(guest)[0] || '',
  address: (guest) => sortKeyOf(addressesOf(guest)[0] || ''),
  vlan: (guest) => vlansOf(guest).join(' '),
  host: hostOf,
  tag: (guest) => tagsOf(guest).join(' '),
  state: (guest) => statesOf(guest).join(' '),
});

/**
 * @param {Sites} sites
 * @param {import('../types.js').HostSummary[]} hosts
 * @param {Network[]} networks
 * @param {string} network The name or prefix that is asked for.
 * @returns {Record<string, import('../parts/listing.js').Filter<Guest>>}
 */
function filtersOf(sites, hosts, networks, network) {
  const bits = prefixBits(networks.find(({ name }) => name === network)?.prefix ?? network);
  /** @param {Guest} guest */
  const ifInside = (guest) =>
    bits && addressesOf(guest).some((one) => bitsOf(one).startsWith(bits)) ? [network] : [];
  const prefixes = new Map(networks.map(({ name, prefix }) => [prefix, name]));
  const named = [...prefixes].map(([prefix, name]) => [prefix, `${name || ''} ${prefix}`.trim()]);
  const nodes = hosts.map(({ name }) => [name]);
  const places = sites.names.map((name) => [name]);
  /** @param {Guest} guest As in the API, a host without a site means that name at all sites. */
  const hostsOf = (guest) => [hostOf(guest), guest.node];
  return {
    site: { label: 'Site', all: 'All sites', of: (guest) => [siteOf(guest)], options: places },
    host: { label: 'Host', all: 'All hosts', of: hostsOf, options: nodes },
    network: { label: 'Network', all: 'All networks', of: ifInside, options: named },
    vlan: { label: 'VLAN', all: 'All VLANs', of: vlansOf, text: (tag) => `VLAN ${tag}` },
    tag: { label: 'Tag', all: 'All tags', of: tagsOf },
    state: { label: 'State', all: 'All states', of: statesOf, text: sentence },
  };
}

/**
 * @param {Guest[]} guests
 * @param {Sites} sites
 */
function exportGuests(guests, sites) {
  /** @param {string} cell */
  const site = (cell) => (sites.areSeveral ? [cell] : []);
  const head = ['vmid', 'name', 'type', 'host', 'state', 'dns_names', 'addresses', 'macs'];
  const rows = guests.map((guest) => [
    ...site(siteOf(guest)),
    ...[guest.vmid || '', guest.name || '', guest.type, guest.node, statesOf(guest)[0] || ''],
    ...[namesOf(guest), addressesOf(guest), guest.macs].map((all) => all.join(' ')),
    ...[vlansOf(guest).join(' '), tagsOf(guest).join(' '), guest.pool || ''],
  ]);
  saveFile('guests.csv', csvText([[...site('site'), ...head, 'vlans', 'tags', 'pool'], ...rows]));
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
 * @param {Sites} sites
 */
function hostList(hosts, status, sites) {
  const items = hosts.map((host) =>
    element(
      'li',
      { 'data-key': host.name },
      link(linkTo('guests', { host: host.name }), host.name),
      hostState(host, status, sites),
    ),
  );
  return element('ul', { class: 'hosts', 'aria-label': 'Agents' }, items);
}

/** @returns {Promise<Guest[]>} */
const allGuests = async () => (await get('/v1/guests')).guests;

/**
 * @param {number} limit
 * @param {boolean} wantsAll
 */
async function guestsAndCount(limit, wantsAll) {
  if (!wantsAll) {
    /** @type {import('../types.js').SearchAnswer} */
    const { guests, guest_count: count } = await get('/v1/search', { limit });
    if (count <= limit || count > FETCHED_AT_ONCE) return { guests, count };
  }
  const guests = await allGuests();
  return { guests, count: guests.length };
}

/** @returns {Promise<import('../types.js').AddressRow[]>} */
const allDevices = async () => (await get('/v1/search', { devices: true, all: true })).addresses;

/** @param {import('../place.js').Place} place */
export async function guestListView(place) {
  const { query, session } = place;
  const [kind, heading] = KINDS.find(([value]) => value === query.get('kind')) || KINDS[0];
  const [limit, hasGuests] = [limitOf(place, ROWS), kind !== 'devices'];
  const [{ guests, count }, devices, status, { hosts }, { networks }, sites] = await Promise.all([
    guestsAndCount(limit, hasGuests && needsAll(query)),
    kind ? allDevices() : [],
    /** @type {Promise<Status>} */ (get('/v1/status')),
    /** @type {Promise<import('../types.js').HostListAnswer>} */ (get('/v1/hosts')),
    /** @type {Promise<import('../types.js').NetworkListAnswer>} */ (get('/v1/networks')),
    getSites(),
  ]);
  fitHeader(status, hosts, sites);
  const isPart = guests.length < count;
  const isCut = isPart && hasGuests;
  const problems = openProblems(status);
  /** @param {Guest[]} rows */
  const save = async (rows) => exportGuests(isCut ? await allGuests() : rows, sites);
  /** @type {import('../parts/listing.js').Listing<Guest>} */
  const list = {
    items: [...(hasGuests ? guests : []), ...joinedByName(devices.map(deviceAsGuest(networks)))],
    ...{ isPart: isCut, count: isCut ? count : undefined, limit },
    noun: hasGuests && !kind ? 'guest' : 'row',
    empty: hasGuests ? 'No guest is known yet.' : 'No entry has a name. Add one under Networks.',
    ...{ orders: ordersOf(sites), order: isCut ? 'vmid' : 'name' },
    lead: filter('Kind', 'kind', KINDS, query),
    filters: filtersOf(sites, hosts, networks, query.get('network') || ''),
    table: (rows) => guestTable(rows, session, sites, undefined, hosts.length > 1),
    actions: (rows) => button('Export CSV', () => save(rows), 'small'),
  };
  return [
    title(heading, headline(status)),
    problems.length > 0 && problemStrip(problems, isPart ? [] : guests, session.may_change),
    status.needs_resolver && resolverStep(session.may_change),
    element('section', { class: 'close', 'data-key': 'guests' }, listing(list, query)),
    hosts.length > 1 && hostList(hosts, status, sites),
  ];
}
