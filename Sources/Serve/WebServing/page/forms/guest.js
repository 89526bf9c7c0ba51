// What the operator says of a guest.

import { get, post } from '../api.js';
import { ask, choice, field, listOf } from '../dialog.js';
import { element } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { guestName, undotted } from '../words.js';
import { askToConfirm, changeOrReplace, undoOf } from './change.js';

/** @typedef {{vmid: number, name?: string}} Guest */
/** @typedef {import('../dialog.js').Values} Values */

/** @param {string[]} names */
const nameLines = (names) => names.map((name) => element('p', { class: 'mono' }, undotted(name)));

/** @type {(guest: Guest) => Promise<import('../types.js').GuestAnswer>} */
const detailsOf = ({ vmid }) => get(`/v1/guests/${vmid}`);

/** @type {(guest: Guest, request: object, done: string) => ReturnType<changeOrReplace>} */
const set = ({ vmid }, request, done) => changeOrReplace(`/v1/guests/${vmid}/set`, request, done);

/** @param {Guest} guest */
export async function askToRename(guest) {
  const { overrides } = await detailsOf(guest);
  const hint = 'Its name in DNS: short, or fully qualified. The name in Proxmox stays.';
  /** @param {Values} values */
  const act = ({ name }) => set(guest, { name }, `${guestName(guest)} is named ${name}.`);
  const value = overrides?.name;
  ask(
    `Rename ${guestName(guest)}`,
    field('Name', 'name', { required: true, value, placeholder: guest.name, hint }),
    [{ text: 'Rename', act }],
  );
}

/** @param {Guest} guest */
export function askToAddAlias(guest) {
  const hint = 'A further name, such as films, or a wildcard, such as *.apps.';
  /** @param {Values} values */
  const act = ({ alias }) =>
    set(guest, { aliases: listOf(alias) }, `${guestName(guest)} also answers to ${alias}.`);
  ask(`Add an alias of ${guestName(guest)}`, field('Alias', 'alias', { required: true, hint }), [
    { text: 'Add', act },
  ]);
}

/** @param {Guest} guest */
export async function askToSetAddress(guest) {
  const { overrides, interfaces } = await detailsOf(guest);
  const hint = 'What pipam publishes, whatever else it learns. The guest itself is not changed.';
  const value = overrides?.addresses.join(', ');
  const keys = interfaces.map(({ key }) => key);
  /** @param {Values} values */
  const act = ({ address, key }) => {
    const request = { addresses: listOf(address), interface: key };
    return set(guest, request, `${guestName(guest)} has ${address}.`);
  };
  ask(
    `Set the address of ${guestName(guest)}`,
    [
      field('Address', 'address', { required: true, value, hint }),
      keys.length > 1 && choice('Interface', 'key', keys),
    ],
    [{ text: 'Save', act }],
  );
}

/**
 * @param {Guest} guest
 * @param {object} request What is no longer set.
 * @param {string} what
 */
export const askToUnset = ({ vmid }, request, what) =>
  askToConfirm(`/v1/guests/${vmid}/unset`, request, {
    question: `Remove ${what}?`,
    verb: 'Remove',
    done: `You no longer set ${what}.`,
  });

export const askToForgetMissing = () =>
  askToConfirm(
    '/v1/missing-guests/forget',
    {},
    { question: 'Forget the missing guests?', verb: 'Forget', done: 'They are forgotten.' },
  );

/** @param {Guest} guest */
export async function askToHide(guest) {
  const { names } = await detailsOf(guest);
  const published = names.filter((item) => item.is_published).map((item) => item.value);
  /** @param {Values} values */
  const act = async ({ comment }) => {
    /** @type {import('../types.js').GuestHideAnswer} */
    const answer = await post(`/v1/guests/${guest.vmid}/hide`, comment ? { comment } : {});
    const lead = answer.names.length > 0 && element('p', {}, 'These names have left DNS:');
    const warnings = warningNotes(answer.edit?.warnings ?? []);
    const details = [...warnings, lead, ...nameLines(answer.names)];
    report(`${guestName(guest)} is hidden.`, details, undoOf(answer));
  };
  const text = published.length
    ? 'These names and their reverse records leave DNS:'
    : 'It has no name now, and gets none while it is hidden.';
  ask(
    `Hide ${guestName(guest)}?`,
    [
      element('p', {}, text),
      ...nameLines(published),
      field('Why, for the history', 'comment', { maxlength: '200' }),
    ],
    [{ text: 'Hide', style: 'danger', act }],
  );
}

/** @param {Guest} guest */
export function askToPublish(guest) {
  const act = async () => {
    /** @type {import('../types.js').GuestHideAnswer} */
    const answer = await post(`/v1/guests/${guest.vmid}/unhide`);
    report(`${guestName(guest)} is published again.`, nameLines(answer.names), undoOf(answer));
  };
  ask(`Publish ${guestName(guest)} again?`, [], [{ text: 'Publish', act }]);
}
