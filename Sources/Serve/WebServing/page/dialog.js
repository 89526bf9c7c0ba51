// Questions before a change.

import { Failure } from './api.js';
import { button, element, sentence } from './dom.js';

/**
 * @typedef {object} Choice
 * @property {string} text
 * @property {string} [style]
 * @property {(values: Record<string, string>) => Promise<unknown>} act
 *   The dialog closes when it is done, and shows what it throws.
 */

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, string | boolean>} [attributes]
 */
export function field(label, name, attributes = {}) {
  return element(
    'label',
    {},
    label,
    element('input', { name, autocomplete: 'off', spellcheck: 'false', ...attributes }),
  );
}

/**
 * @param {string} heading
 * @param {import('./dom.js').Part[]} content
 * @param {Choice[]} choices Enter takes the first.
 */
export function ask(heading, content, choices) {
  const id = `dialog-${document.querySelectorAll('dialog').length}`;
  const problem = element('p', { class: 'bad', role: 'alert' });
  const buttons = choices.map(({ text, style = 'primary' }) =>
    element('button', { class: `button ${style}` }, text),
  );
  const cancel = button(choices.length ? 'Cancel' : 'Close', () => dialog.close());
  const form = element(
    'form',
    { submit },
    element('h2', { id }, heading),
    content,
    problem,
    element('div', { class: 'actions' }, cancel, buttons),
  );
  /** @type {HTMLDialogElement} */
  const dialog = element('dialog', { 'aria-labelledby': id, close: () => dialog.remove() }, form);

  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    const choice =
      choices[
        Math.max(
          0,
          buttons.findIndex((one) => one === event.submitter),
        )
      ];
    const values = Object.fromEntries(
      [...new FormData(form)].map(([name, value]) => [name, String(value).trim()]),
    );
    buttons.forEach((one) => one.toggleAttribute('disabled', true));
    try {
      await choice.act(values);
      dialog.close();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      problem.textContent = sentence([error.message, error.remedy].filter(Boolean).join('; '));
    } finally {
      buttons.forEach((one) => one.toggleAttribute('disabled', false));
    }
  }

  document.body.append(dialog);
  dialog.showModal();
}
