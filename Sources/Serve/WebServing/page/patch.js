// Makes what is on the page equal to a view that was made anew, and keeps the nodes that stay: so
// focus, selection, open lists and the place in the page outlast a change.

/** The events that views listen to. */
const EVENTS = /** @type {const} */ (['click', 'change', 'input', 'keydown', 'submit']);

/**
 * Only nodes of one identity take each other's place. A button or link is never made into another
 * one, so that the one under a finger does what it said.
 *
 * @param {Node} node
 */
function identity(node) {
  if (!(node instanceof HTMLElement)) return node.nodeName;
  const isControl = node.matches('a, button');
  const label = isControl && (node.getAttribute('aria-label') || node.textContent);
  const key = node.dataset.key || label;
  return `${node.nodeName} ${key || ''}`;
}

/**
 * @param {HTMLElement} shown
 * @param {HTMLElement} made
 */
function copyAttributes(shown, made) {
  for (const name of new Set([...shown.getAttributeNames(), ...made.getAttributeNames()])) {
    const value = made.getAttribute(name);
    // The user opens and folds, and moves in the map.
    if (name === 'open' || name === 'tabindex' || value === shown.getAttribute(name)) continue;
    if (value === null) shown.removeAttribute(name);
    else if (name === 'style') shown.style.cssText = value;
    else shown.setAttribute(name, value);
  }
  for (const event of EVENTS) Object.assign(shown, { [`on${event}`]: made[`on${event}`] });
}

/**
 * What a row says, without the times that change by themselves.
 *
 * @param {Node} node
 * @returns {string}
 */
const statementOf = (node) =>
  node.nodeName === 'TIME' ? '' : node.nodeValue ?? [...node.childNodes].map(statementOf).join('');

/**
 * Takes away a button that is focused or half pressed, if its row comes to say something else.
 *
 * @param {HTMLElement} shown
 * @param {HTMLElement} made
 */
function dropAimedButton(shown, made) {
  if (shown.nodeName !== 'TR' && shown.nodeName !== 'LI') return;
  const aimed = shown.querySelector('button.button:focus, button.button:active');
  if (aimed && statementOf(shown) !== statementOf(made)) aimed.remove();
}

/**
 * @param {Node} shown
 * @param {Node} made Is used up. So listeners find nodes by their event, and keep none.
 */
export function patch(shown, made) {
  if (!(shown instanceof HTMLElement && made instanceof HTMLElement)) {
    if (shown.nodeValue !== made.nodeValue) shown.nodeValue = made.nodeValue;
    return;
  }
  const chosen = made instanceof HTMLSelectElement ? made.value : '';
  dropAimedButton(shown, made);
  copyAttributes(shown, made);
  /** @type {Map<string, ChildNode[]>} */
  const spare = new Map();
  for (const child of [...shown.childNodes].reverse()) {
    const alike = spare.get(identity(child)) || [];
    spare.set(identity(child), alike);
    alike.push(child);
  }
  const children = [...made.childNodes].map((child) => {
    const kept = (spare.get(identity(child)) || []).pop();
    if (kept) patch(kept, child);
    return kept || child;
  });
  for (const child of [...spare.values()].flat()) child.remove();
  let next = shown.firstChild;
  for (const child of children) {
    if (child === next) next = child.nextSibling;
    else shown.insertBefore(child, next);
  }
  if (shown instanceof HTMLSelectElement && shown.value !== chosen) shown.value = chosen;
}
