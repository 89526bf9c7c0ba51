// What needs a person, with the buttons that mend or mute it, and what is muted.

import { get } from '../api.js';
import { ask } from '../dialog.js';
import { andMore, button, buttons, element, link, muted, note, section, table } from '../dom.js';
import { askToMoveEntry } from '../forms/address.js';
import { change } from '../forms/change.js';
import {
  askToForgetMissing,
  askToHide,
  askToMoveGuest,
  askToRename,
  askToSetAddress,
} from '../forms/guest.js';
import { askToNameNetwork } from '../forms/network.js';
import { askToApprove } from '../forms/plan.js';
import { askToConnectResolver } from '../forms/resolver.js';
import { guestLink } from '../place.js';
import { amount, guestName, referenceOf, sentence, undotted } from '../words.js';
import { sentenceLines } from './commands.js';

/** @typedef {import('../types.js').ReportedProblem} Problem */
/** @typedef {import('../types.js').GuestSummary} GuestSummary */
/** @typedef {import('../types.js').ProblemRemedy} Remedy */
/** @typedef {import('../types.js').ProblemSentence} Sentence */
/** @typedef {{vmid: number, site?: string, name?: string}} Guest */
/** @typedef {import('../types.js').ProblemListAnswer['mutes']} Mutes */

const LISTED_GUESTS = 100;
/** As `Mutes.absences`. */
const ABSENCES = ['proxmox_host_offline', 'voter_dead', 'member_silent'];

/** @param {Problem} problem */
const listsNameless = ({ code = '', action }) =>
  ['guest_name_taken', 'guest_locked'].includes(code) ||
  (code.startsWith('guest_') && Boolean(action));

/** @param {Problem} problem */
const titleOf = ({ title, about }) => title || sentence(about);

/** @param {import('../types.js').StatusAnswer} status */
export const openProblems = ({ problems, notices }) =>
  [...problems, ...notices].filter((problem) => !problem.is_muted);

/** @type {(request: object, question: string, text: string, done: string) => void} */
function askToMute(request, question, text, done) {
  const act = () => change('/v1/problems/mute', request, done);
  const parts = [text, 'You can unmute it under Status.'].map((one) => element('p', {}, one));
  ask(question, parts, [{ text: 'Mute', act }]);
}

/**
 * @param {Problem} problem
 * @param {Guest} [guest] The one of its list to mute it for.
 */
function muteButton(problem, guest) {
  const request = { code: problem.code, subjects: guest ? [referenceOf(guest)] : problem.subjects };
  const what = titleOf(problem) + (guest ? `: ${guestName(guest)}` : '');
  const text = 'pipam then no longer lists it under “Needs you”, and sends no mail about it.';
  const act = () => askToMute(request, `Mute "${what}"?`, text, `"${what}" is muted.`);
  return button('Mute', act, 'small', `Mute: ${what}`);
}

/**
 * The button that carries out a remedy, if the page has one.
 *
 * @param {Remedy['action']} action
 * @param {Problem} problem
 * @param {Guest} [guest] The one to mend it for.
 * @returns {{text: string, act: () => unknown} | undefined}
 */
function mendOf(action, { subject = {} }, guest) {
  switch (action?.kind) {
    case 'name_network':
      return { text: 'Name this network', act: () => askToNameNetwork(action) };
    case 'set_address':
      return guest && { text: 'Set the address', act: () => askToSetAddress(guest) };
    case 'rename':
      return guest && { text: 'Rename', act: () => askToRename(guest) };
    case 'hide':
      return guest && { text: 'Hide', act: () => askToHide(guest) };
    case 'forget_missing':
      return { text: 'Forget them', act: askToForgetMissing };
    case 'move_guest':
      return { text: 'Let it take over', act: () => askToMoveGuest(action) };
    case 'move_entry':
      return { text: 'Move it', act: () => askToMoveEntry(action) };
    case 'approve':
      return { text: 'Approve all zones', act: () => askToApprove(subject.provider || '') };
    case 'review_plan':
      return { text: 'Review', act: () => (location.hash = '#/plans') };
    case 'configure_resolver':
      return {
        text: 'Show its configuration',
        act: () => askToConnectResolver(false, action.recipe),
      };
    default:
      return undefined;
  }
}

