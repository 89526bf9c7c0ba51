// The operator's own records.

import { Failure, get, post } from '../api.js';
import { ask, field } from '../dialog.js';
import {
  aside,
  badge,
  button,
  copyable,
  element,
  line,
  nothing,
  table,
  title,
  toast,
  undotted,
} from '../dom.js';
import { stepTable } from './plans.js';
import { moreLink } from './search.js';

/** @typedef {import('../types.js').OwnRecord} OwnRecord */
/** @typedef {import('../types.js').Place} Place */
/** @typedef {import('../types.js').RecordChange} RecordChange */

const TYPES = ['A', 'AAAA', 'CNAME', 'MX', 'TXT', 'SRV', 'PTR', 'CAA'];

/** @param {Place} place */
export async function recordView(place) {
  const limit = Number(place.query.get('limit')) || 100;
  /** @type {import('../types.js').Found} */
  const found = await get('/v1/search', { records: true, limit });
  return [
    title(
      'Records',
      'Your own, beside those that guests get.',
      place.session.may_change && button('Add a record', () => askForRecord(place), 'primary'),
    ),
    element(
      'section',
      {},
      found.records.length
        ? recordTable(found.records, place)
        : nothing('You have added no records.'),
    ),
    found.is_cut && moreLink('records', place, limit),
  ];
}

/**
 * @param {OwnRecord[]} records
 * @param {Place} place
 */
export function recordTable(records, place) {
  return table(
    ['Name', 'Type|minor', 'Data', '|end'],
    records.map((record) => [
      copyable(undotted(record.name)),
      badge(record.type),
      record.data.slice(0, 8).map((data) => line(copyable(data))),
      record.is_provisioned
        ? aside('Foreman’s')
        : place.session.may_change &&
          button(
            'Remove',
            () => askToRemove(record, place),
            'small',
            `Remove ${undotted(record.name)} ${record.type}`,
          ),
    ]),
  );
}

/**
 * Throws if the change is refused.
 *
 * @param {string} verb
 * @param {object} request
 */
async function change(verb, request) {
  /** @type {RecordChange} */
  const answer = await post(`/v1/records/${verb}`, request);
  if (answer.outcome === 'refused')
    throw new Failure(409, { error: answer.findings.map(({ message }) => message).join('; ') });
  return answer;
}

/** @param {{name: string, type: string, data: string[], comment?: string}} record */
export const addRecord = (record) => change('add', record);

/** @param {Place} place */
function askForRecord(place) {
  /** @param {Record<string, string>} values */
  const act = async ({ name, type, data, comment }) => {
    await addRecord({
      name,
      type,
      data: type === 'TXT' ? [data] : data.split(/\s+/),
      comment: comment || undefined,
    });
    toast(`${name} is added.`);
    place.refresh();
  };
  ask(
    'Add a record',
    [
      field('Name', 'name', { required: true, placeholder: 'printer.example.org' }),
      element(
        'label',
        {},
        'Type',
        element(
          'select',
          { name: 'type' },
          TYPES.map((type) => element('option', {}, type)),
        ),
      ),
      field('Data', 'data', { required: true, placeholder: '192.0.2.20' }),
      field('Why, for the history', 'comment', { maxlength: '200' }),
    ],
    [{ text: 'Add', act }],
  );
}

/**
 * Shows what would go, and removes no other version than that.
 *
 * @param {OwnRecord} record
 * @param {Place} place
 */
async function askToRemove({ name, type, version }, place) {
  try {
    const { differences } = await change('remove', { name, type, version, dry_run: true });
    const act = async () => {
      await change('remove', { name, type, version });
      toast(`${undotted(name)} is removed.`);
      place.refresh();
    };
    ask(
      `Remove ${undotted(name)}?`,
      [stepTable(differences)],
      [{ text: 'Remove', style: 'danger', act }],
    );
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    toast(error.message);
  }
}
