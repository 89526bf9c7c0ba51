// Tables as files for a spreadsheet.

import { element } from './dom.js';

/** @param {string | number} value What would be a formula gets an apostrophe in front. */
function field(value) {
  const text = String(value).replace(/^[=+\-@\t\r]/, '\'$&');
  return /[",;\t\r\n]/.test(text) ? `"${text.replace(/"/g, '""')}"` : text;
}

/**
 * @param {string} name
 * @param {string} text
 */
export function saveFile(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'text/csv' }));
  element('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

/** @param {(string | number)[][]} rows */
export const csvText = (rows) => rows.map((row) => `${row.map(field).join(',')}\n`).join('');
