// Declaring, changing and removing networks.

import { Failure, get, post } from '../api.js';
import { ask, field, listOf, pair } from '../dialog.js';
import { element, link } from '../dom.js';
import { bitsOf } from '../ip.js';
import { leaveFor, report, warningNotes } from '../outcome.js';
import { networkLink } from '../place.js';
import { amount } from '../words.js';
import { outdated, undoOf } from './change.js';
import { heldNames } from './plan.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../dialog.js').Values} Values */

/** @param {import('../types.js').NetworkChangeAnswer} answer */
function reportChange({ outcome, name, prefix, network, held, edit, named_guests: named }) {
  const warnings = warningNotes(edit?.warnings ?? []);
  if (held) {
    const heading = `The change of ${name} waits for approval, since it would remove names.`;
    const review = link('#/plans', 'Review', 'button small');
    return report(heading, [warnings, heldNames(held)].flat(), [undoOf({ edit }), review]);
  }
  const names = network?.guest_domain ? ` in ${network.guest_domain}` : '';
  return report(
    `Network ${name === prefix ? name : `${name} (${prefix})`} is ${outcome}.`,
    [
      ...warnings,
      network && element('p', {}, `${amount(named, 'guest has', 'guests have')} a name${names}.`),
    ],
    [undoOf({ edit }), network && link(networkLink(network), 'Show', 'button small')],
  );
}

/** @param {import('../types.js').AddressRange[]} ranges */
export const rangesText = (ranges = []) =>
  ranges.map(({ first, last }) => (first === last ? first : `${first} – ${last}`)).join(', ');

/** @param {string} text */
const rangesIn = (text) => listOf(text.replace(/\s*(-|–|\bto\b)\s*/g, '-'));

/**
 * Throws if a pool was typed as "FIRST, LAST", which is a range to DHCP servers, and two addresses
 * to pipam. For neighbours both mean the same.
 *
 * @param {Values} values
 * @param {Values} before
 */
function refuseEnds(values, before) {
  for (const name of ['dhcp', 'ranges'].filter((one) => values[one] !== before[one])) {
    const ends = rangesIn(values[name]).sort((a, b) => (bitsOf(a) < bitsOf(b) ? -1 : 1));
    const [low, high] = ends.map(bitsOf);
    if (ends.length !== 2 || !low || low[0] !== high[0]) continue;
    const next = low.replace(/01*$/, (bits) => '1'.padEnd(bits.length, '0'));
    if (high === low || high === next) continue;
    const [first, last] = ends;
    throw new Failure(400, {
      error: `“${values[name]}” names only two addresses`,
      remedy:
        `for all between them, write ${first}-${last}; ` +
        `for just these two, write ${first}-${first}, ${last}-${last}`,
    });
  }
}

/**
 * The fields of a request that mean a network as it was shown.
 *
 * @param {Network} network
 */
const subjectOf = ({ name, prefix, routing_domain, fingerprint = 0 }) =>
  name
    ? { network: name, seen: fingerprint }
    : { network: prefix, routing_domain, seen: fingerprint };

/**
 * @param {Partial<Network>} network
 * @returns {Values}
 */
const valuesOf = (network) => ({
  prefix: network.prefix || '',
  domain: network.guest_domain || '',
  gateways: network.gateway || '',
  dhcp: rangesText(network.dhcp),
  ranges: rangesText(network.ranges),
  name_servers: (network.name_servers || []).join(', '),
  bridges: (network.bridges || []).join(', '),
  vlan: String(network.vlan || ''),
  no_names: network.no_names ? 'on' : '',
  reserved: rangesText(network.reserved),
  description: network.description || '',
  search_domain: network.search_domain || '',
  group: network.group || '',
  probe: network.probe === false ? '' : 'on',
});

/**
 * The fields of a request, for the values that differ from those before.
 *
 * @param {Values} values
 * @param {Values} before
 */
function requestOf(values, before) {
  const all = {
    prefix: values.prefix,
    domain: values.domain,
    gateways: listOf(values.gateways),
    dhcp: rangesIn(values.dhcp),
    ranges: rangesIn(values.ranges),
    name_servers: listOf(values.name_servers),
    bridges: listOf(values.bridges),
    vlan: Number(values.vlan),
    no_names: Boolean(values.no_names),
    reserved: rangesIn(values.reserved),
    description: values.description,
    search_domain: values.search_domain,
    group: values.group,
    probe: Boolean(values.probe),
  };
  return Object.fromEntries(
    Object.entries(all).filter(([name]) => (values[name] || '') !== before[name]),
  );
}

