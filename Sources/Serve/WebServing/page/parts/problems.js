// What needs a person, with the buttons that mend it. They follow from a problem's `action`.

import { ask } from '../dialog.js';
import { andMore, button, buttons, element, link, muted, note, table } from '../dom.js';
import { askToMoveEntry } from '../forms/address.js';
import { askToForgetMissing, askToHide, askToRename, askToSetAddress } from '../forms/guest.js';
import { askToNameNetwork } from '../forms/network.js';
import { askToApprove } from '../forms/plan.js';
import { amount, guestName, sentence, withoutCommands } from '../words.js';

/** @typedef {import('../types.js').ReportedProblem} Problem */
/** @typedef {import('../types.js').GuestSummary} GuestSummary */
/** @typedef {{vmid: number, name?: string}} Guest */

const LISTED_GUESTS = 100;

/** Causes in a few words, by code. Others are told by their message. */
const CAUSES = new Map([
  ['guest_no_agent', 'No guest agent'],
  ['guest_agent_not_running', 'Guest agent not running'],
  ['guest_locked', 'Locked by Proxmox'],
  ['guest_no_address', 'No address known'],
  ['guest_no_usable_name', 'No usable name'],
  ['guest_name_taken', 'Name or address taken'],
  ['guest_name_withheld', 'Name withheld'],
  ['guest_address_doubted', 'Heard with another address'],
  ['guest_address_contradicted', 'Has another address than you set'],
  ['guest_address_refused', 'Address does not count'],
]);

/**
 * @param {Problem} problem
 * @param {Guest} [guest] The one to mend it for.
 * @returns {{text: string, act: () => unknown}[]} The best first.
 */
function mendsOf({ action, subject = {} }, guest) {
  if (!action) return [];
  const hide = guest ? [{ text: 'Hide', act: () => askToHide(guest) }] : [];
  switch (action.kind) {
    case 'name_network':
      return [{ text: 'Name this network', act: () => askToNameNetwork(action) }];
    case 'set_address':
      return guest ? [{ text: 'Set the address', act: () => askToSetAddress(guest) }, ...hide] : [];
    case 'rename':
      return guest ? [{ text: 'Rename', act: () => askToRename(guest) }, ...hide] : [];
    case 'forget_missing':
      return [{ text: 'Forget them', act: askToForgetMissing }];
    case 'move_entry':
      return [{ text: 'Move it', act: () => askToMoveEntry(action) }];
    case 'hide':
      return hide;
    case 'approve':
      return [{ text: 'Approve all zones', act: () => askToApprove(subject.provider || '') }];
    case 'review_plan':
      return [{ text: 'Review', act: () => (location.hash = '#/plans') }];
    default:
      return [];
  }
}

/**
 * @param {Problem} problem
 * @param {Guest} [guest]
 */
const mendButtons = (problem, guest) =>
  mendsOf(problem, guest).map(({ text, act }) =>
    button(text, act, 'small', guest && `${text}: ${guestName(guest)}`),
  );

/**
 * @param {Problem} problem
 * @param {GuestSummary[]} all
 * @returns {Guest[]}
 */
function guestsOf({ code, subject = {} }, all) {
  const vmid = subject.guest;
  if (vmid) return [all.find((guest) => guest.vmid === vmid) || { vmid }];
  return CAUSES.has(code || '') ? all.filter((guest) => guest.code === code) : [];
}

/** @param {Problem} problem */
function messageOf({ about, message, subject = {} }) {
  const part = subject.provider || subject.zone || subject.secondary;
  return part || !['guests', 'network', 'cluster'].includes(about)
    ? `${sentence(about.replace(/\b(api|dns)\b/, (word) => word.toUpperCase()))}: ${message}`
    : sentence(message);
}

/**
 * @param {Problem} problem
 * @param {boolean} mayChange
 * @param {Guest} [guest]
 */
