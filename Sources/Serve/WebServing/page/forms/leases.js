// Removes records that keys have written, by name or by age.

import { get } from '../api.js';
import { ask, choice, field } from '../dialog.js';
import { amount, undotted } from '../words.js';
import { askToConfirm, asShown, change, scrolled, send } from './change.js';

const PATH = '/v1/records/remove';

/**
 * A record of a lease takes the whole lease along.
 *
 * @param {{key?: string, name: string, type: string}} set
 * @param {string} data
 */
export const askToRemoveKeyRecord = ({ key, name, type }, data) =>
  askToConfirm(
    PATH,
    { key_records: [`${key} ${name} ${type} ${data}`] },
    {
      question: `Remove ${undotted(name)} of key ${key}?`,
      verb: 'Remove',
      done: `${undotted(name)} ${type} is removed.`,
    },
  );

/** @returns {Promise<string[]>} The names of the keys that have records. */
export async function keysWithRecords() {
  /** @type {{keys: {name: string, sets: number}[]}} */
  const { keys } = await get('/v1/keys');
  return keys.filter(({ sets }) => sets > 0).map(({ name }) => name);
}

/** @type {import('../dialog.js').Choice['act']} */
async function showOldNames({ key, days }) {
  const request = { key, older_than: Number(days) * 86400 };
  const preview = await send(PATH, { ...request, dry_run: true });
  const { removed: count } = /** @type {import('../types.js').RecordChangeAnswer} */ (preview);
  if (preview.outcome === 'unchanged') return { content: [`Key ${key} has no name that old.`] };
  const done = `The old names of key ${key} are removed.`;
  const act = () => change(PATH, asShown(request, preview), done);
  return {
    content: [scrolled(preview)],
    choice: { text: `Remove ${amount(count, 'record set')}`, style: 'danger', act },
  };
}

/** @param {string[]} keys */
export function askToRemoveOldNames(keys) {
  const days = field('Days since the last write', 'days', {
    ...{ type: 'number', min: '0', max: '36500', value: '30', required: true },
    hint: 'A name in use gets old too, unless its client writes it at each renewal.',
  });
  const fields = [choice('Key', 'key', keys), days];
  ask('Remove old names', fields, [{ text: 'Show', act: showOldNames }]);
}
