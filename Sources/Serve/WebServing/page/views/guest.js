// One guest: its names and addresses, why it has no others, its way out of the host, its history.

import { get } from '../api.js';
import {
  ago,
  andMore,
  aside,
  badge,
  button,
  buttons,
  copyable,
  element,
  facts,
  link,
  muted,
  note,
  nothing,
  section,
  state,
  table,
  title,
} from '../dom.js';
import {
  askToAddAlias,
  askToHide,
  askToPublish,
  askToRename,
  askToSetAddress,
  askToSetLink,
  askToUnset,
} from '../forms/guest.js';
import { warningNotes } from '../outcome.js';
import { guestLinks, guestState, tagLink } from '../parts/guests.js';
import { historyTable } from '../parts/history.js';
import { problemNote } from '../parts/problems.js';
import { conflictNote, conflictsOf, providerLines } from '../parts/providers.js';
import { guestLink, linkTo } from '../place.js';
import { getSites } from '../sites.js';
import { amount, guestName, hostOf, referenceOf, sentence, shortName, undotted } from '../words.js';

/** @typedef {import('../types.js').GuestAnswer} Guest */
/** @typedef {import('../types.js').GuestItem} Item */
/** @typedef {import('../place.js').Session} Session */
/** @typedef {import('../sites.js').Sites} Sites */

const ROWS = 100;

/** @param {import('../place.js').Place} place */
export async function guestView({ name, session }) {
  const [, site, vmid] = /^(?:(.*):)?(.+)$/.exec(name) ?? [];
  /** @type {[Guest, import('../types.js').HistoryAnswer, Sites]} */
  const [guest, history, sites] = await Promise.all([
    get(`/v1/guests/${encodeURIComponent(vmid)}`, { site }),
    get('/v1/history', { about: name, limit: 20 }),
    getSites(),
  ]);
  // A finding about the guest as a whole is no name.
  const names = guest.names.filter((item) => !['guest', 'notes'].includes(item.value));
  const findings = guest.names.filter(
    (item) => !names.includes(item) && !(guest.problem && item.value === 'guest'),
  );
  const addresses = guest.addresses.filter((item) => !item.value.startsWith('fe80:'));
  const conflicts = await conflictsOf(guest, [...names, ...addresses]);
  const problems = [...(guest.problem ? [guest.problem] : []), ...(guest.other_problems || [])];
  const notes = [
    ...conflicts.map(conflictNote),
    ...problems.map((problem) => problemNote(problem, session.may_change, guest)),
    ...(guest.ceded_name ? [cededNote(guest, guest.ceded_name, session)] : []),
    ...(guest.duplicates || []).map((duplicate) => duplicateNote(duplicate, guest)),
    ...warningNotes(findings.map((item) => item.reason || '')),
  ];
  const undoable = session.may_change ? history.undoable : [];
  const template = guest.is_template ? ', a template' : '';
  const older = link(linkTo('activity', { about: referenceOf(guest) }), 'Earlier changes', '');
  return [
    title(
      shortName(guest),
      `${guest.type === 'lxc' ? 'Container' : 'Virtual machine'} ${referenceOf(guest)}${template}`,
      guestButtons(guest, session, sites),
    ),
    facts([
      ['State', guestState({ ...guest, code: guest.problem?.code })],
      ['Host', link(linkTo('guests', { host: hostOf(guest) }), hostOf(guest), '')],
      ['Note', guest.note],
      ['Pool', guest.pool],
      ['Size', sizeText(guest)],
      ['Calls itself', guest.host_name],
      ['Tags', guest.tags.length > 0 && guest.tags.map(tagLink)],
      ['Address tags', guest.address_tags && addressTagText(guest.address_tags)],
    ]),
    notes.length > 0 && element('section', { class: 'close' }, notes),
    section('Names', itemTable('Name', names, conflicts) || nothing('It has no name in DNS.')),
    section(
      'Addresses',
      itemTable('Address', addresses, conflicts) || nothing('No address is known.'),
    ),
    overrideSection(guest, session.may_change),
    recordSection(guest),
    heardSection(guest),
    guest.interfaces.length > 0 &&
      section(
        'Network',
        table(['Interface|whole', 'Way out of the host'], guest.interfaces.map(wayRow)),
      ),
    section(
      'History',
      history.items.length
        ? historyTable(history.items, sites, undoable)
        : nothing('None is known.'),
      history.is_cut && element('p', { class: 'more' }, older),
    ),
  ];
}

