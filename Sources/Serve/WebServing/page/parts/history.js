// Changes as rows: one for each command, with all that it changed.

import { element, line, link, muted, table } from '../dom.js';
import { undoButton } from '../forms/change.js';
import { amount, sentence } from '../words.js';
import { fromTo, subjectText } from './steps.js';

/** @typedef {import('../types.js').HistoryItem} Item */

const UNFOLDED = 4;

/** The history names a person's change after its route: "records add". */
const VERBS = new Map([
  ...Object.entries({ add: 'added', set: 'changed', remove: 'removed', claim: 'claimed' }),
  ...Object.entries({ release: 'released', confirm: 'confirmed', import: 'imported' }),
  ...Object.entries({ hide: 'hidden', unhide: 'published again', apply: 'applied' }),
  ...Object.entries({ unset: 'set back' }),
]);

/** @param {string} cause */
function causeText(cause) {
  const words = cause.split(' ');
  const verb = VERBS.get(words[words.length - 1]);
  const noun = words[0].replace(/ies$/, 'y').replace(/(ss)(es)?$|s$/, '$1');
  return sentence(verb && words.length > 1 ? `${noun} ${verb}` : cause);
}

/** @param {Item} item */
export const authorOf = ({ user, login }) => (user ? login || user : 'pipam');

/** @param {Item} item */
function itemLine(item) {
  const subject = subjectText(item.subject);
  return element(
    'div',
    { class: 'change' },
    item.guest ? link(`#/guests/${item.guest}`, subject, '') : element('span', {}, subject),
    fromTo(item),
  );
}

/** @param {number} seconds Since 1970. */
function timeOf(seconds) {
  const date = new Date(seconds * 1000);
  const isThisYear = date.getFullYear() === new Date().getFullYear();
  return element(
    'time',
    { datetime: date.toISOString(), title: date.toLocaleString() },
    date.toLocaleString(undefined, {
      year: isThisYear ? undefined : 'numeric',
      ...{ month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit' },
    }),
  );
}

/**
 * @param {Item[]} items The oldest first.
 * @param {number[]} [undoable] The indexes of those that get a button.
 */
export function historyTable(items, undoable = []) {
  /** @type {Map<number, Item[]>} */
  const byIndex = new Map(items.map(({ index }) => [index, []]));
  for (const item of items) (byIndex.get(item.index) || []).push(item);
  const commands = [...byIndex.values()].reverse();
  const rows = commands.map((all) => {
    const [{ index, subject, time, host, cause, comment }] = all;
    const rest = all.slice(UNFOLDED);
    return [
      timeOf(time),
      line(authorOf(all[0]), host && muted(` on ${host}`)),
      [
        line(element('span', { class: 'strong' }, causeText(cause)), comment && `: ${comment}`),
        ...all.slice(0, UNFOLDED).map(itemLine),
        rest.length > 0 &&
          element(
            'details',
            {},
            element('summary', {}, `${amount(rest.length)} more`),
            rest.map(itemLine),
          ),
      ],
      undoable.includes(index) && undoButton(index, `Undo ${subjectText(subject)}`),
    ];
  });
  const keys = commands.map(([{ index }]) => index);
  const made = table(['When|whole', 'Who|name', 'What|wide', '|end'], rows, keys);
  made.className = 'stacks';
  return made;
}
