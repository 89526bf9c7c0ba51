// Sentences whose commands stand on lines of their own, ready to copy.

import { button, copy, element, line } from '../dom.js';

/** @typedef {import('../types.js').SentencePart} SentencePart */
/** @typedef {{text: string, isCommand: boolean}} Passage */

/** The part between two commands of which the second may run only if the first succeeds. */
const AND_THEN = '&&';

/** @param {string} text A narrow screen wraps it between words, and not at their hyphens. */
const wordSpans = (text) =>
  text.split(/( +)/).map((word) => (word.trim() ? element('span', {}, word) : word));

/** @param {string} text One command, or a chain with one on each line, which is copied whole. */
function commandBox(text) {
  const pasted = text.replace(/&&\n/g, '&& ');
  const lines = text.split('\n').map((one) => element('code', { class: 'mono' }, wordSpans(one)));
  return element(
    'div',
    { class: 'command' },
    line(lines),
    button('Copy', () => copy(pasted, 'the command'), 'small', `Copy ${pasted}`),
  );
}

/**
 * Joins the parts, so that text and commands alternate.
 *
 * @param {SentencePart[]} parts
 */
function passagesOf(parts) {
  /** @type {Passage[]} */
  const passages = [];
  for (const { text, command } of parts) {
    const [before, last] = [passages[passages.length - 2], passages[passages.length - 1]];
    if (command && before?.isCommand && last.text.trim() === AND_THEN) {
      passages.pop();
      before.text += ` ${AND_THEN}\n${text}`;
    } else if (!command && last && !last.isCommand) {
      last.text += text;
    } else {
      passages.push({ text, isCommand: Boolean(command) });
    }
  }
  return passages;
}

/**
 * The box takes the place of the punctuation that sets a command apart.
 *
 * @param {SentencePart[]} parts
 */
export const sentenceLines = (parts) =>
  passagesOf(parts).map(({ text, isCommand }, place, all) => {
    if (isCommand) return commandBox(text);
    const opened = place > 0 ? text.replace(/^[).,;]+(\s|$)/, '') : text;
    const words = (place < all.length - 1 ? opened.replace(/\($/, '') : opened).trim();
    return words && element('p', { class: 'muted' }, words);
  });
