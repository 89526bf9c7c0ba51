// Removes several records in one edit. The boxes on the page are the selection, so a record that
// has changed or is filtered out is never part of it.

import { button, element } from '../dom.js';
import { report } from '../outcome.js';
import { amount } from '../words.js';
import { askToConfirm } from './change.js';

/** As `RecordRemoveRequest.maximumRecords`. */
const MOST_RECORDS = 1000;

const boxes = () =>
  /** @type {HTMLInputElement[]} */ ([...document.querySelectorAll('main input.tick')]);

function askToRemoveSelected() {
  const records = boxes().filter((box) => box.checked);
  if (!records.length || records.length > MOST_RECORDS) {
    return report(`Select 1 to ${amount(MOST_RECORDS)} records to remove.`);
  }
  const question = `Remove ${amount(records.length, 'record')}?`;
  const done = `${amount(records.length, 'record is', 'records are')} removed.`;
  /** @type {Record<string, string[]>} */
  const request = { records: [], key_records: [] };
  for (const { name, value } of records) request[name].push(value);
  return askToConfirm('/v1/records/remove', request, { question, verb: 'Remove', done });
}

/**
 * @param {import('../parts/records.js').Row} row
 * @param {string} what The record, for screen readers.
 */
export const tickBox = ({ set, data }, what) =>
  element('input', {
    ...{ type: 'checkbox', class: 'tick', 'aria-label': `Select ${what}` },
    name: set.key ? 'key_records' : 'records',
    value: `${set.key ? `${set.key} ` : ''}${set.name} ${set.type} ${data}`,
    keydown: ({ key }) => {
      const remove = document.querySelector('main .removes');
      if (key === 'Delete' && remove instanceof HTMLElement) remove.click();
    },
  });

export function selectionButtons() {
  const toggle = () => {
    const checked = boxes().some((box) => !box.checked);
    boxes().forEach((box) => (box.checked = checked));
  };
  return [
    button('Select all or none', toggle, 'small'),
    button('Remove selected', askToRemoveSelected, 'small removes'),
  ];
}
