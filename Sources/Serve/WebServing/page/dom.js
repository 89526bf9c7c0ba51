// The parts that views are made of. Text only ever becomes text nodes.

/** @typedef {Node | string | number | false | null | undefined} Part */
/** @typedef {Part | Part[] | Part[][]} Content */

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Record<string, string | boolean | undefined | ((event: any) => unknown)>} attributes
 *   A function listens to the event of its name.
 * @param {...Content} content
 * @returns {HTMLElementTagNameMap[Name]}
 */
export function element(name, attributes = {}, ...content) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') made.addEventListener(key, value);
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
export function toast(text) {
  byId('toast').textContent = text;
  clearTimeout(toastTimer);
  toastTimer = window.setTimeout(() => byId('toast').replaceChildren(), 3000);
}

/** @param {string} name A name as DNS writes it. */
export const undotted = (name) => name.replace(/\.$/, '');

/** @param {string} text A name or address that a click copies. */
export function copyable(text) {
  const click = () =>
    navigator.clipboard.writeText(text).then(
      () => toast(`Copied ${text}`),
      () => toast('The browser does not allow copying.'),
    );
  return element('button', { type: 'button', class: 'copy', title: 'Copy', click }, text);
}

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
 * @param {'good' | 'warn' | 'bad' | 'off'} mood
 */
export const state = (text, mood) => element('span', { class: `state is-${mood}` }, text);

/**
 * @param {string} text
 * @param {() => unknown} click
 * @param {string} [style]
 * @param {string} [label] For screen readers, where several buttons have the same text.
 */
export function button(text, click, style = '', label = '') {
  return element(
    'button',
    { type: 'button', class: `button ${style}`, 'aria-label': label, click },
    text,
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
  element('section', {}, element('h2', {}, heading), ...content);

/**
 * @param {string[]} columns Each a heading, and classes behind a bar: "Host|minor".
 * @param {Content[][]} rows
 */
export function table(columns, rows) {
  const parts = columns.map((column) => column.split('|'));
  const heads = parts.map(([heading, style]) =>
    element(
      'th',
      { scope: 'col', class: style },
      heading || element('span', { class: 'unseen' }, 'Actions'),
    ),
  );
  const lines = rows.map((cells) =>
    element(
      'tr',
      {},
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
 */
export function note(message, remedy, isError) {
  return element(
    'div',
    { class: isError ? 'note is-bad' : 'note' },
    element('p', {}, message),
    remedy && element('p', { class: 'muted' }, sentence(remedy)),
  );
}

/** @param {string} text A phrase of the API's, in lower case. Commands and names stay so. */
export function sentence(text) {
  const isVerbatim = /^(pipam|qm |pct |systemctl|journalctl|\S*[._\d])/.test(text);
  return isVerbatim ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** @param {number} share 0 to 1. */
export function meter(share) {
  const bar = element('span');
  bar.style.width = `${share > 0 ? Math.max(2, Math.min(100, share * 100)) : 0}%`;
  return element('span', { class: 'meter' }, bar);
}

/**
 * @param {number} count
 * @param {string} [one]
 * @param {string} [many]
 */
export function amount(count, one = '', many = one && `${one}s`) {
  if (count > 2 ** 32) return many ? `billions of ${many}` : 'billions';
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`.trim();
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
