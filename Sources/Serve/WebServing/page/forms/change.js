// Sends a change of names or addresses, and shows what it answered.

import { Failure, post } from '../api.js';
import { Objection } from '../dialog.js';
import { report, warningNotes } from '../outcome.js';
import { stepTable } from '../parts/steps.js';

/** @typedef {import('../types.js').RecordChangeAnswer} Answer */

/**
 * All that a change did or would do, and its warnings.
 *
 * @param {Answer} answer
 */
export const consequences = ({ differences, findings }) => [
  ...warningNotes(findings.map(({ message }) => message)),
  differences.length > 0 && stepTable(differences),
];

/**
 * Throws if the change is refused.
 *
 * @param {string} path
 * @param {object} request
 */
export async function send(path, request) {
  /** @type {Answer} */
  const answer = await post(path, request);
  if (answer.outcome !== 'refused') return answer;
  throw new Failure(400, { error: answer.findings.map(({ message }) => message).join('; ') });
}

/**
 * @param {string} path
 * @param {object} request
 * @param {string} done What to say then.
 */
export async function change(path, request, done) {
  const answer = await send(path, request);
  report(answer.outcome === 'unchanged' ? 'That was so already.' : done, consequences(answer));
}

/**
 * The same; if another holder is in the way, the user is shown what that one would lose.
 *
 * @param {string} path
 * @param {object} request
 * @param {string} done
 */
export async function changeOrReplace(path, request, done) {
  try {
    await change(path, request, done);
  } catch (error) {
    if (!(error instanceof Failure) || error.status !== 409) throw error;
    const forced = { ...request, replace: true };
    const preview = await send(path, { ...forced, dry_run: true }).catch(() => {
      throw error;
    });
    const act = () => change(path, forced, done);
    const choice = { text: 'Replace', style: 'danger', act };
    throw new Objection(error.message, consequences(preview), choice);
  }
}
