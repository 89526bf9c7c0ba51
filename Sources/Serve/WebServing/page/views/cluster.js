// The Status view: hosts, zones, providers and resolvers, and all their problems.

import { get } from '../api.js';
import {
  ago,
  andMore,
  aside,
  copyable,
  element,
  facts,
  link,
  nothing,
  section,
  state,
  table,
  title,
} from '../dom.js';
import { fitHeader } from '../parts/header.js';
import { hostState } from '../parts/hosts.js';
import {
  absenceButton,
  mutedSection,
  mutesOf,
  openProblems,
  problemWithGuests,
} from '../parts/problems.js';
import { resolverSection } from '../parts/resolvers.js';
import { linkTo } from '../place.js';
import { getSites } from '../sites.js';
import { amount, atSite, sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').ReportedProblem} Problem */

const LISTED_ZONES = 50;

/**
 * @param {import('../types.js').Provider} provider
 * @param {Problem[]} problems
 */
function providerState({ name, state: word }, problems) {
  if (word === 'failing') return state('Failing', 'bad');
  if (word !== 'in_step') return state(sentence(word.replace('_', ' ')), 'warn');
  const hasProblem = problems.some(({ subject }) => subject?.provider === name);
  return hasProblem ? state('Has a problem', 'warn') : state('Up to date', 'good');
}

/** @param {import('../types.js').ZoneSummary[]} zones */
function zoneSection(zones) {
  const rows = [...zones]
    .sort((one, other) => Number(one.is_reverse) - Number(other.is_reverse))
    .slice(0, LISTED_ZONES)
    .map((zone) => [copyable(undotted(zone.name)), amount(zone.records)]);
  const rest = zones.length - rows.length;
  return section(
    'Zones',
    table(['Zone', 'Records|end whole'], rows),
    andMore(rest),
  );
}

/**
 * @param {import('../types.js').BackupStatus} backup
 * @param {string} host
 */
function backupSection({ newest_at: newest, is_daily: isDaily }, host) {
  return section(
    'Backups',
    facts([
      [`Newest on ${host}`, newest ? ago(newest) : 'None yet'],
      ['Daily', isDaily ? 'On' : 'Off'],
    ]),
  );
}

/** @param {import('../place.js').Place} place */
export async function clusterView({ session }) {
  /**
   * @type {[import('../types.js').StatusAnswer, import('../types.js').HostListAnswer,
   *   import('../types.js').ZoneListAnswer, import('../sites.js').Sites]}
   */
  const [status, { hosts }, { zones }, sites] = await Promise.all([
    get('/v1/status'),
    get('/v1/hosts'),
    get('/v1/zones'),
    getSites(),
  ]);
  const own = atSite(sites.own, status.host);
  const [problems, mutes] = [openProblems(status), await mutesOf(status)];
  fitHeader(status, hosts, sites);
  const hostRows = hosts.map((host) => [
    [
      link(linkTo('guests', { host: host.name }), host.name),
      aside(host.addresses.slice(0, 1).map(copyable)),
    ],
    amount(host.guests),
    hostState(host, status, sites),
    session.may_change && hosts.length > 1 && absenceButton(host.name, mutes),
  ]);
  const providerRows = status.providers.map((provider) => [
    link('#/plans', provider.name),
    provider.server,
    providerState(provider, problems),
  ]);
  const notes = problems.map((problem) => problemWithGuests(problem, [], session.may_change));
  const watched = (status.resolvers || []).flatMap((resolver) => resolver.zones);
  const isFailing = watched.some((zone) => zone.state === 'failing');
  const isDone = !problems.length && !status.needs_resolver && !isFailing;
  return [
    title('Status', `pipam ${status.version} on ${own}.${isDone ? ' Nothing needs you.' : ''}`),
    problems.length > 0 && section('Needs you', notes),
    element(
      'div',
      { class: 'columns' },
      section(
        'Hosts',
        hosts.length
          ? table(['Host', 'Guests', 'Agent', '|end'], hostRows)
          : nothing('No host is known yet.'),
      ),
      zoneSection(zones),
    ),
    providerRows.length > 0 &&
      section('Providers', table(['Provider', 'Server|minor', 'State'], providerRows)),
    resolverSection(status, session.may_change),
    status.backup && backupSection(status.backup, own),
    mutedSection(status, mutes, session.may_change),
  ];
}
