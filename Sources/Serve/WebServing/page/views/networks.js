// How full the networks are, and one network with its addresses.

import { get, post } from '../api.js';
import { ask, field } from '../dialog.js';
import {
  amount,
  aside,
  badge,
  copyable,
  element,
  facts,
  meter,
  nothing,
  section,
  table,
  title,
  toast,
} from '../dom.js';
import { addressGrid, addressTable } from './addresses.js';
import { addRecord } from './records.js';

/** @typedef {import('../types.js').Network} Network */
/** @typedef {import('../types.js').Place} Place */
/** @typedef {import('../types.js').Row} Row */

/** The shortest prefix of IPv4 that gets a grid, and as many rows as it can have. */
const GRID = { prefixLength: 22, rows: 1024 };
const LIST_ROWS = 256;

/**
 * @param {Network} network
 * @param {string} [from]
 */
function linkTo(network, from) {
  const query = new URLSearchParams();
  if (network.routing_domain !== 'global') query.set('routing_domain', network.routing_domain);
  if (from) query.set('from', from);
  return `#/networks/${network.prefix}${String(query) && `?${query}`}`;
}

/** @param {Network} network */
const portsOf = ({ bridges, vlan }) =>
  [...bridges.slice(0, 3), ...(vlan ? [`VLAN ${vlan}`] : [])].join(', ');

/** @param {Network[]} networks */
export function networkTable(networks) {
  return table(
    ['Network', 'On|minor', 'Domain|minor', 'In use|whole', 'To give out|end'],
    networks.map((network) => [
      [
        element('a', { class: 'strong', href: linkTo(network) }, network.name || network.prefix),
        ' ',
        network.conflicts > 0 && badge(amount(network.conflicts, 'conflict'), 'conflict'),
        aside(
          [
            network.name && network.prefix,
            network.routing_domain !== 'global' && network.routing_domain,
          ]
            .filter(Boolean)
            .join(' in '),
        ),
      ],
      portsOf(network),
      network.domain,
      network.size > 2 ** 32
        ? amount(network.used)
        : [
            `${amount(network.used)} of ${amount(network.size)}`,
            meter(network.used / network.size),
          ],
      amount(network.available),
    ]),
  );
}

export async function networkListView() {
  /** @type {{networks: Network[]}} */
  const { networks } = await get('/v1/networks');
  return [
    title('Networks', 'Declared ones, and those that hosts and guests show.'),
    element(
      'section',
      {},
      networks.length ? networkTable(networks) : nothing('No network is known yet.'),
    ),
  ];
}

/** @param {Place} place */
export async function networkView(place) {
  const from = place.query.get('from');
  const hasGrid =
    !from && !place.name.includes(':') && Number(place.name.split('/')[1]) >= GRID.prefixLength;
  /** @type {{network: Network, conflicts: Row[], rows: Row[], next?: string}} */
  const { network, conflicts, rows, next } = await get('/v1/networks/addresses', {
    network: place.name,
    routing_domain: place.query.get('routing_domain'),
    from,
    limit: hasGrid ? GRID.rows : LIST_ROWS,
  });
  const use =
    place.session.may_change &&
    ((/** @type {string} */ address) => useAddress(address, network, place));
  /** @type {(address: string, row: Row) => void} */
  const choose = (address, row) => {
    if (use && row.last && !row.holder) use(address);
    else
      location.hash =
        row.holder && row.holder.vmid && !row.is_conflict
          ? `#/guests/${row.holder.vmid}`
          : `#/search?q=${address}`;
  };
  return [
    title(
      network.name || network.prefix,
      [network.name && network.prefix, network.description].filter(Boolean).join(' · '),
    ),
    facts([
      ['In use', amount(network.used)],
      ['To give out', amount(network.available)],
      ['On', portsOf(network)],
      ['Gateway', network.gateway && copyable(network.gateway)],
      ['Domain', network.domain],
      ['Given out from', network.ranges.map(({ first, last }) => `${first} – ${last}`).join(', ')],
    ]),
    conflicts.length > 0 && section('Conflicts', addressTable(conflicts)),
    hasGrid && section('Map', addressGrid(rows, choose)),
    section(
      'Addresses',
      addressTable(rows, use),
      next &&
        element(
          'p',
          { class: 'more' },
          element('a', { href: linkTo(network, next) }, `Go on at ${next}`),
        ),
    ),
  ];
}

/**
 * @param {string} address
 * @param {Network} network
 * @param {Place} place
 */
function useAddress(address, network, place) {
  /** @param {Record<string, string>} values */
  const claim = async ({ name }) => {
    const { guest } = await post('/v1/addresses/claim', {
      subnet: network.prefix,
      routing_domain: network.routing_domain,
      key: name,
      strategy: 'exact',
      address,
      follow_guest: true,
      ttl_seconds: 7 * 86400,
    });
    place.refresh();
    ask(
      `${address} is claimed`,
      [
        facts([
          ['For qm set --ipconfig0', copyable(guest.ipconfig)],
          ['For pct set --net0', copyable(guest.net)],
        ]),
      ],
      [],
    );
  };
  /** @param {Record<string, string>} values */
  const record = async ({ name }) => {
    const full = name.includes('.') || !network.domain ? name : `${name}.${network.domain}`;
    await addRecord({ name: full, type: address.includes(':') ? 'AAAA' : 'A', data: [address] });
    toast(`${full} is ${address}.`);
    place.refresh();
  };
  ask(
    `Use ${address}`,
    [
      element(
        'p',
        { class: 'muted' },
        'A claim keeps it for a new guest: for a week, and then as long as the guest has it. ' +
          `A record names a device${network.domain ? ` in ${network.domain}` : ''}.`,
      ),
      field('Name', 'name', { required: true, maxlength: '128' }),
    ],
    [
      { text: 'Claim', act: claim },
      { text: 'Add a record', style: 'plain', act: record },
    ],
  );
}
