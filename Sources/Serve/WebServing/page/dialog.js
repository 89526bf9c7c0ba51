// Forms and questions before a change.

import { Failure } from './api.js';
import { button, element } from './dom.js';
import { sentence } from './words.js';

/**
 * @typedef {Record<string, string>} Values
 *
 * @typedef {object} Choice
 * @property {string} text
 * @property {string} [style]
 * @property {boolean} [isUnchecked] It can be taken while a required field is empty.
 * @property {(values: Values) => Promise<Preview | void>} act
 *   The dialog closes when it is done, and shows what it throws.
 *
 * @typedef {object} Preview Keeps the dialog open: what a further choice would do.
 * @property {import('./dom.js').Part[]} content
 * @property {Choice} [choice]
 */

/** @param {Failure} failure */
export const failureText = ({ message, remedy }) =>
  sentence(remedy ? `${message}; ${remedy}` : message);

let lastID = 0;

/**
 * @param {string} label
 * @param {HTMLElement} control
 * @param {string} [hint]
 */
export function labelled(label, control, hint = '') {
  const id = (control.id = `field-${++lastID}`);
  if (hint) control.setAttribute('aria-describedby', `${id}-hint`);
  return element(
    'div',
    { class: 'field' },
    element('label', { for: id }, label),
    control,
    hint && element('small', { id: `${id}-hint` }, hint),
  );
}

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, string | boolean | undefined>} [given] Attributes, and a `hint`.
 */
export function field(label, name, given = {}) {
  const { hint, ...attributes } = given;
  const plain = { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' };
  return labelled(label, element('input', { name, ...plain, ...attributes }), String(hint || ''));
}

/**
 * @param {string} label
 * @param {string} name
 * @param {string[]} options
 * @param {(value: string) => void} [changed]
 */
export function choice(label, name, options, changed = () => {}) {
  /** @param {{target: HTMLSelectElement}} event */
  const change = ({ target }) => changed(target.value);
  const items = options.map((option) => element('option', {}, option));
  return labelled(label, element('select', { name, change }, items));
}

/** @param {...import('./dom.js').Content} fields Side by side, where there is room. */
export const pair = (...fields) => element('div', { class: 'pair' }, ...fields);

/** @param {string} text Items with commas or blanks between them. */
export const listOf = (text) => text.split(/[\s,;]+/).filter(Boolean);

/** @param {string} text Names with commas between them. "Home Assistant" is one, if a wrong one. */
export const namesIn = (text) =>
  text.split(/[,;]/).flatMap((part) => {
    const words = listOf(part);
    return words.every((word) => word.includes('.')) ? words : [part.trim()];
  });

/** @param {string} [value] */
export const linkField = (value) =>
  field('Link', 'link', { value, hint: 'For Open: a port such as 8123 or https:8443, or a URL.' });

/**
 * Puts the name that a refusal proposes into its field, where Enter accepts it.
 *
 * @param {HTMLFormElement} form
 * @param {Failure} failure
 * @returns {string | undefined} What to tell the user then.
 */
function proposeName(form, { proposal }) {
  if (!proposal) return undefined;
  const { given, legal } = proposal;
  for (const input of form.querySelectorAll('input')) {
    // The form may have added a zone to what was typed.
    const typed = [input.value.trim(), ...namesIn(input.value)].find(
      (name) => name && `${given}.`.startsWith(`${name}.`),
    );
    const proposed = legal.slice(0, legal.length - given.length + (typed || '').length);
    if (!typed || typed.toLowerCase() === proposed) continue;
    input.value = input.value.replace(typed, () => proposed);
    input.focus();
    return `“${typed}” cannot be a name here. Press Enter to use ${proposed}.`;
  }
  return undefined;
}

/**
 * @param {string} heading
 * @param {import('./dom.js').Content} content
 * @param {Choice[]} choices Enter takes the first.
 */
export function ask(heading, content, choices) {
  const id = `dialog-${++lastID}`;
  const answer = element('div', { role: 'alert' });
  /** @type {Map<HTMLElement | null, Choice>} */
  const offered = new Map();
  /** @param {Choice} one */
  const offer = (one) => {
    const style = `button ${one.style || 'primary'}`;
    const made = element('button', { class: style, formnovalidate: one.isUnchecked }, one.text);
    offered.set(made, one);
    return made;
  };
  const cancel = button(choices.length ? 'Cancel' : 'Close', () => dialog.close());
  let edits = 0;
  /** @param {Event} event A preview is of what was typed before it. */
  const input = ({ target }) => {
    if (!(target instanceof HTMLSelectElement)) edits += 1;
    answer.replaceChildren();
  };
  const form = element(
    'form',
    { submit, input },
    element('h2', { id }, heading),
    content,
    element('div', { class: 'actions' }, cancel, choices.map(offer)),
    answer,
    element('div', { class: 'toast', role: 'status' }),
  );
  /** @type {HTMLDialogElement} */
  const dialog = element('dialog', { 'aria-labelledby': id, close: () => dialog.remove() }, form);

  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    const chosen = offered.get(event.submitter) || choices[0];
    if (!chosen || form.hasAttribute('aria-busy')) return;
    const values = [...new FormData(form)].map(([name, value]) => [name, String(value).trim()]);
    const editsBefore = edits;
    form.setAttribute('aria-busy', 'true');
    try {
      const preview = await chosen.act(Object.fromEntries(values));
      if (!preview) return dialog.close();
      if (edits !== editsBefore) return undefined;
      const next = preview.choice && element('div', { class: 'actions' }, offer(preview.choice));
      answer.replaceChildren(element('div', {}, preview.content, next));
    } catch (error) {
      // If the dialog was closed meanwhile, the page says it.
      if (!(error instanceof Failure) || !dialog.open) throw error;
      const text = proposeName(form, error) || failureText(error);
      answer.replaceChildren(element('p', { class: 'bad' }, text));
      // The view behind the dialog may be outdated.
      if (error.status === 409) window.dispatchEvent(new Event('changed'));
    } finally {
      form.removeAttribute('aria-busy');
    }
    return answer.scrollIntoView({ block: 'nearest' });
  }

  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