/**
 * @param {Guest} guest
 * @param {Session} session
 * @param {Sites} sites
 */
function guestButtons(guest, session, sites) {
  /** @param {Item[]} items */
  const published = (items) => items.filter((item) => item.is_published).map((item) => item.value);
  const reached = {
    ...{ names: published(guest.names), addresses: published(guest.addresses) },
    unpublished_addresses: guest.ceded_name && guest.addresses.map((item) => item.value),
  };
  const mayChange = session.may_change && !guest.is_gone;
  return buttons(
    guestLinks({ ...guest, ...reached }, session, sites, 'button'),
    mayChange && [
      button('Rename', () => askToRename(guest)),
      button('Add an alias', () => askToAddAlias(guest)),
      button('Set the address', () => askToSetAddress(guest)),
      button('Set the link', () => askToSetLink(guest)),
      guest.is_hidden
        ? button('Publish again', () => askToPublish(guest))
        : button('Hide', () => askToHide(guest)),
    ],
  );
}

/**
 * @param {Guest} guest
 * @param {boolean} mayChange
 */
function overrideSection(guest, mayChange) {
  if (!guest.overrides) return null;
  const { name, aliases, addresses } = guest.overrides;
  const all = [
    { kind: 'Name', value: name, request: { name: true } },
    ...aliases.map((value) => ({ kind: 'Alias', value, request: { only_aliases: [value] } })),
    { kind: 'Address', value: addresses.join(', '), request: { addresses: true } },
    { kind: 'Link', value: guest.overrides.link, request: { link: true } },
  ].filter(({ value }) => value);
  const rows = all.map(({ kind, value = '', request }) => {
    const what = `the ${kind.toLowerCase()} ${value}`;
    const remove = () => askToUnset(guest, request, what);
    const action = mayChange && button('Remove', remove, 'small', `Remove ${what}`);
    return [kind, copyable(value), action];
  });
  const keys = all.map(({ kind, value }) => `${kind} ${value}`);
  return section('Set by you', table(['What|whole', 'Value|wide', '|end'], rows, keys));
}

/**
 * @param {import('../types.js').TopologyDuplicate} duplicate
 * @param {Guest} guest
 */
function duplicateNote({ address, holders, is_in_use_twice: isInUse }, guest) {
  const others = holders
    .filter((one) => referenceOf(one) !== referenceOf(guest))
    .map((one) => [' ', link(guestLink(one), guestName(one))]);
  return note([[`${address} is also the address of`], ...others], '', isInUse);
}

/**
 * @param {Guest} guest
 * @param {import('../types.js').CededName} ceded
 * @param {Session} session
 */
function cededNote(guest, { name, leads_to: targets }, session) {
  const text = `${undotted(name)} leads to ${targets.map(undotted).join(' and ')}, as you chose.`;
  const offer = button('Give it a second name', () => askToRename(guest), 'small');
  return note(text, '', false, session.may_change && buttons(offer));
}

/** @param {NonNullable<Guest['address_tags']>} answer */
const addressTagText = ({ tags = [], reason }) =>
  (tags.join(', ') || 'None') + (reason ? ` (${reason})` : '');

