// Addresses with their holders: as a list with its gaps, and as a map.

import {
  ago,
  aside,
  badge,
  button,
  buttons,
  copyable,
  element,
  folded,
  line,
  link,
  muted,
  table,
  withWholeMACs,
} from '../dom.js';
import {
  askToEditEntry,
  askToNameDevice,
  askToReleaseClaim,
  askToReleaseEntry,
} from '../forms/address.js';
import { askToRemoveKeyRecord } from '../forms/leases.js';
import { sortKeyOf } from '../ip.js';
import { guestLink } from '../place.js';
import { amount, referenceOf, sentence, undotted } from '../words.js';
import { openLink } from './open.js';

/** @typedef {import('../types.js').AddressRow} Row */
/** @typedef {import('../types.js').AddressHolder} Holder */

/** The word and the mark of each kind of holder. */
const KINDS = new Map([
  ['guest', ['Guest', 'G']],
  ['host', ['Host', 'H']],
  ['gateway', ['Gateway', '↑']],
  ['name_server', ['Name server', 'N']],
  ['record', ['Record', 'R']],
  ['entry', ['Entry', 'E']],
  ['claim', ['Claim', 'C']],
  ['reservation', ['Foreman', 'F']],
  ['sdn', ['Proxmox IPAM', 'P']],
  ['ipam', ['IPAM server', 'I']],
  ['device', ['Device', 'D']],
  ['dhcp', ['DHCP', '~']],
  ['reserved', ['Reserved', '×']],
  ['conflict', ['Conflict', '!']],
]);
const RANGES = ['dhcp', 'reserved'];
const UNUSED = 'Not known to be in use';

/** @param {{kind: string, name?: string, mac?: string}} use */
function wordsOf({ kind, name, mac }) {
  if (kind === 'entry' && !name && !mac) return ['Reserved', '×'];
  return KINDS.get(kind) || [kind, '?'];
}

/** @param {Row} row */
const usesOf = (row) => [
  ...(row.holder ? [row.holder] : []),
  ...row.others.filter((use) => !RANGES.includes(use.kind)),
];

/** @param {Row} row Nothing has its address, though it may lie in a range. */
export const isUnused = (row) => usesOf(row).every(({ kind }) => RANGES.includes(kind));

/** @param {Row} row The name that an entry or a record gives to its address, if any does. */
export const dnsNameOf = (row) =>
  usesOf(row).find(({ kind, name }) => name && ['entry', 'record'].includes(kind))?.name;

/** @param {Holder} use Two sites may each have a guest of its name. */
const labelOf = (use) => (use.site ? `${use.name} (${referenceOf(use)})` : undotted(use.name));

/** @param {Holder} use */
const hintsOf = ({ vendor, reported_name: name }) => [vendor, name].filter(Boolean).join(' · ');

/**
 * @param {Holder} use
 * @param {number} rank An entry without a name behind the holder is a note on that one's address.
 * @param {string} address
 */
function holderLine(use, rank, address) {
  const name = undotted(use.name);
  const aliases = use.aliases && `also ${use.aliases.map(undotted).join(', ')}`;
  const details = [aliases, use.kind === 'entry' && use.mac, use.note].filter(Boolean).join(' · ');
  const hints = hintsOf(use);
  return line(
    badge(rank && use.kind === 'entry' && !name ? 'Note' : wordsOf(use)[0], use.kind),
    ' ',
    use.vmid ? link(guestLink(use), name) : withWholeMACs(name),
    use.site && muted(` ${referenceOf(use)}`),
    use.status && use.status !== 'running' && muted(` ${use.status}`),
    use.link && [' ', openLink([name, address], use.link, 'away')],
    details && aside(folded(details, withWholeMACs)),
    hints && aside(hints),
  );
}

/**
 * What the user can do with an address that is in use, the most usual first.
 *
 * @param {Row} row
 * @returns {{text: string, act: () => unknown}[]}
 */
export function actionsOf(row) {
  /** @param {string} kind */
  const find = (kind) => usesOf(row).find((use) => use.kind === kind);
  const [entry, claim, device] = ['entry', 'claim', 'device'].map(find);
  const record = usesOf(row).find((use) => use.fingerprint !== undefined);
  if (entry) {
    return [
      { text: 'Edit', act: () => askToEditEntry(row, entry) },
      { text: 'Release', act: () => askToReleaseEntry(row, entry) },
    ];
  }
  if (find('guest') || find('host')) return [];
  if (claim) return [{ text: 'Release', act: () => askToReleaseClaim(row, claim) }];
  if (record) return [{ text: 'Edit', act: () => askToEditEntry(row, record) }];
  const lease = usesOf(row).find((use) => use.key);
  if (lease) {
    const set = { ...lease, type: row.address.includes(':') ? 'AAAA' : 'A' };
    return [{ text: 'Remove', act: () => askToRemoveKeyRecord(set, row.address) }];
  }
  if (!device || dnsNameOf(row)) return [];
  return [{ text: 'Name it', act: () => askToNameDevice(row, device) }];
}

/**
 * @param {Row} row
 * @param {(address: string) => void} [use]
 */
