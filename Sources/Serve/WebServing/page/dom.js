// The parts that views are made of. Text only ever becomes text nodes.

import { linkHere, MOST_ROWS } from './place.js';
import { amount, sentence } from './words.js';

/** @typedef {Node | string | number | false | null | undefined} Part */
/** @typedef {Part | Part[] | Part[][]} Content */

const MAC_LENGTH = '00:00:00:00:00:00'.length;

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Record<string, string | boolean | undefined | ((event: any) => unknown)>} attributes
 *   A function listens to the event of its name. `data-key` says which node of an earlier view
 *   this one stands for.
 * @param {...Content} content
 * @returns {HTMLElementTagNameMap[Name]}
 */
export function element(name, attributes = {}, ...content) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') Object.assign(made, { [`on${key}`]: value });
    else if (value) made.setAttribute(key, value === true ? '' : value);
  }
  for (const part of content.flat(2)) {
    if (part || part === 0) made.append(part instanceof Node ? part : String(part));
  }
  return made;
}

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

let toastTimer = 0;

/** @param {string} text Shown for a moment, and read out. */
function toast(text) {
  // A dialog covers the page's own, so each has another.
  const places = [...document.querySelectorAll('.toast')];
  const clear = () => places.forEach((place) => place.replaceChildren());
  clear();
  places[places.length - 1].textContent = text;
  clearTimeout(toastTimer);
  toastTimer = window.setTimeout(clear, 3000);
}

/**
 * @param {string} text Goes to the clipboard.
 * @param {string} [what] What to call it.
 */
export const copy = (text, what = text) =>
  navigator.clipboard.writeText(text).then(
    () => toast(`Copied ${what}`),
    () => toast('The browser does not allow copying.'),
  );

/** @param {string} text A narrow column may break it anywhere, but not inside a MAC address. */
export function withWholeMACs(text) {
  const parts = text
    .split(/((?:[\da-f]{2}:){5,}[\da-f]{2})/i)
    .map((part, place) =>
      place % 2 && part.length === MAC_LENGTH ? element('span', { class: 'mac' }, part) : part,
    );
  return parts.length > 1 ? element('span', {}, parts) : text;
}

/** @param {string} text A name or address that a click copies. */
export function copyable(text) {
  const click = () => copy(text);
  const attributes = { type: 'button', class: 'copy', title: 'Copy', click };
  return element('button', attributes, withWholeMACs(text));
}

/**
 * @param {string} text Its beginning, if it is long, and all of it after a click.
 * @param {(text: string) => Part} [show]
 */
export function folded(text, show = copyable) {
  if (text.length <= 80) return show(text);
  const summary = element('summary', {}, `${text.slice(0, 48)}…`);
  return element('details', { class: 'fold' }, summary, show(text));
}

/**
 * @param {string} href
 * @param {Content} text
 */
export const link = (href, text, style = 'strong') => element('a', { class: style, href }, text);

/** @param {...Content} content */
export const muted = (...content) => element('span', { class: 'muted' }, ...content);

/** @param {...Content} content */
export const buttons = (...content) => element('div', { class: 'buttons' }, ...content);

/** @param {...Content} content */
export const line = (...content) => element('div', {}, ...content);

/** @param {...Content} content */
export const aside = (...content) => element('div', { class: 'muted' }, ...content);

/** @param {string} text */
export const nothing = (text) => element('p', { class: 'empty' }, text);

/**
 * @param {string} text
 * @param {string} [kind]
 */
export const badge = (text, kind) =>
  element('span', { class: kind ? `badge is-${kind}` : 'badge' }, text);

/**
 * @param {string} text
 * @param {'good' | 'on' | 'warn' | 'bad' | 'off'} mood
 */
export const state = (text, mood) => element('span', { class: `state is-${mood}` }, text);

/** @type {WeakSet<EventTarget>} */
const busyButtons = new WeakSet();

/**
 * @param {string} text
 * @param {() => unknown} act Until it is done, the button does nothing more.
 * @param {string} [style]
 * @param {string} [label] For screen readers, where several buttons have the same text.
 */
export function button(text, act, style = '', label = '') {
  /** @param {{currentTarget: EventTarget}} event */
  const click = async ({ currentTarget }) => {
    if (busyButtons.has(currentTarget)) return;
    busyButtons.add(currentTarget);
    try {
      await act();
    } finally {
      busyButtons.delete(currentTarget);
    }
  };
  return element(
    'button',
    { type: 'button', class: `button ${style}`, 'aria-label': label, click },
    text,
  );
}