export function problemNote(problem, mayChange, guest) {
  const { action, remedy, severity } = problem;
  const advice = withoutCommands(remedy);
  const command = element('p', { class: 'mono' }, remedy);
  return note(
    messageOf(problem),
    advice,
    severity === 'error',
    mayChange && buttons(mendButtons(problem, guest)),
    !action &&
      advice !== remedy &&
      element('details', {}, element('summary', {}, 'What to do on a host'), command),
  );
}

/**
 * @param {Problem} problem
 * @param {GuestSummary[]} all
 * @param {boolean} mayChange
 */
export function problemWithGuests(problem, all, mayChange) {
  const guests = guestsOf(problem, all);
  const shown = guests.slice(0, LISTED_GUESTS);
  const rows = shown.map((guest) => [
    [link(`#/guests/${guest.vmid}`, guestName(guest)), muted(` ${guest.vmid}`)],
    mayChange && buttons(mendButtons(problem, guest)),
  ]);
  const keys = shown.map(({ vmid }) => vmid);
  return [
    problemNote(problem, mayChange),
    !guests.length &&
      CAUSES.has(problem.code || '') &&
      element('p', { class: 'more' }, link('#/guests?state=unnamed', 'Guests without a name', '')),
    rows.length > 0 && table(['Guest', '|end'], rows, keys),
    andMore(guests.length - shown.length),
  ];
}

/**
 * @param {Problem[]} group Of one cause.
 * @param {Guest[]} guests
 */
function headingOf(group, guests) {
  const [{ code = '', action, subject = {} }] = group;
  const more = (/** @type {number} */ count) => (count > 0 ? ` and ${amount(count)} more` : '');
  if (CAUSES.has(code) && guests.length) {
    const names = guests.slice(0, 2).map(guestName).join(', ');
    return `${CAUSES.get(code)}: ${names}${more(guests.length - 2)}`;
  }
  if (action && action.prefix) return `No domain: ${action.prefix}${more(group.length - 1)}`;
  if (action && action.kind === 'approve') {
    return `${amount(group.length, 'zone')} at ${subject.provider} to approve`;
  }
  return messageOf(group[0]) + more(group.length - 1);
}

/**
 * @param {Problem[]} group Of one cause.
 * @param {GuestSummary[]} all
 * @param {boolean} mayChange
 */
function stripItem(group, all, mayChange) {
  const [first] = group;
  const guests = [...new Set(group.flatMap((problem) => guestsOf(problem, all)))];
  const heading = headingOf(group, guests);
  const explain = () => {
    const parts = group.map((problem) => problemWithGuests(problem, all, mayChange));
    ask(CAUSES.get(first.code || '') || 'Needs you', parts, []);
  };
  const [mend] = mayChange ? mendsOf(first, guests[0]) : [];
  // With several guests or networks, the dialog has a button for each.
  const isSingle = guests.length < 2 && (group.length < 2 || (first.subject || {}).provider);
  return element(
    'li',
    { 'data-key': causeOf(first), class: first.severity === 'error' ? 'is-bad' : '' },
    element('button', { type: 'button', class: 'cause', title: heading, click: explain }, heading),
    mend && button(mend.text, isSingle ? mend.act : explain, 'small'),
  );
}

/** @param {Problem} problem */
const causeOf = ({ code, about, subject = {} }) => `${code || about} ${subject.provider || ''}`;

/**
 * One line for each cause.
 *
 * @param {Problem[]} problems
 * @param {GuestSummary[]} guests
 * @param {boolean} mayChange
 */
export function problemStrip(problems, guests, mayChange) {
  const groups = [...new Set(problems.map(causeOf))].map((cause) =>
    problems.filter((problem) => causeOf(problem) === cause),
  );
  const items = groups.map((group) => stripItem(group, guests, mayChange));
  return element(
    'section',
    { class: 'strip', 'aria-label': 'Needs you', 'data-key': 'strip' },
    element('h2', {}, 'Needs you'),
    element('ul', {}, items),
  );
}