/**
 * The buttons of all remedies, the best first.
 *
 * @param {Problem} problem
 * @param {Guest} [guest]
 */
function mendsOf(problem, guest) {
  const remedies = problem.explanations?.[0].remedies ?? [{ action: problem.action }];
  const mends = remedies.flatMap(({ action }) => mendOf(action, problem, guest) ?? []);
  return [...new Map(mends.map((mend) => [mend.text, mend])).values()];
}

/**
 * @param {Problem} problem
 * @param {Guest} [guest]
 */
const mendButtons = (problem, guest) =>
  mendsOf(problem, guest).map(({ text, act }) =>
    button(text, act, 'small', guest && `${text}: ${guestName(guest)}`),
  );

/** @param {Problem} problem Its explanation has the guest's name, or else the VMID. */
const nameIn = ({ explanations }) => explanations?.[0].guest?.replace(/^(.+:)?\d+$/, '');

/**
 * @param {Problem} problem
 * @param {GuestSummary[]} all
 * @returns {Guest[]}
 */
function guestsOf(problem, all) {
  const { guest: vmid, site } = problem.subject ?? {};
  if (vmid) {
    const known = all.find((guest) => guest.vmid === vmid && guest.site === site);
    return [known || { vmid, site, name: nameIn(problem) }];
  }
  // The button of any other problem is for all of its guests at once.
  const isOfEach = listsNameless(problem) || (!problem.action && problem.explanations?.[0].guest);
  if (!isOfEach) return [];
  // Each subject begins with a VMID.
  const listed = problem.subjects && new Set(problem.subjects.map((one) => one.split(',')[0]));
  return all.filter((one) => (listed ? listed.has(referenceOf(one)) : one.code === problem.code));
}

/** @param {Problem} problem */
const summaryOf = ({ explanations, message }) =>
  explanations?.map(({ summary }) => summary).join(' ') ?? sentence(message);

/** @param {Sentence[]} sentences One that several guests share is shown once. */
function paragraphs(sentences) {
  const distinct = new Map(sentences.map(({ parts }) => [JSON.stringify(parts), parts]));
  return [...distinct.values()].map((parts) =>
    element('div', { class: 'sentence' }, sentenceLines(parts)),
  );
}

/**
 * The remedies for each guest of a problem. Without explanations, there is only its plain remedy.
 *
 * @param {Problem} problem
 * @returns {Remedy[][]}
 */
function remediesOf({ explanations, remedy }) {
  return explanations?.map((one) => one.remedies) ?? [[{ steps: [{ parts: [{ text: remedy }] }] }]];
}

/**
 * @param {Problem} problem
 * @param {boolean} mayChange
 * @param {Guest} [guest] The one whose page this is.
 * @param {Guest} [listed] The first guest that has buttons below the note.
 */
