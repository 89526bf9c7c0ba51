// The operator's own records.

import { get } from '../api.js';
import { button, element, moreLink, nothing, title } from '../dom.js';
import { askToAddRecord } from '../forms/record.js';
import { recordTable } from '../parts/records.js';
import { limitOf } from '../place.js';

const ROWS = 200;

/** @param {import('../place.js').Place} place */
export async function recordView(place) {
  const mayChange = place.session.may_change;
  const limit = limitOf(place, ROWS);
  /** @type {import('../types.js').SearchAnswer} */
  const { records, is_cut: isCut } = await get('/v1/search', { records: true, limit });
  const isReverse = (/** @type {{type: string}} */ { type }) => Number(type === 'PTR');
  records.sort((one, other) => isReverse(one) - isReverse(other));
  return [
    title(
      'Records',
      'Your own records, in addition to those of guests.',
      mayChange && button('Add a record', askToAddRecord, 'primary'),
    ),
    element(
      'section',
      {},
      records.length ? recordTable(records, mayChange) : nothing('You have added no records.'),
    ),
    isCut && moreLink(limit),
  ];
}