/** @param {Values} values */
function networkFields(values) {
  /** @type {(label: string, name: string, hint: string, more?: object) => HTMLElement} */
  const one = (label, name, hint, more) =>
    field(label, name, { value: values[name], hint, ...more });
  /** @type {(label: string, name: string) => HTMLElement} */
  const box = (label, name) =>
    element(
      'label',
      { class: 'check' },
      element('input', { type: 'checkbox', name, checked: Boolean(values[name]) }),
      label,
    );
  return [
    pair(
      one('Prefix', 'prefix', 'Such as 10.0.5.0/24.', { required: true }),
      one('Gateway', 'gateways', 'Given to new guests.'),
    ),
    one('Domain', 'domain', 'Guests and entries get their names in it, such as lab.example.com.'),
    pair(
      one('DHCP pool', 'dhcp', 'Such as 10.0.5.100-199.'),
      one('Reserved', 'reserved', 'Other ranges to keep free.'),
    ),
    one('Give out from', 'ranges', 'Ranges, as above. Without any, from the whole network.'),
    pair(
      one('VLAN', 'vlan', '', { type: 'number', min: '1', max: '4094' }),
      one('Bridges', 'bridges', ''),
      one('DNS servers', 'name_servers', ''),
    ),
    box('Keep its guests out of DNS', 'no_names'),
    element(
      'details',
      {},
      element('summary', {}, 'More'),
      one('Description', 'description', ''),
      pair(one('DNS search suffix', 'search_domain', ''), one('Foreman group', 'group', '')),
      box('Check that an address is unused before giving it out', 'probe'),
    ),
  ];
}

/** @param {Partial<Network>} [seen] What hosts and guests show of it. */
export function askToDeclareNetwork(seen = {}) {
  /** @param {Values} values */
  const act = async (values) => {
    refuseEnds(values, valuesOf(seen));
    // What was erased is sent too, or a value from an earlier edit would stay.
    const fields = { ...requestOf(values, valuesOf(seen)), ...requestOf(values, valuesOf({})) };
    const request = { ...fields, routing_domain: seen.routing_domain };
    reportChange(await post('/v1/networks/add', { network: values.name, ...request }));
  };
  const value = seen.name;
  const effect =
    'This declares the network: pipam keeps it, even without guests. If you declare only one, ' +
    'claims for new guests get their addresses from it by default.';
  ask(
    seen.prefix ? `Use ${seen.prefix} for new guests` : 'Add a network',
    [
      element('p', { class: 'muted' }, effect),
      field('Name', 'name', { required: true, maxlength: '64', placeholder: 'lan', value }),
      ...networkFields(valuesOf(seen)),
    ],
    [{ text: 'Save', act }],
  );
}

/** @param {Network} network */
export function askToEditNetwork(network) {
  const before = valuesOf(network);
  /** @param {Values} values */
  const act = async (values) => {
    refuseEnds(values, before);
    const changes = { name: values.name || undefined, ...requestOf(values, before) };
    reportChange(await post('/v1/networks/set', { ...subjectOf(network), ...changes }));
    if (values.prefix !== before.prefix) leaveFor('#/networks');
  };
  const hint = 'Optional. It cannot be changed later.';
  ask(
    `Edit ${network.name || network.prefix}`,
    [!network.name && field('Name', 'name', { maxlength: '64', hint }), ...networkFields(before)],
    [{ text: 'Save', act }],
  );
}

/**
 * @param {Network} network
 * @param {string} [first]
 */
export function askToReserveRange(network, first) {
  /** @param {Values} values */
  const act = async (values) => {
    const reserved = [...rangesIn(rangesText(network.reserved)), `${values.first}-${values.last}`];
    reportChange(await post('/v1/networks/set', { ...subjectOf(network), reserved }));
  };
  ask(
    `Reserve a range in ${network.name || network.prefix}`,
    [
      element('p', { class: 'muted' }, 'pipam gives none of these addresses out.'),
      pair(
        field('First address', 'first', { value: first, required: true }),
        field('Last address', 'last', { required: true, autofocus: Boolean(first) }),
      ),
    ],
    [{ text: 'Reserve', act }],
  );
}

/** @param {Network} network */
export function askToRemoveNetwork(network) {
  const { name, prefix, is_added: isAdded } = network;
  const act = async () => reportChange(await post('/v1/networks/remove', subjectOf(network)));
  const text =
    `pipam forgets what was ${isAdded ? 'declared of' : 'edited in'} ${prefix}. ` +
    'If guests would lose their names, the change waits for approval.';
  const question = `${isAdded ? 'Remove' : 'Discard your edits of'} ${name || prefix}?`;
  const verb = isAdded ? 'Remove' : 'Discard';
  ask(question, element('p', {}, text), [{ text: verb, style: 'danger', act }]);
}

/** @param {import('../types.js').ProblemAction} action */
export async function askToNameNetwork({ network, prefix, routing_domain, domain }) {
  /** @type {import('../types.js').NetworkListAnswer} */
  const { networks } = await get('/v1/networks');
  const known = networks.find(
    (one) => (one.name || one.prefix) === network && one.routing_domain === routing_domain,
  );
  if (known && (known.prefix !== prefix || known.no_names)) throw outdated(`network ${network}`);
  /** @type {(name: string, naming: object) => Promise<void>} */
  const save = async (name, naming) => {
    const subject = known
      ? subjectOf(known)
      : { network: prefix, routing_domain, name, allow_unknown: true, seen: 0 };
    reportChange(await post('/v1/networks/set', { ...subject, ...naming }));
  };
  const hint = 'Its guests get their names in this domain.';
  ask(
    `Name ${prefix}`,
    [
      field('Name', 'name', { value: network, required: true, readonly: Boolean(known) }),
      field('Domain', 'domain', { value: known?.domain || domain, required: true, hint }),
    ],
    [
      { text: 'Save', act: (values) => save(values.name, { domain: values.domain }) },
      {
        text: 'Keep out of DNS',
        style: 'plain',
        isUnchecked: true,
        act: (values) => save(values.name, { no_names: true }),
      },
    ],
  );
}