export function problemNote(problem, mayChange, guest, listed) {
  /** @param {Remedy} remedy Its button takes the place of its commands. */
  const stepsOf = ({ steps, action }) =>
    mayChange && mendOf(action, problem, guest ?? listed)
      ? steps.filter(({ parts }) => !parts.some((part) => part.command))
      : steps;
  const remedies = remediesOf(problem);
  const details = problem.explanations?.flatMap((one) => one.details ?? []) ?? [];
  const best = remedies.flatMap((all) => all.slice(0, 1)).flatMap(stepsOf);
  const others = remedies.flatMap((all) => all.slice(1)).flatMap(stepsOf);
  return note(
    summaryOf(problem),
    '',
    problem.severity === 'error',
    paragraphs([...details, ...best]),
    mayChange && buttons(mendButtons(problem, guest), !guest && muteButton(problem)),
    others.length > 0 &&
      element('details', {}, element('summary', {}, 'Other remedies'), paragraphs(others)),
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
  const mutesEach = guests.length > 1 && listsNameless(problem);
  const rows = shown.map((guest) => [
    [
      link(guestLink(guest), guest.name || guestName(guest)),
      guest.name && muted(` ${referenceOf(guest)}`),
    ],
    mayChange && buttons(mendButtons(problem, guest), mutesEach && muteButton(problem, guest)),
  ]);
  const keys = shown.map(referenceOf);
  return [
    problemNote(problem, mayChange, undefined, guests[0]),
    !guests.length &&
      listsNameless(problem) &&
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
  const [first] = group;
  if (first.action?.kind === 'approve') {
    return `${amount(group.length, 'zone')} at ${first.subject?.provider} to approve`;
  }
  const places = group.map(
    ({ action, subject: { host, provider, zone, secondary } = {} }) =>
      action?.prefix || action?.address || host || provider || secondary || undotted(zone || ''),
  );
  const names = guests.length ? guests.map(guestName) : [...new Set(places)].filter(Boolean);
  if (!names.length) return titleOf(first);
  const more = names.length > 2 ? ` and ${amount(names.length - 2)} more` : '';
  return `${titleOf(first)}: ${names.slice(0, 2).join(', ')}${more}`;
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
    ask(titleOf(first), parts, []);
  };
  const [mend] = mayChange ? mendsOf(first, guests[0]) : [];
  // With several guests or networks, the dialog has a button for each.
  const isSingle = guests.length < 2 && (group.length < 2 || (first.subject || {}).provider);
  return element(
    'li',
    { 'data-key': causeOf(first), class: first.severity === 'error' ? 'is-bad' : '' },
    element('button', { type: 'button', class: 'cause', click: explain }, heading),
    mend && button(mend.text, isSingle ? mend.act : explain, 'small'),
    mayChange && !mend && group.length < 2 && first.severity !== 'error' && muteButton(first),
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
    element('h2', { 'data-count': `${items.length}` }, 'Needs you'),
    element('ul', {}, items),
  );
}

/** @type {(status: import('../types.js').StatusAnswer) => Promise<Mutes>} */
export const mutesOf = async (status) => (status.mutes ? (await get('/v1/problems')).mutes : []);

/**
 * What is muted, whether it stands or not.
 *
 * @param {import('../types.js').StatusAnswer} status
 * @param {Mutes} mutes
 * @param {boolean} mayChange
 */
export function mutedSection(status, mutes, mayChange) {
  if (!status.mutes) return undefined;
  const shown = mutes.flatMap(({ code, title, subjects }) =>
    subjects.slice(0, LISTED_GUESTS).map((subject) => ({ code, title, subject })),
  );
  const rows = shown.map(({ code, title, subject }) => {
    const words = subject.split(',').map(undotted).join(', ');
    const what = words ? `${title}: ${words}` : title;
    const request = { code, subjects: [subject] };
    const act = () => change('/v1/problems/unmute', request, `"${what}" is unmuted.`);
    return [title, words, mayChange && button('Unmute', act, 'small', `Unmute: ${what}`)];
  });
  const keys = shown.map(({ code, subject }) => `${code} ${subject}`);
  return section(
    'Muted',
    table(['Problem', 'For', '|end'], rows, keys),
    andMore(status.mutes - rows.length),
    status.muted.map((problem) => note(summaryOf(problem), 'Muted', false)),
  );
}

/**
 * Without a majority nothing can be muted, so this is offered while the host runs.
 *
 * @param {string} host
 * @param {Mutes} mutes
 */
export function absenceButton(host, mutes) {
  if (mutes.some(({ code, subjects }) => ABSENCES.includes(code) && subjects.includes(host))) {
    return muted('May be off');
  }
  const request = { code: ABSENCES[0], subjects: [host] };
  const text = `pipam then reports no problem that follows from ${host} being off.`;
  const act = () => askToMute(request, `May ${host} be off?`, text, `${host} may be off.`);
  return button('Mute when off', act, 'small', `Mute when off: ${host}`);
}
