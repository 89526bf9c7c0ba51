// Changes of record sets, done or planned.

import { andMore, badge, element, folded, line, muted, table, withWholeMACs } from '../dom.js';
import { sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').RecordDifference & {action?: string}} Step */

const LISTED = 1000;

/** @param {string} subject Such as "www.example.org. A". */
export const subjectText = (subject) => subject.replace(/\.( |$)/, '$1');

/** @param {{action?: string, from: string[], to: string[]}} step */
function actionOf({ action, from, to }) {
  if (action) return action;
  if (!to.length) return 'remove';
  return from.length ? 'change' : 'create';
}

/** @param {Step} step */
export const isRemoval = (step) => actionOf(step) === 'remove';

/** @param {{from: string[], to: string[]}} change */
export function fromTo({ from, to }) {
  /** @param {string[]} side */
  const text = (side) => folded(side.join(', '), withWholeMACs);
  return element(
    'div',
    { class: 'mono' },
    from.length > 0 && element(to.length ? 'span' : 'del', { class: 'muted' }, text(from)),
    from.length > 0 && to.length > 0 && ' → ',
    text(to),
  );
}

/** @param {Step[]} steps Removals come first. */
export function stepTable(steps) {
  const ordered = [...steps.filter(isRemoval), ...steps.filter((step) => !isRemoval(step))];
  return line(
    table(
      ['Step|whole', 'Name', 'Data'],
      ordered.slice(0, LISTED).map((step) => [
        badge(sentence(actionOf(step)), isRemoval(step) ? 'conflict' : 'record'),
        [element('span', { class: 'mono fit' }, undotted(step.name)), ' ', muted(step.type)],
        fromTo(step),
      ]),
    ),
    andMore(steps.length - LISTED),
  );
}

/**
 * @param {{subject: string, from: string[], to: string[]}[]} changes
 * @param {number} further How many more there are.
 */
export function changeTable(changes, further) {
  const rows = changes.map((change) => [
    change.to.length
      ? badge(change.from.length ? 'Change' : 'Set', 'record')
      : badge('Remove', 'conflict'),
    element('span', { class: 'fit' }, subjectText(change.subject)),
    fromTo(change),
  ]);
  return line(
    table(['Step|whole', 'What', 'Value'], rows),
    andMore(further),
  );
}