/**
 * A list whose choice stands in the URL.
 *
 * @param {string} label
 * @param {string} name
 * @param {string[][]} options Each a value and its text; the first is chosen if the URL has none.
 * @param {URLSearchParams} query
 */
export function filter(label, name, options, query) {
  const chosen = query.get(name) || '';
  const all = options.some(([value]) => value === chosen) ? options : [...options, [chosen]];
  /** @param {{target: HTMLSelectElement}} event */
  const change = ({ target }) => (location.hash = linkHere({ [name]: target.value }));
  return element(
    'select',
    { 'aria-label': label, 'data-key': name, class: chosen ? 'is-set' : '', change },
    all.map(([value, text = value]) =>
      Object.assign(element('option', { selected: value === chosen }, text), { value }),
    ),
  );
}

/** @param {number} count How many rows are left out; nothing is shown unless there are some. */
export const andMore = (count) =>
  count > 0 && element('p', { class: 'more' }, `And ${amount(count)} more.`);

/** @param {Content} content It scrolls if it is long, also by keys. */
export const scrollBox = (content) => element('div', { class: 'details', tabindex: '0' }, content);

/** @param {number} limit How many rows are shown. */
export function moreLink(limit) {
  return element(
    'p',
    { class: 'more' },
    limit < MOST_ROWS
      ? link(linkHere({ limit: limit * 4 }), 'Show more', '')
      : 'There are more. Filter or search to find them.',
  );
}

/**
 * @param {string} heading
 * @param {Content} [summary]
 * @param {Content} [action]
 */
export function title(heading, summary, action) {
  return element(
    'div',
    { class: 'title' },
    line(element('h1', {}, heading), summary && element('p', {}, summary)),
    action,
  );
}

/**
 * @param {string} heading
 * @param {...Content} content
 */
export const section = (heading, ...content) =>
  element('section', { 'data-key': heading }, element('h2', {}, heading), ...content);

/**
 * @param {string[]} columns Each a heading, and classes behind a bar: "Host|minor".
 * @param {Content[][]} rows
 * @param {(string | number)[]} [keys] What each row is about.
 */
export function table(columns, rows, keys = []) {
  const parts = columns.map((column) => column.split('|'));
  const heads = parts.map(([heading, style]) =>
    element(
      'th',
      { scope: 'col', class: style },
      heading || element('span', { class: 'unseen' }, 'Actions'),
    ),
  );
  const lines = rows.map((cells, place) =>
    element(
      'tr',
      { 'data-key': String(keys[place] || '') },
      cells.map((cell, index) => element('td', { class: parts[index][1] }, cell)),
    ),
  );
  return element(
    'table',
    {},
    element('thead', {}, element('tr', {}, heads)),
    element('tbody', {}, lines),
  );
}

/** @param {[string, Part | Part[]][]} pairs Those without a value are left out. */
export function facts(pairs) {
  return element(
    'dl',
    { class: 'facts' },
    pairs
      .filter(([, value]) => value)
      .map(([name, value]) => line(element('dt', {}, name), element('dd', {}, value))),
  );
}

/**
 * @param {Content} message
 * @param {string} remedy
 * @param {boolean} isError
 * @param {...Content} more
 */
export function note(message, remedy, isError, ...more) {
  return element(
    'div',
    { class: isError ? 'note is-bad' : 'note' },
    element('p', {}, message),
    remedy && element('p', { class: 'muted' }, sentence(remedy)),
    ...more,
  );
}

/** @param {number} share 0 to 1. */
export function meter(share) {
  const bar = element('span');
  bar.style.width = `${share > 0 ? Math.max(2, Math.min(100, share * 100)) : 0}%`;
  return element('span', { class: 'meter' }, bar);
}

/** @param {number | undefined} seconds Since 1970. */
export function ago(seconds) {
  if (!seconds) return null;
  const minutes = Math.floor((Date.now() / 1000 - seconds) / 60);
  let text = minutes < 1 ? 'just now' : `${minutes} min ago`;
  if (minutes >= 120) text = `${Math.floor(minutes / 60)} h ago`;
  if (minutes >= 2880) text = `${Math.floor(minutes / 1440)} days ago`;
  const date = new Date(seconds * 1000);
  return element('time', { datetime: date.toISOString(), title: date.toLocaleString() }, text);
}
