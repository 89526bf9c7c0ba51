// What a change has answered. It stays until the user closes it, or goes elsewhere.

import { button, buttons, byId, element, note, scrollBox } from './dom.js';
import { sentence } from './words.js';

/** @param {string[]} warnings */
export const warningNotes = (warnings) => warnings.map((text) => note(sentence(text), '', false));

/** @type {Element | null} What had the focus before the outcome took it. */
let opener = null;

/** The next view, if the outcome is to stay there. */
let keptFor = '';

export function clearOutcome() {
  if (!keptFor || keptFor !== location.hash) byId('outcome').replaceChildren();
  keptFor = '';
}

/** @param {string} hash Where to go with the outcome, from a view that the change has ended. */
export const leaveFor = (hash) => (location.hash = keptFor = hash);

function dismiss() {
  clearOutcome();
  const next = opener?.isConnected ? opener : document.querySelector('main');
  if (next instanceof HTMLElement) next.focus({ preventScroll: true });
}

/**
 * Also closes what led to the change, and has the view shown again.
 *
 * @param {string} heading
 * @param {import('./dom.js').Content} [details]
 * @param {import('./dom.js').Content} [action] Its first button is one Tab away.
 */
export function report(heading, details, action) {
  document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
  if (!byId('outcome').contains(document.activeElement)) opener = document.activeElement;
  const lead = element('p', { class: 'strong', tabindex: '-1' }, heading);
  byId('outcome').replaceChildren(
    element('div', { class: 'title' }, lead, buttons(action, button('Dismiss', dismiss, 'small'))),
    scrollBox(details),
  );
  lead.focus({ preventScroll: true });
  window.dispatchEvent(new Event('changed'));
}
