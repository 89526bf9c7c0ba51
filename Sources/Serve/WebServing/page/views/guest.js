// One guest: its names and addresses, why it has no others, its way out of the host, its history.

import { get, post } from '../api.js';
import { ask, field } from '../dialog.js';
import {
  ago,
  aside,
  badge,
  button,
  copyable,
  element,
  facts,
  line,
  note,
  nothing,
  section,
  sentence,
  state,
  table,
  title,
  toast,
  undotted,
} from '../dom.js';
import { guestState, tagLink } from './search.js';

/** @typedef {import('../types.js').Guest} Guest */
/** @typedef {import('../types.js').Place} Place */

/** @param {Place} place */
export async function guestView(place) {
  /** @type {[Guest, {items: import('../types.js').Change[]}]} */
  const [guest, { items }] = await Promise.all([
    get(`/v1/guests/${encodeURIComponent(place.name)}`),
    get('/v1/history', { about: place.name, limit: 15 }),
  ]);
  // A finding about the guest as a whole is no name.
  const names = guest.names.filter((item) => !['guest', 'notes'].includes(item.value));
  const findings = guest.names.filter(
    (item) => !names.includes(item) && !(guest.problem && item.value === 'guest'),
  );
  const addresses = guest.addresses.filter((item) => !item.value.startsWith('fe80:'));
  const heard = guest.interfaces.flatMap((one) =>
    (one.heard || []).map((item) => ({ ...item, key: one.key })),
  );
  const notes = [
    ...(guest.problem ? [note(sentence(guest.problem.message), guest.problem.remedy, false)] : []),
    ...findings.map((item) => note(sentence(item.reason || ''), '', false)),
  ];
  return [
    title(
      guest.name || `Guest ${guest.vmid}`,
      `${guest.type === 'lxc' ? 'Container' : 'Virtual machine'} ${guest.vmid}`,
      place.session.may_change && !guest.is_gone && hideButton(guest, place),
    ),
    facts([
      ['State', guestState(guest)],
      ['Host', guest.node],
      ['Pool', guest.pool],
      ['Calls itself', guest.host_name],
      ['Tags', guest.tags.length > 0 && guest.tags.map(tagLink)],
    ]),
    notes.length > 0 && element('section', {}, notes),
    section('Names', names.length ? itemTable('Name', names) : nothing('It has no name in DNS.')),
    section(
      'Addresses',
      addresses.length ? itemTable('Address', addresses) : nothing('No address is known.'),
    ),
    heard.length > 0 &&
      section(
        'Heard on its ports',
        table(
          ['Address', 'Heard in|minor', 'Since|minor whole', 'Counts'],
          heard.map((item) => [
            [copyable(item.address), aside(item.key)],
            sentence(item.evidence),
            ago(item.since),
            verdict(!item.reason, item.reason),
          ]),
        ),
      ),
    guest.interfaces.length > 0 &&
      section(
        'Network',
        table(['Card|whole', 'Way out of the host'], guest.interfaces.map(wayRow)),
      ),
    section('History', items.length ? historyTable(items) : nothing('No changes are known.')),
  ];
}

/**
 * @param {boolean} isGood
 * @param {string} [reason]
 */
function verdict(isGood, reason) {
  return [isGood ? state('Yes', 'good') : state('No', 'warn'), reason && aside(sentence(reason))];
}

/**
 * @param {string} heading
 * @param {import('../types.js').GuestItem[]} items
 */
function itemTable(heading, items) {
  return table(
    [heading, 'Known from|minor', 'Since|minor whole', 'Published'],
    items
      .slice(0, 100)
      .map((item) => [
        [copyable(undotted(item.value)), item.interface && aside(item.interface)],
        sentence(item.origin),
        ago(item.since),
        verdict(item.is_published, item.reason),
      ]),
  );
}

/** @param {import('../types.js').GuestInterface} card */
function wayRow(card) {
  const steps = (card.path || [card.bridge || 'no bridge']).flatMap((link) => [
    badge(link, (card.uplinks || []).includes(link) ? 'host' : ''),
    ...(link === card.bridge && card.vlan ? [badge(`VLAN ${card.vlan}`, 'record')] : []),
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

/** @param {import('../types.js').Change[]} items */
function historyTable(items) {
  return table(
    ['When|whole', 'What', 'Why|minor'],
    [...items]
      .reverse()
      .map((item) => [
        ago(item.time),
        [
          line(item.subject),
          aside([item.from, item.to].map((side) => side.join(', ') || 'nothing').join(' → ')),
        ],
        [line(sentence(item.comment || item.cause)), item.user && aside(item.login || item.user)],
      ]),
  );
}

/**
 * @param {Guest} guest
 * @param {Place} place
 */
function hideButton(guest, place) {
  const name = guest.name || `guest ${guest.vmid}`;
  /**
   * @param {string} verb
   * @param {object} body
   */
  const change = async (verb, body) => {
    await post(`/v1/guests/${guest.vmid}/${verb}`, body);
    toast(verb === 'hide' ? `${name} is hidden.` : `${name} is published again.`);
    place.refresh();
  };
  if (guest.is_hidden) {
    return button('Publish again', () =>
      ask(`Publish ${name} again?`, [], [{ text: 'Publish', act: () => change('unhide', {}) }]),
    );
  }
  const names = guest.names.filter((item) => item.is_published).map((item) => undotted(item.value));
  return button('Hide', () =>
    ask(
      `Hide ${name}?`,
      [
        element(
          'p',
          {},
          names.length
            ? 'These names and their reverse records leave DNS:'
            : 'It has no name now, and gets none while it is hidden.',
        ),
        ...names.map((text) => element('p', { class: 'mono' }, text)),
        field('Why, for the history', 'comment', { maxlength: '200' }),
      ],
      [
        {
          text: 'Hide',
          style: 'danger',
          act: ({ comment }) => change('hide', comment ? { comment } : {}),
        },
      ],
    ),
  );
}
