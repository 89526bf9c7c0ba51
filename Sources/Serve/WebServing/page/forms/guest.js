// What the operator says of a guest.

import { get, post } from '../api.js';
import { ask, field } from '../dialog.js';
import { element } from '../dom.js';
import { report } from '../outcome.js';
import { guestName, undotted } from '../words.js';

/** @typedef {{vmid: number, name?: string}} Guest */

/** @param {string[]} names */
const nameLines = (names) => names.map((name) => element('p', { class: 'mono' }, undotted(name)));

/** @param {Guest} guest */
export async function askToHide(guest) {
  /** @type {import('../types.js').GuestAnswer} */
  const { names } = await get(`/v1/guests/${guest.vmid}`);
  const published = names.filter((item) => item.is_published).map((item) => item.value);
  /** @param {import('../dialog.js').Values} values */
  const act = async ({ comment }) => {
    /** @type {import('../types.js').GuestHideAnswer} */
    const answer = await post(`/v1/guests/${guest.vmid}/hide`, comment ? { comment } : {});
    report(`${guestName(guest)} is hidden.`, [
      answer.names.length > 0 && element('p', {}, 'These names have left DNS:'),
      ...nameLines(answer.names),
    ]);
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
    const { names } = await post(`/v1/guests/${guest.vmid}/unhide`);
    report(`${guestName(guest)} is published again.`, nameLines(names));
  };
  ask(`Publish ${guestName(guest)} again?`, [], [{ text: 'Publish', act }]);
}
