// What needs a person, and the parts of the cluster.

import { get } from '../api.js';
import {
  amount,
  aside,
  copyable,
  element,
  line,
  note,
  nothing,
  section,
  sentence,
  state,
  table,
  title,
  undotted,
} from '../dom.js';
import { networkTable } from './networks.js';

/** @typedef {import('../types.js').Host} Host */
/** @typedef {import('../types.js').Network} Network */
/** @typedef {import('../types.js').Status} Status */
/** @typedef {import('../types.js').Zone} Zone */

const LISTED = 8;

export async function overview() {
  /** @type {[Status, {hosts: Host[]}, {zones: Zone[]}, {networks: Network[]}]} */
  const [status, { hosts }, { zones }, { networks }] = await Promise.all(
    ['status', 'hosts', 'zones', 'networks'].map((name) => get(`/v1/${name}`)),
  ).then((all) => /** @type {any} */ (all));
  const problems = [...status.problems, ...(status.notices || [])];
  const fullest = [...networks].sort(
    (one, other) => other.conflicts - one.conflicts || other.used - one.used,
  );
  const forwardFirst = [...zones].sort(
    (one, other) => Number(one.is_reverse) - Number(other.is_reverse),
  );
  return [
    title(
      headline(status),
      `${amount(hosts.length, 'host')}, ${amount(networks.length, 'network')}.` +
        (problems.length ? '' : ' Nothing needs you.'),
    ),
    problems.length > 0 && section('Needs you', problems.map(problemNote)),
    networks.length > 0 &&
      section(
        'Networks',
        networkTable(fullest.slice(0, LISTED)),
        networks.length > LISTED &&
          element(
            'p',
            { class: 'more' },
            element('a', { href: '#/networks' }, `All ${amount(networks.length, 'network')}`),
          ),
      ),
    element(
      'div',
      { class: 'columns' },
      section(
        'Hosts',
        hosts.length
          ? table(['Host', 'Guests', 'Agent'], hosts.map(hostRow))
          : nothing('No host is known yet.'),
      ),
      section(
        'Zones',
        table(
          ['Zone', 'Records|end'],
          forwardFirst
            .slice(0, LISTED)
            .map((zone) => [copyable(undotted(zone.name)), amount(zone.records)]),
        ),
        zones.length > LISTED &&
          element('p', { class: 'more' }, `And ${zones.length - LISTED} more.`),
      ),
    ),
    status.providers.length > 0 &&
      section(
        'Providers',
        table(['Provider', 'Server|minor', 'State'], status.providers.map(providerRow)),
      ),
  ];
}

/** @param {Status} status */
function headline({ guests }) {
  if (!guests || !guests.running) return 'No guest is running';
  const verb = guests.named === 1 ? 'has' : 'have';
  return `${amount(guests.named)} of ${amount(guests.running, 'running guest')} ${verb} a name`;
}

/** @param {import('../types.js').Problem} problem */
export function problemNote({ about, message, remedy, severity, subject }) {
  const href = subject && subject.guest ? `#/guests/${subject.guest}` : '';
  return note(
    [
      element(
        href ? 'a' : 'span',
        { class: 'strong', href },
        sentence(about.replace(/\b(api|dns)\b/, (word) => word.toUpperCase())),
      ),
      `: ${message}`,
    ],
    remedy,
    severity === 'error',
  );
}

/** @param {Host} host */
function hostRow(host) {
  let agent = state('None', 'off');
  if (host.is_member) agent = state(host.is_leader ? 'Leader' : 'Member', 'good');
  return [
    [
      element('div', { class: 'strong' }, host.name),
      aside(host.addresses.slice(0, 1).map(copyable)),
    ],
    amount(host.guests),
    agent,
  ];
}

/** @param {Status['providers'][0]} provider */
function providerRow(provider) {
  const mood = provider.state === 'in_step' ? 'good' : 'warn';
  return [
    element('a', { class: 'strong', href: '#/plans' }, provider.name),
    line(provider.server),
    state(sentence(provider.state.replace('_', ' ')), provider.state === 'failing' ? 'bad' : mood),
  ];
}
