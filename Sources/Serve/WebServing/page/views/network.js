// One network: its map, and its addresses.

import { get } from '../api.js';
import { button, buttons, copyable, element, facts, link, section, title } from '../dom.js';
import { askToUseAddress } from '../forms/address.js';
import { askToImport } from '../forms/import.js';
import {
  askToDeclareNetwork,
  askToEditNetwork,
  askToRemoveNetwork,
  askToReserveRange,
  rangesText,
} from '../forms/network.js';
import { askToScan, isScannable } from '../forms/scan.js';
import { actionsOf, ADDRESS_LIST, addressGrid, addressTable } from '../parts/addresses.js';
import { listing, needsAll } from '../parts/listing.js';
import { nested, networkTable, portsOf } from '../parts/networks.js';
import { guestLink, limitOf, linkTo, networkLink } from '../place.js';
import { amount } from '../words.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').AddressRow} Row */

/** The shortest prefix of IPv4 that gets a map, and as many rows as it can have. */
const MAP = { prefixLength: 22, rows: 1024 };
const LIST_ROWS = 256;
/** As `NetworkQuery.maximumLimit`. */
const ANSWER_ROWS = 65536;

/** @param {string} prefix */
const fitsMap = (prefix) =>
  !prefix.includes(':') && Number(prefix.split('/')[1]) >= MAP.prefixLength;

/** @param {Network} network */
function networkButtons(network) {
  return buttons(
    button('Add an entry', () => askToUseAddress(network), 'primary'),
    button('Import', askToImport),
    isScannable(network) && button('Scan', () => askToScan(network)),
    button('Edit network', () => askToEditNetwork(network)),
    !network.is_declared &&
      button('Use for new guests', () => askToDeclareNetwork(network)),
    network.fingerprint !== undefined &&
      button(network.is_added ? 'Remove network' : 'Discard my edits', () =>
        askToRemoveNetwork(network),
      ),
  );
}

/**
 * @param {Network} network
 * @param {Network[]} outer
 */
function networkFacts(network, outer) {
  const parent = outer[outer.length - 1];
  return facts([
    ['In use', amount(network.used)],
    ['To give out', amount(network.available)],
    ['On', portsOf(network)],
    ['Gateway', network.gateway && copyable(network.gateway)],
    ['Domain', network.no_names ? 'No names' : network.guest_domain],
    ['Search domain', network.search_domain],
    ['DHCP pool', rangesText(network.dhcp)],
    ['Reserved', rangesText(network.reserved)],
    ['Given out from', rangesText(network.ranges)],
    ['Inside', parent && link(networkLink(parent), parent.name || parent.prefix, 'away')],
    ['Guests', link(linkTo('guests', { network: network.prefix }), 'List them', 'away')],
  ]);
}

/**
 * @param {import('../place.js').Place} place
 * @param {number} limit Counts unless the list is sorted or filtered.
 */
async function addressesOf({ name, query }, limit) {
  const wantsAll = needsAll(query);
  /** @type {(from?: string) => Promise<import('../types.js').NetworkAnswer>} */
  const part = (from) =>
    get('/v1/networks/addresses', {
      ...{ network: name, routing_domain: query.get('routing_domain'), from },
      limit: wantsAll ? ANSWER_ROWS : limit,
    });
  const answer = await part();
  while (wantsAll && answer.next) {
    const { rows, next } = await part(answer.next);
    Object.assign(answer, { rows: answer.rows.concat(rows), next });
  }
  return answer;
}

/** @param {import('../place.js').Place} place */
export async function networkView(place) {
  const { name, query, session } = place;
  const hasMap = fitsMap(name);
  const limit = limitOf(place, hasMap ? MAP.rows : LIST_ROWS);
  const [{ network, conflicts, rows, next, unheard }, { networks }] = await Promise.all([
    addressesOf(place, hasMap ? MAP.rows : limit),
    /** @type {Promise<import('../types.js').NetworkListAnswer>} */ (get('/v1/networks')),
  ]);
  const others = networks.filter((one) => networkLink(one) !== networkLink(network));
  const tree = nested([network, ...others]);
  const outer = tree.filter((one) => one.network === network).flatMap((one) => one.outer);
  const inner = tree.filter((one) => one.outer.includes(network)).map((one) => one.network);
  const mayChange = session.may_change;
  const use = (address = '') => askToUseAddress(network, address);
  /** @type {(address: string, row: Row) => unknown} */
  const choose = (address, row) => {
    const isPlain = mayChange && !row.is_conflict && row.holder?.kind !== 'ipam';
    if (isPlain && row.last && row.holder?.kind !== 'reserved') return use(address);
    if (isPlain && row.last && network.reserved) return askToEditNetwork(network);
    const guest = !row.is_conflict && row.holder?.vmid && row.holder;
    const [action] = isPlain && !guest ? actionsOf(row) : [];
    if (action) return action.act();
    return location.assign(guest ? guestLink(guest) : linkTo('search', { q: address }));
  };
  /** @type {import('../parts/listing.js').Listing<Row>} */
  const list = {
    ...{ ...ADDRESS_LIST, items: rows, isPart: Boolean(next), limit },
    ...{ noun: 'row', empty: 'It has no addresses.' },
    table: (chosen) => addressTable(chosen, mayChange, use),
  };
  const reserve = element(
    'p',
    { class: 'more' },
    button('Reserve a range', () => askToReserveRange(network)),
  );
  return [
    title(
      network.name || network.prefix,
      [network.name && network.prefix, network.description].filter(Boolean).join(' · '),
      mayChange && networkButtons(network),
    ),
    networkFacts(network, outer),
    ...(unheard || []).map((gap) =>
      element('p', { class: 'more' }, `pipam cannot hear devices ${gap}`),
    ),
    conflicts.length > 0 && section('Conflicts', addressTable(conflicts, mayChange)),
    hasMap && section('Map', addressGrid(rows, choose), mayChange && reserve),
    inner.length > 0 && section('Networks in it', networkTable(inner)),
    section('Addresses', listing(list, query)),
  ];
}