/** @param {Guest} guest Its configuration may not say: then a figure is 0. */
function sizeText({ virtual_cpus: cpus, memory_bytes: memory, disk_bytes: disk }) {
  /** @type {(bytes: number, what: string) => string | 0} */
  const size = (bytes, what) => bytes && `${Number((bytes / 2 ** 30).toFixed(2))} GiB ${what}`;
  const parts = [cpus && amount(cpus, 'processor'), size(memory, 'memory'), size(disk, 'disk')];
  return parts.filter(Boolean).join(', ');
}

/** @param {Guest} guest */
function recordSection({ names, addresses }) {
  const all = [...names, ...addresses].flatMap((item) => item.records);
  const records = [...new Map(all.map((one) => [`${one.name} ${one.data}`, one])).values()];
  const rows = records
    .slice(0, ROWS)
    .map(({ name, ttl, type, data }) => [undotted(name), ttl, badge(type), data]);
  const made = table(['Record|mono', 'TTL|whole minor', 'Type|whole', 'Data|mono'], rows);
  return rows.length > 0 && section('Records', made, andMore(records.length - ROWS));
}

/** @param {Guest} guest */
function heardSection(guest) {
  const rows = guest.interfaces.flatMap(({ key, heard = [] }) =>
    heard.map((item) => [
      [copyable(item.address), aside(key, item.vlan && `, VLAN ${item.vlan}`)],
      sentence(item.evidence),
      ago(item.since),
      verdict(!item.reason, item.reason),
    ]),
  );
  const columns = ['Address', 'Heard in|minor', 'Since|minor whole', 'Counts'];
  return rows.length > 0 && section('Heard on its ports', table(columns, rows));
}

/**
 * @param {boolean} isSo
 * @param {string} [reason]
 */
function verdict(isSo, reason) {
  return [
    isSo ? state('Yes', 'on') : state('No', 'warn'),
    reason && aside(sentence(reason)),
  ];
}

/**
 * @param {string} heading
 * @param {Item[]} items
 * @param {import('../types.js').Conflict[]} conflicts
 */
function itemTable(heading, items, conflicts) {
  const shown = items.slice(0, ROWS);
  const rows = shown.map((item) => [
    [copyable(undotted(item.value)), item.interface && aside(item.interface)],
    sentence(item.origin),
    ago(item.since),
    undotted(item.zone || ''),
    [verdict(item.is_published, item.reason), providerLines(item, conflicts)],
  ]);
  const columns = ['Known from|minor', 'Since|minor whole', 'Zone|extra', 'Published'];
  const keys = shown.map((item) => item.value);
  const made = table([`${heading}|name`, ...columns], rows, keys);
  return rows.length > 0 && [made, andMore(items.length - ROWS)];
}

/** @param {import('../types.js').GuestInterface} card */
function wayRow(card) {
  const { name, trunks, question, routing_domain: domain } = card;
  const steps = (card.path || [card.bridge || 'no bridge']).flatMap((step) => [
    badge(step, (card.uplinks || []).includes(step) ? 'host' : ''),
    ...(step === card.bridge && card.vlan ? [badge(`VLAN ${card.vlan}`, 'record')] : []),
  ]);
  return [
    [
      element('div', { class: 'strong' }, card.key, name && muted(` ${name}`)),
      card.mac && aside(copyable(card.mac)),
    ],
    [
      element(
        'ul',
        { class: 'way' },
        [badge(card.key, 'guest'), ...steps].map((step) => element('li', {}, step)),
      ),
      card.path && !card.uplinks && aside('It does not leave the host.'),
      card.lost_replies &&
        element('div', { class: 'bad' }, `It has no network: ${card.lost_replies}.`),
      trunks && aside(`Tagged VLANs: ${trunks.join(', ')}`),
      domain !== 'global' && aside(`Routing domain: ${domain}`),
      question &&
        aside(
          [`ARP probe for ${question.addresses.join(' and ')}, `, ago(question.time)],
          `: ${question.answer}`,
        ),
      card.drift && element('div', { class: 'bad' }, sentence(card.drift)),
    ],
  ];
}
