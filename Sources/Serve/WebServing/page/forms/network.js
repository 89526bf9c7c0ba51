// Declaring, changing and removing networks.

import { get, post } from '../api.js';
import { ask, field, listOf, pair } from '../dialog.js';
import { element, link } from '../dom.js';
import { leaveFor, report, warningNotes } from '../outcome.js';
import { networkLink } from '../place.js';
import { amount, undotted } from '../words.js';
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
  const names = network && network.domain ? ` in ${undotted(network.domain)}` : '';
  return report(
    `Network ${name} (${prefix}) is ${outcome}.`,
    [
      ...warnings,
      network && element('p', {}, `${amount(named, 'guest has', 'guests have')} a name${names}.`),
    ],
    [undoOf({ edit }), network && link(networkLink(network), 'Show', 'button small')],
  );
}

/** @param {import('../types.js').AddressRange[]} ranges */
export const rangesText = (ranges = []) =>
  ranges.map(({ first, last }) => `${first} – ${last}`).join(', ');

/**
 * @param {Partial<Network>} network
 * @returns {Values}
 */
const valuesOf = (network) => ({
  prefix: network.prefix || '',
  domain: undotted(network.domain || ''),
  gateways: network.gateway || '',
  dhcp: rangesText(network.dhcp),
  ranges: rangesText(network.ranges),
  name_servers: (network.name_servers || []).join(', '),
  bridges: (network.bridges || []).join(', '),
  vlan: String(network.vlan || ''),
  no_names: network.no_names ? 'on' : '',
});

/**
 * The fields of a request, for the values that differ from those before.
 *
 * @param {Values} values
 * @param {Values} before
 */
function requestOf(values, before) {
  /** @param {string} text */
  const ranges = (text) => listOf(text.replace(/\s*(-|–|\bto\b)\s*/g, '-'));
  const all = {
    prefix: values.prefix,
    domain: values.domain,
    gateways: listOf(values.gateways),
    dhcp: ranges(values.dhcp),
    ranges: ranges(values.ranges),
    name_servers: listOf(values.name_servers),
    bridges: listOf(values.bridges),
    vlan: Number(values.vlan),
    no_names: Boolean(values.no_names),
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
  return [
    pair(
      one('Prefix', 'prefix', 'Such as 10.0.5.0/24.', { required: true }),
      one('Gateway', 'gateways', 'Given to new guests.'),
    ),
    one('Domain', 'domain', 'Guests and devices get their names in it, such as lab.example.com.'),
    one('DHCP pool', 'dhcp', 'pipam gives none of these out: 10.0.5.100-10.0.5.199.'),
    one('Give out from', 'ranges', 'Ranges, as above. Without any, from the whole network.'),
    pair(
      one('VLAN', 'vlan', '', { type: 'number', min: '1', max: '4094' }),
      one('Bridges', 'bridges', ''),
      one('DNS servers', 'name_servers', ''),
    ),
    element(
      'label',
      { class: 'check' },
      element('input', { type: 'checkbox', name: 'no_names', checked: Boolean(values.no_names) }),
      'Keep its guests out of DNS',
    ),
  ];
}

/** @param {Partial<Network>} [seen] What hosts and guests show of it. */
export function askToDeclareNetwork(seen = {}) {
  /** @param {Values} values */
  const act = async (values) => {
    const request = { ...requestOf(values, valuesOf({})), routing_domain: seen.routing_domain };
    reportChange(await post('/v1/networks/add', { network: values.name, ...request }));
  };
  ask(
    'Declare a network',
    [
      field('Name', 'name', { required: true, maxlength: '64', placeholder: 'lan' }),
      ...networkFields(valuesOf(seen)),
    ],
    [{ text: 'Declare', act }],
  );
}

/** @param {Network} network */
export function askToEditNetwork(network) {
  const before = valuesOf(network);
  /** @param {Values} values */
  const act = async (values) => {
    const request = { network: network.name, ...requestOf(values, before) };
    reportChange(await post('/v1/networks/set', { ...request, seen: network.fingerprint }));
    if (values.prefix !== before.prefix) leaveFor('#/networks');
  };
  ask(`Edit ${network.name}`, networkFields(before), [{ text: 'Save', act }]);
}

/** @param {Network} network */
export function askToRemoveNetwork({ name, prefix, fingerprint }) {
  const request = { network: name, seen: fingerprint };
  const act = async () => reportChange(await post('/v1/networks/remove', request));
  const text =
    `pipam forgets what was declared of ${prefix}. ` +
    'If guests would lose their names, the change waits for approval.';
  ask(`Remove ${name}?`, element('p', {}, text), [{ text: 'Remove', style: 'danger', act }]);
}

/** @param {import('../types.js').ProblemAction} action */
export async function askToNameNetwork({ network, prefix, routing_domain, domain }) {
  /** @type {import('../types.js').NetworkListAnswer} */
  const { networks } = await get('/v1/networks');
  const added = networks.find((one) => one.is_added && one.name === network);
  if (added && (added.prefix !== prefix || added.no_names)) throw outdated(`network ${network}`);
  /** @type {(name: string, naming: object) => Promise<void>} */
  const save = async (name, naming) => {
    const request = { network: name, prefix, routing_domain, seen: added?.fingerprint, ...naming };
    reportChange(await post(added ? '/v1/networks/set' : '/v1/networks/add', request));
  };
  const hint = 'Its guests get their names in this domain.';
  ask(
    `Name ${prefix}`,
    [
      field('Name', 'name', { value: network, required: true, readonly: Boolean(added) }),
      field('Domain', 'domain', { value: added?.domain || domain, required: true, hint }),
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
