// Importing a spreadsheet or hosts file, after a preview.

import { Failure, post } from '../api.js';
import { ask, labelled } from '../dialog.js';
import { element, scrollBox } from '../dom.js';
import { report } from '../outcome.js';
import { differingNames } from '../parts/differing.js';
import { amount } from '../words.js';
import { asShown, consequences, undoOf } from './change.js';

/** @typedef {import('../types.js').EditAnswer} EditAnswer */

/** As the server has it. It breaks off a longer request, which a browser does not explain. */
const MOST_BYTES = 4 << 20;

/** @param {EditAnswer} answer */
const countOf = (answer) => amount(answer.changes.length + answer.further_changes, 'change');

/** @param {EditAnswer} answer */
const details = (answer) => [...differingNames(answer), ...consequences(answer)];

/** The roles that mean something for devices. */
const ROLES = 'address name alias mac note link status domain routing_domain'.split(' ');

/** The role of each column, to be seen and changed. A change makes a new preview. */
function columnRoles() {
  const box = element('div', {});
  /** @type {Map<string, string>} */
  const chosen = new Map();
  /** @param {import('../types.js').ImportedColumn} column */
  const picker = ({ id, title, role }) => {
    /** @param {{target: HTMLSelectElement}} event */
    const change = ({ target }) => {
      chosen.set(id, target.value);
      target.form?.requestSubmit();
    };
    const options = [...new Set([...ROLES, 'unused', role])].map((one) =>
      element('option', { value: one, selected: one === role }, one.replace('_', ' ')),
    );
    return labelled(title || `Column ${id}`, element('select', { name: id, change }, options));
  };
  return {
    box,
    choices: () => [...chosen].map((pair) => pair.join('=')).join(','),
    /** @param {import('../types.js').ImportedTable[]} tables */
    show(tables) {
      const focused = box.querySelector(':focus')?.getAttribute('name');
      const groups = tables.map(({ place, columns }) => {
        const legend = element('legend', { class: 'muted' }, `Columns at ${place}`);
        return element('fieldset', { class: 'roles' }, legend, columns.map(picker));
      });
      box.replaceChildren(...groups);
      [...box.querySelectorAll('select')].find(({ name }) => name === focused)?.focus();
    },
    clear() {
      chosen.clear();
      box.replaceChildren();
    },
  };
}

/**
 * A copy of a file, as UTF-8 if the browser can decode it. Any other keeps its bytes: the server
 * reads a workbook, and says what is wrong with the rest.
 * @param {Blob} file
 */
async function copyOf(file) {
  const bytes = new Blob([await file.arrayBuffer()]);
  const reader = new FileReader();
  await new Promise((resolve) => {
    reader.onloadend = resolve;
    reader.readAsText(bytes, 'utf-8');
  });
  const text = reader.result;
  return typeof text === 'string' && !text.includes('\uFFFD') ? new Blob([text]) : bytes;
}

/**
 * @param {Blob} content
 * @param {ReturnType<typeof columnRoles>} roles
 * @returns {Promise<import('../dialog.js').Preview>}
 */
async function preview(content, roles) {
  if (!content.size) throw new Failure(400, { error: 'paste some rows, or choose a file' });
  // A copy, so that what is imported is what was shown.
  const copy = content.size > MOST_BYTES ? content : await copyOf(content);
  if (copy.size > MOST_BYTES) {
    const start = await copy.slice(0, 1024).text();
    const remedy = /<opnsense|<pfsense|BEGIN config\.xml/.test(start)
      ? 'download it again without the data of its graphs: ' +
        'tick “Do not backup RRD data” in OPNsense, “Skip RRD data” in pfSense'
      : 'split it, and import its parts one after the other';
    throw new Failure(413, { error: 'that is more than 4 MiB, the limit of an import', remedy });
  }
  const columns = roles.choices();
  /** @type {EditAnswer} */
  const shown = await post('/v1/addresses/import', copy, { dry_run: true, columns });
  if (columns !== roles.choices()) return preview(content, roles);
  roles.show(shown.tables ?? []);
  const act = async () => {
    /** @type {EditAnswer} */
    const answer = await post('/v1/addresses/import', copy, asShown({ columns }, shown));
    report(`The import made ${countOf(answer)}.`, details(answer), undoOf(answer));
  };
  const heading = element('p', { class: 'strong' }, `The import would make ${countOf(shown)}.`);
  return {
    content: [heading, scrollBox(details(shown))],
    choice: shown.changes.length ? { text: 'Import', act } : undefined,
  };
}

export function askToImport() {
  const roles = columnRoles();
  /** @param {{value: string}} other The field that is not used. */
  const startOver = (other) => {
    other.value = '';
    roles.clear();
  };
  /** @type {HTMLInputElement} */
  const file = element('input', { type: 'file', change: () => startOver(text) });
  /** @type {HTMLTextAreaElement} */
  const text = element('textarea', {
    rows: '6',
    spellcheck: 'false',
    placeholder: 'address,name,mac,note\n10.0.5.30,printer,,second floor',
    input: () => startOver(file),
  });
  const about = 'Adds and updates entries, and removes none.';
  ask(
    'Import addresses',
    [
      element('p', { class: 'muted' }, about),
      labelled('Paste rows', text, 'A table with its headings, a hosts file or a router’s list.'),
      labelled('Or choose a file', file, 'Also .xlsx, Markdown, or CSV from phpIPAM and NetBox.'),
      roles.box,
    ],
    [{ text: 'Preview', act: () => preview(file.files?.[0] || new Blob([text.value]), roles) }],
  );
}
