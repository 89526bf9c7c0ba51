// Sends a change of names or addresses, shows what it answered, and takes it back.

import { Failure, post } from '../api.js';
import { ask } from '../dialog.js';
import { button, element, scrollBox } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { changeTable, stepTable } from '../parts/steps.js';

/** @typedef {import('../types.js').EditAnswer} EditAnswer */
/** @typedef {import('../types.js').RecordChangeAnswer | EditAnswer} Answer */
/**
 * @typedef {string | ((answer: EditAnswer) => [string, ...import('../dom.js').Part[]])} Heading
 *   A function may also say what stands below it.
 */

/** @param {string} what */
export const outdated = (what) =>
  new Failure(409, { error: `${what} has changed since it was shown, so nothing was done` });

/**
 * The request, on condition that it still does what its dry run has shown.
 *
 * @param {object} request
 * @param {Answer} preview
 */
export const asShown = (request, preview) => ({ ...request, seen: preview.edit?.fingerprint });

/** @typedef {EditAnswer['changes'][number]} Change */

/** @param {Change} change */
const isMuting = ({ values }) => values?.topic === 'muting';

/** @param {Change} change Returns a line with - or + for each value that goes or comes. */
function signedLines({ kind, subject, from, to }) {
  const head = kind === 'record' ? subject : `${subject}:`;
  return [
    ...from.filter((value) => !to.includes(value)).map((value) => `- ${head} ${value}`),
    ...to.filter((value) => !from.includes(value)).map((value) => `+ ${head} ${value}`),
  ];
}

/**
 * All that a change did or would do, and its warnings.
 *
 * @param {Answer} answer
 * @param {import('../dom.js').Part[]} [between] Stands between warnings and changes.
 */
export function consequences(answer, between = []) {
  if ('changes' in answer) {
    // The heading says which problem was muted.
    const changes = answer.changes.filter((one) => !isMuting(one));
    const warnings = [...answer.warnings, ...(answer.edit?.warnings ?? [])];
    const table = changes.length > 0 && changeTable(changes, answer.further_changes);
    return [...warningNotes(warnings), ...between, table];
  }
  // What goes with the records, such as an entry and its reverse name.
  const further = (answer.consequences ?? []).flatMap(signedLines);
  const warnings = answer.edit?.warnings ?? [];
  return [
    ...warningNotes([...answer.findings.map(({ message }) => message), ...warnings]),
    answer.differences.length > 0 && stepTable(answer.differences),
    ...further.map((text) => element('div', { class: 'mono' }, text)),
  ];
}

/** @param {Answer} answer */
export const scrolled = (answer) => scrollBox(consequences(answer));

/**
 * Throws if the change is refused.
 *
 * @param {string} path
 * @param {object} request
 */
export async function send(path, request) {
  /** @type {Answer} */
  const answer = await post(path, request);
  if (!('findings' in answer) || answer.outcome !== 'refused') return answer;
  throw new Failure(400, { error: answer.findings.map(({ message }) => message).join('; ') });
}

/**
 * @param {string} path
 * @param {object} request
 * @param {Heading} done What to say then.
 * @param {string[]} [overruled] What was in the way.
 */
export async function change(path, request, done, overruled = []) {
  const answer = await send(path, request);
  const [heading, ...below] =
    typeof done === 'string' ? [done] : done(/** @type {EditAnswer} */ (answer));
  const details = [...warningNotes(overruled), ...consequences(answer, below)];
  const lead = answer.outcome === 'unchanged' ? 'That was so already: ' : '';
  report(lead + heading, details, undoOf(answer));
}

/**
 * The same; if another holder is in the way, the user is shown what that one would lose.
 *
 * @param {string} path
 * @param {object} request
 * @param {Heading} done
 * @returns {Promise<import('../dialog.js').Preview | void>}
 */
export async function changeOrReplace(path, request, done) {
  try {
    return await change(path, request, done);
  } catch (error) {
    // A CNAME beside other records has status 400. The dry run shows whether replacing helps.
    if (!(error instanceof Failure) || ![400, 409].includes(error.status)) throw error;
    const forced = { ...request, replace: true };
    const preview = await send(path, { ...forced, dry_run: true }).catch(() => {
      throw error;
    });
    const objection = error.message;
    // A network stands for its next address, which is the one that was shown.
    const place =
      path === '/v1/addresses/add' && 'address' in preview && { address: preview.address };
    const shown = asShown({ ...forced, ...place }, preview);
    const act = () => change(path, shown, done, [`Before: ${objection}`]);
    return {
      content: [...warningNotes([objection]), scrolled(preview)],
      choice: { text: 'Replace', style: 'danger', act },
    };
  }
}

/**
 * Shows what a change would do, and makes it when the user agrees.
 *
 * @param {string} path
 * @param {object} request
 * @param {{question: string, verb: string, done: string}} words
 */
export async function askToConfirm(path, request, { question, verb, done }) {
  const preview = await send(path, { ...request, dry_run: true });
  const act = () => change(path, asShown(request, preview), done);
  ask(question, scrolled(preview), [{ text: verb, style: 'danger', act }]);
}

/** @param {number} index The change's place in the log. */
async function askToUndo(index) {
  /** @type {EditAnswer} */
  const preview = await post('/v1/undo', { index, dry_run: true });
  if (preview.outcome === 'unchanged') return report('That was undone already.');
  const request = asShown({ index }, preview);
  const act = async () => report('It is undone.', consequences(await send('/v1/undo', request)));
  return ask(
    'Undo this change?',
    preview.changes.some(isMuting)
      ? element('p', {}, `The problem is ${preview.changes[0].to.length ? '' : 'un'}muted again.`)
      : [element('p', {}, 'Undoing it does this:'), scrolled(preview)],
    [{ text: 'Undo', act }],
  );
}

/**
 * @param {number} index
 * @param {string} [label]
 */
export const undoButton = (index, label) => button('Undo', () => askToUndo(index), 'small', label);

/**
 * The button that undoes an edit, if it changed anything.
 * @param {{edit?: import('../types.js').EditReport}} answer
 */
export const undoOf = ({ edit }) => edit?.undo !== undefined && undoButton(edit.undo);
