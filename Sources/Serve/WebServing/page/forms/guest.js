// What the operator says of a guest.

import { get, post } from '../api.js';
import { ask, choice, field, linkField, listOf, namesIn } from '../dialog.js';
import { element } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { guestName, referenceOf, undotted } from '../words.js';
import { askToConfirm, change, changeOrReplace, outdated, undoOf } from './change.js';

/** @typedef {{vmid: number, site?: string, name?: string, fingerprint?: number}} Guest */
/** @typedef {import('../dialog.js').Values} Values */

/** @param {string[]} names */
const nameLines = (names) => names.map((name) => element('p', { class: 'mono' }, undotted(name)));

/**
 * The guest as it is now. Throws if its VMID has come to have another name.
 *
 * @param {Guest} shown
 */
async function detailsOf({ vmid, site, name }) {
  /** @type {import('../types.js').GuestAnswer} */
  const guest = await get(`/v1/guests/${vmid}`, { site });
  if (name && name !== guest.name) throw outdated(`guest ${referenceOf(guest)}`);
  return guest;
}

/** @type {(guest: Guest, request: object, done: string) => ReturnType<changeOrReplace>} */
const set = ({ vmid, site, fingerprint: seen }, request, done) =>
  changeOrReplace(`/v1/guests/${vmid}/set`, { ...request, site, seen }, done);

/** @type {(guest: Guest, request: object, what: string) => ReturnType<change>} */
const unset = ({ vmid, site, fingerprint: seen }, request, what) =>
  change(`/v1/guests/${vmid}/unset`, { ...request, site, seen }, `You no longer set ${what}.`);

/** @param {Guest} shown */
export async function askToRename(shown) {
  const guest = await detailsOf(shown);
  const hint = 'Its name in DNS: short, or fully qualified. The name in Proxmox stays.';
  /** @param {Values} values */
  const act = ({ name }) =>
    name && name.toLowerCase() !== 'none'
      ? set(guest, { name }, `${guestName(guest)} is named ${name}.`)
      : unset(guest, { name: true }, 'its name');
  const required = !guest.overrides?.name;
  const value = guest.ceded_name?.proposal ?? guest.overrides?.name;
  ask(
    `Rename ${guestName(guest)}`,
    field('Name', 'name', { required, value, placeholder: guest.name, hint }),
    [{ text: 'Rename', act }],
  );
}

/** @param {Guest} shown */
export async function askToAddAlias(shown) {
  const guest = await detailsOf(shown);
  const hint = 'A further name, such as films, or a wildcard, such as *.apps.';
  /** @param {Values} values */
  const act = ({ alias }) =>
    set(guest, { aliases: namesIn(alias) }, `${guestName(guest)} also answers to ${alias}.`);
  ask(`Add an alias of ${guestName(guest)}`, field('Alias', 'alias', { required: true, hint }), [
    { text: 'Add', act },
  ]);
}

/** @param {Guest} shown */
export async function askToSetAddress(shown) {
  const guest = await detailsOf(shown);
  const { overrides, interfaces } = guest;
  const hint = 'What pipam publishes, whatever else it learns. The guest itself is not changed.';
  const value = overrides?.addresses.join(', ');
  const keys = interfaces.map(({ key }) => key);
  /** @param {Values} values */
  const act = ({ address, key }) => {
    if (!address) return unset(guest, { addresses: true }, 'its address');
    const request = {
      addresses: listOf(address),
      only_these_addresses: true,
      interface: keys.includes(key) ? key : undefined,
    };
    return set(guest, request, `${guestName(guest)} has ${address}.`);
  };
  ask(
    `Set the address of ${guestName(guest)}`,
    [
      field('Address', 'address', { required: !value, value, hint }),
      keys.length > 1 && choice('Interface', 'key', ['automatic', ...keys]),
    ],
    [{ text: 'Save', act }],
  );
}

/** @param {Guest} shown */
export async function askToSetLink(shown) {
  const guest = await detailsOf(shown);
  /** @param {Values} values */
  const act = ({ link }) =>
    set(guest, { link }, `The link of ${guestName(guest)} is ${link || 'removed'}.`);
  ask(`Set the link of ${guestName(guest)}`, linkField(guest.overrides?.link), [
    { text: 'Save', act },
  ]);
}

/**
 * @param {Guest} guest
 * @param {object} request What is no longer set.
 * @param {string} what
 */
export const askToUnset = ({ vmid, site, fingerprint: seen }, request, what) =>
  askToConfirm(`/v1/guests/${vmid}/unset`, { ...request, site, seen }, {
    question: `Remove ${what}?`,
    verb: 'Remove',
    done: `You no longer set ${what}.`,
  });

/** @param {import('../types.js').ProblemAction} action */
export function askToMoveGuest({ guest = '', new_guest = '' }) {
  const [vmid, site] = guest.split(':').reverse();
  const [to, to_site] = new_guest.split(':').reverse();
  return askToConfirm(
    `/v1/guests/${vmid}/move`,
    { site, to_vmid: Number(to), to_site },
    {
      question: `Let ${new_guest} take the place of ${guest}?`,
      verb: 'Move',
      done: `${new_guest} has taken the place of ${guest}.`,
    },
  );
}

export const askToForgetMissing = () =>
  askToConfirm(
    '/v1/missing-guests/forget',
    {},
    { question: 'Forget the missing guests?', verb: 'Forget', done: 'They are forgotten.' },
  );

/** @param {Guest} shown */
export async function askToHide(shown) {
  const guest = await detailsOf(shown);
  const published = guest.names.filter((item) => item.is_published).map((item) => item.value);
  /** @param {Values} values */
  const act = async ({ comment }) => {
    const request = { site: guest.site, comment: comment || undefined, seen: guest.fingerprint };
    /** @type {import('../types.js').GuestHideAnswer} */
    const answer = await post(`/v1/guests/${guest.vmid}/hide`, request);
    const lead = answer.names.length > 0 && element('p', {}, 'It has lost these names:');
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

/** @param {Guest} shown */
export async function askToPublish(shown) {
  const guest = await detailsOf(shown);
  const act = async () => {
    const request = { site: guest.site, seen: guest.fingerprint };
    /** @type {import('../types.js').GuestHideAnswer} */
    const answer = await post(`/v1/guests/${guest.vmid}/unhide`, request);
    const details = [...warningNotes(answer.edit?.warnings ?? []), ...nameLines(answer.names)];
    report(`${guestName(guest)} is published again.`, details, undoOf(answer));
  };
  ask(`Publish ${guestName(guest)} again?`, [], [{ text: 'Publish', act }]);
}