function gapCells({ address, last, count, holder }, use) {
  const held = holder?.kind === 'ipam' && holder;
  return [
    element('span', { class: 'mono muted' }, count > 1 ? `${address} – ${last}` : address),
    aside(
      holder && [badge(wordsOf(holder)[0], holder.kind), ' '],
      count > 1 || held ? sentence(amount(count, 'address', 'addresses')) : 'Nobody',
      held && held.name && `: ${held.name}`,
    ),
    aside(held ? sentence(held.evidence) : UNUSED),
    null,
    use && !holder && button('Use', () => use(address), 'small', `Use ${address}`),
  ];
}

/**
 * @param {Row[]} rows
 * @param {boolean} mayChange
 * @param {(address: string) => void} [use] Called for the first address of a gap.
 */
export function addressTable(rows, mayChange, use) {
  /** @param {Row} row */
  const cellsOf = (row) => {
    const uses = usesOf(row);
    if (row.last || !uses.length) return gapCells(row, mayChange ? use : undefined);
    const actions = mayChange ? actionsOf(row) : [];
    return [
      [
        copyable(row.address),
        row.routing_domain !== 'global' && aside(row.routing_domain),
        row.is_conflict && line(badge('Conflict', 'conflict')),
      ],
      uses.map((one, rank) => holderLine(one, rank, row.address)),
      uses.map((one) => aside(sentence(one.evidence))),
      aside(ago(uses[0].since)),
      buttons(actions.map(({ text, act }) => button(text, act, 'small', `${text} ${row.address}`))),
    ];
  };
  return table(
    ['Address|address', 'Holder', 'Known from|minor', 'Since|minor whole', '|end'],
    rows.map(cellsOf),
    rows.map((row) => `${row.address} ${row.routing_domain}`),
  );
}

/** @param {Row} row */
const statesOf = (row) => [
  (row.last && row.holder?.kind !== 'ipam') || !usesOf(row).length ? 'unused' : 'used',
  ...(row.is_conflict ? ['conflict'] : []),
];

/** @param {Row} row Without the range that a gap lies in. */
const firstUse = (row) => (row.last ? undefined : usesOf(row)[0]);

/** @type {Pick<import('./listing.js').Listing<Row>, 'filters' | 'orders' | 'order'>} */
export const ADDRESS_LIST = {
  filters: {
    holder: {
      ...{ label: 'Holder', all: 'All holders' },
      of: (row) => usesOf(row).map((use) => wordsOf(use)[0]),
    },
    state: { label: 'State', all: 'All states', of: statesOf, text: sentence },
  },
  orders: {
    address: (row) => sortKeyOf(row.address),
    holder: (row) => firstUse(row)?.name ?? '',
    source: (row) => firstUse(row)?.evidence ?? '',
    since: (row) => String(firstUse(row)?.since ?? ''),
  },
  order: 'address',
};

/** @param {KeyboardEvent & {currentTarget: HTMLElement}} event */
function moveInGrid(event) {
  const cells = [...event.currentTarget.querySelectorAll('button')];
  const columns = getComputedStyle(event.currentTarget).gridTemplateColumns.split(' ').length;
  const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[event.key];
  const next = step && cells[cells.findIndex((cell) => cell === event.target) + step];
  if (!next) return;
  event.preventDefault();
  cells.forEach((cell) => cell.setAttribute('tabindex', cell === next ? '0' : '-1'));
  next.focus();
}

/**
 * One cell for each address of an IPv4 network. Arrow keys move in it.
 *
 * @param {Row[]} rows All of the network.
 * @param {(address: string, row: Row) => void} choose
 */
export function addressGrid(rows, choose) {
  const kinds = new Set();
  const cells = rows.flatMap((row) =>
    Array.from({ length: row.count }, (_, offset) => {
      const number =
        row.address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) + offset;
      const address = [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.');
      const [first] = usesOf(row);
      const kind = row.is_conflict ? 'conflict' : first && first.kind;
      const words = usesOf(row)
        .map((use) => `${wordsOf(use)[0]} ${labelOf(use) || use.note || ''}`.trim())
        .join(', ');
      const holders = row.is_conflict ? `conflict of ${words}` : words;
      const label = `${address}: ${holders || UNUSED.toLowerCase()}`;
      kinds.add(kind);
      return element(
        'button',
        {
          type: 'button',
          class: kind ? `cell is-${kind}${row.last ? '' : ' is-used'}` : 'cell',
          'data-key': address,
          tabindex: '-1',
          title: [label, ...new Set(usesOf(row).map(hintsOf))].filter(Boolean).join('\n'),
          'aria-label': label,
          click: () => choose(address, row),
        },
        kind && element('b', {}, wordsOf({ ...first, kind })[1]),
        number & 255,
      );
    }),
  );
  if (cells.length) cells[0].tabIndex = 0;
  const grid = element(
    'div',
    {
      class: 'grid',
      role: 'group',
      'aria-label': 'Addresses; arrow keys move between them',
      keydown: moveInGrid,
    },
    // The network's own address, so that rows begin at round numbers.
    cells.length > 2 && element('span'),
    cells,
  );

  const legend = [...KINDS]
    .filter(([kind]) => kinds.has(kind))
    .map(([kind, [word, mark]]) => element('li', {}, badge(mark, kind), word));
  return [
    grid,
    element('ul', { class: 'legend' }, legend, element('li', {}, `Blank: ${UNUSED.toLowerCase()}`)),
  ];
}
