// One guest: its names and addresses, why it has no others, its way out of the host, its history.

import { get } from '../api.js';
import {
  ago,
  aside,
  badge,
  button,
  buttons,
  copyable,
  element,
  facts,
  link,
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
  askToUnset,
} from '../forms/guest.js';
import { warningNotes } from '../outcome.js';
import { guestLinks, guestState, tagLink } from '../parts/guests.js';
import { historyTable } from '../parts/history.js';
import { problemNote } from '../parts/problems.js';
import { linkTo } from '../place.js';
import { guestName, sentence, undotted, withoutCommands } from '../words.js';

/** @typedef {import('../types.js').GuestAnswer} Guest */
/** @typedef {import('../types.js').GuestItem} Item */
/** @typedef {import('../place.js').Session} Session */

/** @param {import('../place.js').Place} place */
export async function guestView({ name, session }) {
  /** @type {[Guest, import('../types.js').HistoryAnswer]} */
  const [guest, history] = await Promise.all([
    get(`/v1/guests/${encodeURIComponent(name)}`),
    get('/v1/history', { about: name, limit: 20 }),
  ]);
  // A finding about the guest as a whole is no name.
  const names = guest.names.filter((item) => !['guest', 'notes'].includes(item.value));
  const findings = guest.names.filter(
    (item) => !names.includes(item) && !(guest.problem && item.value === 'guest'),
  );
  const addresses = guest.addresses.filter((item) => !item.value.startsWith('fe80:'));
  const notes = [
    ...(guest.problem ? [problemNote(guest.problem, session.may_change, guest)] : []),
    ...(guest.duplicates || []).map((duplicate) => duplicateNote(duplicate, guest)),
    ...warningNotes(findings.map((item) => item.reason || '')),
  ];
  const undoable = session.may_change ? history.undoable : [];
  const older = link(linkTo('activity', { about: name }), 'Earlier changes', '');
  return [
    title(
      guestName(guest),
      `${guest.type === 'lxc' ? 'Container' : 'Virtual machine'} ${guest.vmid}`,
      guestButtons(guest, session),
    ),
    facts([
      ['State', guestState({ ...guest, code: guest.problem?.code })],
      ['Host', link(linkTo('guests', { host: guest.node }), guest.node, '')],
      ['Note', guest.note],
      ['Pool', guest.pool],
      ['Calls itself', guest.host_name],
      ['Tags', guest.tags.length > 0 && guest.tags.map(tagLink)],
    ]),
    notes.length > 0 && element('section', { class: 'close' }, notes),
    section('Names', names.length ? itemTable('Name', names) : nothing('It has no name in DNS.')),
    section(
      'Addresses',
      addresses.length ? itemTable('Address', addresses) : nothing('No address is known.'),
    ),
    overrideSection(guest, session.may_change),
    heardSection(guest),
    guest.interfaces.length > 0 &&
      section(
        'Network',
        table(['Interface|whole', 'Way out of the host'], guest.interfaces.map(wayRow)),
      ),
    section(
      'History',
      history.items.length ? historyTable(history.items, undoable) : nothing('None is known.'),
      history.is_cut && element('p', { class: 'more' }, older),
    ),
  ];
}

/**
 * @param {Guest} guest
 * @param {Session} session
 */
function guestButtons(guest, session) {
  /** @param {Item[]} items */
  const published = (items) => items.filter((item) => item.is_published).map((item) => item.value);
  const reached = { names: published(guest.names), addresses: published(guest.addresses) };
  const mayChange = session.may_change && !guest.is_gone;
  return buttons(
    guestLinks({ ...guest, ...reached }, session, 'button'),
    mayChange && [
      button('Rename', () => askToRename(guest)),
      button('Add an alias', () => askToAddAlias(guest)),
      button('Set the address', () => askToSetAddress(guest)),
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
    .filter(({ vmid }) => vmid !== guest.vmid)
    .map((one) => [' ', link(`#/guests/${one.vmid}`, guestName(one))]);
  return note([[`${address} is also the address of`], ...others], '', isInUse);
}

/** @param {Guest} guest */
function heardSection(guest) {
  const rows = guest.interfaces.flatMap(({ key, heard = [] }) =>
    heard.map((item) => [
      [copyable(item.address), aside(key)],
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
    reason && aside(sentence(withoutCommands(reason))),
  ];
}

/**
 * @param {string} heading
 * @param {Item[]} items
 */
function itemTable(heading, items) {
  return table(
    [`${heading}|name`, 'Known from|minor', 'Since|minor whole', 'Published'],
    items
      .slice(0, 100)
      .map((item) => [
        [copyable(undotted(item.value)), item.interface && aside(item.interface)],
        sentence(withoutCommands(item.origin) || 'set by you'),
        ago(item.since),
        verdict(item.is_published, item.reason),
      ]),
    items.map((item) => item.value),
  );
}

/** @param {import('../types.js').GuestInterface} card */
function wayRow(card) {
  const steps = (card.path || [card.bridge || 'no bridge']).flatMap((step) => [
    badge(step, (card.uplinks || []).includes(step) ? 'host' : ''),
    ...(step === card.bridge && card.vlan ? [badge(`VLAN ${card.vlan}`, 'record')] : []),
  ]);
  return [
    [element('div', { class: 'strong' }, card.key), card.mac && aside(copyable(card.mac))],
    [
      element(
        'ul',
        { class: 'way' },
        [badge(card.key, 'guest'), ...steps].map((step) => element('li', {}, step)),
      ),
      card.path && !card.uplinks && aside('It does not leave the host.'),
      card.drift && element('div', { class: 'bad' }, sentence(card.drift)),
    ],
  ];
}
