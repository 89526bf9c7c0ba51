// Keys and clicks that mean the same in every view.

/**
 * Moves the focus to the next row that can have it, through all tables. Above them is the box.
 *
 * @param {KeyboardEvent} event
 * @param {HTMLElement} box
 */
function moveInRows(event, box) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const target = /** @type {HTMLElement} */ (event.target);
  const row = target.closest('main tbody tr');
  if (!step || event.altKey || !(row || (target === box && step > 0))) return;
  const controls = 'a, button, input, summary';
  const rows = [...document.querySelectorAll('main tbody tr')].filter((one) =>
    one.querySelector(controls),
  );
  const place = rows.findIndex((one) => one === row) + step;
  const next = place < 0 ? box : rows[place] && rows[place].querySelector(controls);
  if (next instanceof HTMLElement) next.focus();
  event.preventDefault();
}

/** @param {HTMLInputElement} box The search box. */
export function listenToKeys(box) {
  document.addEventListener('keydown', (event) => {
    if (!(event.target instanceof HTMLElement) || event.target.closest('dialog')) return;
    moveInRows(event, box);
    // A prefix has a slash too, but nothing begins with one.
    if (event.key !== '/' || (event.target === box && box.selectionStart !== 0)) return;
    event.preventDefault();
    box.select();
  });
  // The second half of a double click would hit whatever the first one has put there.
  const ignoreRepeated = (/** @type {MouseEvent} */ event) => {
    const control = event.target instanceof Element && event.target.closest('a, button');
    if (event.detail < 2 || !control || control.closest('th')) return;
    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener('click', ignoreRepeated, { capture: true });
}
