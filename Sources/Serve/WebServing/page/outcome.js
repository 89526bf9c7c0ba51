// What a change has answered. It stays until the user closes it, or goes elsewhere.

import { button, buttons, byId, element, note, scrollBox } from './dom.js';
import { sentence, withoutCommands } from './words.js';

/** @param {string[]} warnings */
export const warningNotes = (warnings) =>
  warnings.map((text) => note(sentence(withoutCommands(text) || text), '', false));

export const clearOutcome = () => byId('outcome').replaceChildren();

/**
 * Also closes what led to the change, and has the view shown again.
 *
 * @param {string} heading
 * @param {import('./dom.js').Content} [details]
 * @param {import('./dom.js').Content} [action]
 */
export function report(heading, details, action) {
  byId('outcome').replaceChildren(
    element(
      'div',
      { class: 'title' },
      element('p', { class: 'strong' }, heading),
      buttons(action, button('Dismiss', clearOutcome, 'small')),
    ),
    scrollBox(details),
  );
  document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
  window.dispatchEvent(new Event('changed'));
}
