// How a guest's records stand at the providers.

import { get } from '../api.js';
import { aside, line, link, note, state } from '../dom.js';
import { referenceOf, sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').GuestItem} Item */
/** @typedef {import('../types.js').Conflict} Conflict */

const LEADER_TIMEOUT_MILLISECONDS = 2000;
/** @type {Record<string, string>} */
const STATES = {
  ...{ in_step: 'up to date', behind: 'pending', awaiting_approval: 'waits for approval' },
  ...{ held: 'held by the brake', homeless: 'has no zone for it' },
};

/** @type {(conflict: Conflict, item: Item) => boolean} */
const isAbout = ({ name, type }, { records }) =>
  records.some((record) => record.name === name && record.type === type);

/**
 * Only the leader knows of conflicts. Without its answer, the guest is shown all the same.
 *
 * @param {import('../types.js').GuestAnswer} guest
 * @param {Item[]} items
 */
export async function conflictsOf(guest, items) {
  if (!guest.has_ipam_servers && !items.some(({ providers }) => providers.length)) return [];
  /** @type {import('../types.js').ConflictListAnswer | undefined} */
  const answer = await Promise.race([
    get('/v1/conflicts').catch(() => undefined),
    new Promise((resolve) => setTimeout(resolve, LEADER_TIMEOUT_MILLISECONDS)),
  ]);
  const all = answer?.conflicts ?? [];
  return all.filter(
    (one) =>
      one.guest === referenceOf(guest) || (one.zone && items.some((item) => isAbout(one, item))),
  );
}

/** @param {Conflict} conflict */
export const conflictNote = ({ provider, guest, name, type, reason, standing }) =>
  note(
    `Conflict at ${provider}: ${guest ? `${type} ${name}` : `${undotted(name)} ${type}`} ` +
      'is not written there.',
    reason,
    true,
    standing.length > 0 && aside(`${provider} has ${standing.join(', ')}`),
    link('#/plans', 'Review the plan', 'away'),
  );

/**
 * @param {Item} item
 * @param {Conflict[]} conflicts
 */
export const providerLines = (item, conflicts) =>
  item.providers.map(({ provider, state: known, reason }) => {
    const isNoted = conflicts.some((one) => one.provider === provider && isAbout(one, item));
    const word = isNoted ? 'conflict' : known;
    const trouble = ['conflict', 'failing'].includes(word) ? 'bad' : 'warn';
    return line(
      state(`${provider}:`, word === 'in_step' ? 'on' : trouble),
      ` ${STATES[word] || word}`,
      reason && !isNoted && aside(sentence(reason)),
    );
  });
