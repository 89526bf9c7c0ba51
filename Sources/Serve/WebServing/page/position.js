// Keeps where the user was in each entry of the browser's history. The browser cannot, since a
// view comes only after it has tried. Rows are found by their keys, as a list may have changed.

/**
 * @typedef {object} Position
 * @property {number} entry
 * @property {number} y How far the page was scrolled.
 * @property {string[]} unfolded The rows whose details were open.
 * @property {{path: string, top: number, control: number}} [row] One that was in sight, and which
 *   of its controls had the focus.
 */

const KEPT_ENTRIES = 50;
const ROWS = 'main tr[data-key], main .cell';

/** The number of the entry whose view is on the page. */
let shown = 0;

/** @returns {Position[]} */
const stored = () => JSON.parse(sessionStorage.getItem('positions') || '[]');

/** @param {Element} row */
const pathOf = (row) => `${row.closest('section')?.dataset.key} ${row.getAttribute('data-key')}`;

/** @param {Element} row */
const controlsOf = (row) => [row, ...row.querySelectorAll('a, button, input, summary')];

/** @param {Element} row */
const topOf = (row) => row.getBoundingClientRect().top;

const showAllRows = () => document.querySelector('main')?.classList.remove('is-opening');

function save() {
  if (!shown) return;
  const rows = [...document.querySelectorAll(ROWS)];
  const focused = document.activeElement || document.body;
  const seen = [focused.closest(ROWS), ...rows].find(
    (row) => row && row.getBoundingClientRect().bottom > 0 && topOf(row) < innerHeight,
  );
  const control = seen && controlsOf(seen).indexOf(focused);
  const position = {
    ...{ entry: shown, y: scrollY, row: seen && { path: pathOf(seen), top: topOf(seen), control } },
    unfolded: rows.filter((row) => row.querySelector('details[open]')).map(pathOf),
  };
  const others = stored().filter(({ entry }) => entry !== shown);
  sessionStorage.setItem('positions', JSON.stringify([...others, position].slice(-KEPT_ENTRIES)));
}

/** @param {Position} position */
function restore({ y, unfolded, row }) {
  if (y) showAllRows();
  const rows = new Map([...document.querySelectorAll(ROWS)].map((one) => [pathOf(one), one]));
  for (const path of unfolded) rows.get(path)?.querySelector('details')?.setAttribute('open', '');
  const found = row && rows.get(row.path);
  if (y || scrollY) scrollTo(0, y && row && found ? scrollY + topOf(found) - row.top : y);
  const control = row && found && controlsOf(found)[row.control];
  if (control instanceof HTMLElement) control.focus({ preventScroll: true });
}

/** @param {() => void} replaceView Puts the view of the present entry on the page. */
export function keepingPosition(replaceView) {
  if (!history.state) history.replaceState(performance.timeOrigin + performance.now(), '');
  if (history.state === shown) return replaceView();
  save();
  replaceView();
  // The first frame has only the rows that fill a screen.
  if (!shown) requestAnimationFrame(() => setTimeout(showAllRows));
  shown = history.state;
  const position = stored().find(({ entry }) => entry === shown);
  return position && restore(position);
}

history.scrollRestoration = 'manual';
window.addEventListener('pagehide', save);
