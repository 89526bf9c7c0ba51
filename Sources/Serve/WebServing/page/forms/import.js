// Importing a spreadsheet or hosts file, after a preview.

import { Failure, post } from '../api.js';
import { ask, labelled } from '../dialog.js';
import { element } from '../dom.js';
import { report } from '../outcome.js';
import { amount } from '../words.js';
import { consequences, scrolled, undoOf } from './change.js';

/** @typedef {import('../types.js').EditAnswer} EditAnswer */

/** As the server has it. It breaks off a longer request, which a browser does not explain. */
const MOST_BYTES = 4 << 20;

/** @param {EditAnswer} answer */
const countOf = (answer) => amount(answer.changes.length + answer.further_changes, 'change');

/**
 * @param {Blob} content
 * @returns {Promise<import('../dialog.js').Preview>}
 */
async function preview(content) {
  if (!content.size) throw new Failure(400, { error: 'paste some rows, or choose a file' });
  if (content.size > MOST_BYTES) {
    throw new Failure(413, { error: 'that is more than 4 MiB', remedy: 'import it in parts' });
  }
  // A copy, so that what is imported is what was shown.
  const copy = new Blob([await content.arrayBuffer()]);
  /** @type {EditAnswer} */
  const shown = await post('/v1/addresses/import', copy, { dry_run: true });
  const act = async () => {
    /** @type {EditAnswer} */
    const answer = await post('/v1/addresses/import', copy);
    report(`The import made ${countOf(answer)}.`, consequences(answer), undoOf(answer));
  };
  const heading = element('p', { class: 'strong' }, `The import would make ${countOf(shown)}.`);
  return {
    content: [heading, scrolled(shown)],
    choice: shown.changes.length ? { text: 'Import', act } : undefined,
  };
}

export function askToImport() {
  /** @type {HTMLInputElement} */
  const file = element('input', { type: 'file', change: () => (text.value = '') });
  /** @type {HTMLTextAreaElement} */
  const text = element('textarea', {
    rows: '6',
    spellcheck: 'false',
    placeholder: 'address,name,mac,note\n10.0.5.30,printer,,second floor',
    input: () => (file.value = ''),
  });
  const about = 'Adds and updates devices, and removes none.';
  ask(
    'Import addresses',
    [
      element('p', { class: 'muted' }, about),
      labelled('Paste rows', text, 'From a spreadsheet, with its headings, or from a hosts file.'),
      labelled('Or choose a file', file, 'CSV, also as phpIPAM and NetBox export it.'),
    ],
    [{ text: 'Preview', act: () => preview(file.files?.[0] || new Blob([text.value])) }],
  );
}
