// Changes as rows: one for each command, with all that it changed folded below.

import { element, line, link, muted, table } from '../dom.js';
import { undoButton } from '../forms/change.js';
import { guestLink } from '../place.js';
import { amount } from '../words.js';
import { fromTo, subjectText } from './steps.js';
import { storyOf } from './story.js';

/** @typedef {import('../types.js').HistoryItem} Item */

/** @param {Item} item */
export const authorOf = ({ user, login }) => (user ? login || user : 'pipam');

/** @param {Item} item */
function itemLine(item) {
  const subject = subjectText(item.subject);
  const { guest: vmid, site } = item;
  return element(
    'div',
    { class: 'change' },
    vmid ? link(guestLink({ vmid, site }), subject, '') : element('span', {}, subject),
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
 * @param {import('../sites.js').Sites} sites What happened before they had names is home's.
 * @param {number[]} [undoable] The indexes of those that get a button.
 * @param {import('../types.js').UnlistedChanges[]} [unlisted]
 */
export function historyTable(items, sites, undoable = [], unlisted = []) {
  /** @type {Map<number, Item[]>} */
  const byIndex = new Map(items.map(({ index }) => [index, []]));
  for (const item of items) (byIndex.get(item.index) || []).push({ site: sites.home, ...item });
  const commands = [...byIndex.values()].reverse();
  const rows = commands.map((all) => {
    const [{ index, time, host, user, cause, comment }] = all;
    // A reverse name only follows from the other changes.
    const { subject } = all.find(({ zone = '' }) => !/(in-addr|ip6)\.arpa\.$/.test(zone)) ?? all[0];
    const rest = unlisted.find((one) => one.index === index)?.count || 0;
    const count = (rest ? `${amount(all.length)} of ` : '') + amount(all.length + rest, 'change');
    const summary = element('summary', {}, count, !user && ` · ${cause}`);
    const story = rest ? `${storyOf([all[0]])} Many more things changed with it.` : storyOf(all);
    return [
      timeOf(time),
      line(authorOf(all[0]), host && muted(` on ${host}`)),
      [
        element('p', {}, story, comment && muted(` “${comment}”`)),
        element('details', {}, summary, all.map(itemLine)),
      ],
      undoable.includes(index) && undoButton(index, `Undo ${subjectText(subject)}`),
    ];
  });
  const keys = commands.map(([{ index }]) => index);
  const made = table(['When|whole', 'Who|name', 'What|wide', '|end'], rows, keys);
  made.className = 'stacks';
  return made;
}
