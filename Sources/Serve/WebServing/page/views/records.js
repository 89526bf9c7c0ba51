// The records of the operator, Foreman and keys.

import { get } from '../api.js';
import { button, buttons, element, title } from '../dom.js';
import { askToRemoveOldNames, keysWithRecords } from '../forms/leases.js';
import { askToAddRecord } from '../forms/record.js';
import { selectionButtons, tickBox } from '../forms/selection.js';
import { askToAddZone } from '../forms/zone.js';
import { sortKeyOf } from '../ip.js';
import { FETCHED_AT_ONCE, listing, needsAll } from '../parts/listing.js';
import { recordsOf, recordTable, sourceOf } from '../parts/records.js';
import { limitOf } from '../place.js';
import { naturally, undotted } from '../words.js';

/** @typedef {import('../parts/records.js').Row} Row */
/** @typedef {import('../types.js').SearchAnswer} SearchAnswer */

const ROWS = 200;

/** @type {Record<string, (row: Row) => string>} */
const ORDERS = {
  name: ({ set }) => set.name,
  type: ({ set }) => set.type,
  data: ({ data }) => sortKeyOf(data) || data,
};

/**
 * @param {string[]} zones
 * @returns {Record<string, import('../parts/listing.js').Filter<Row>>}
 */
function filtersOf(zones) {
  const known = new Set(zones);
  /** @param {Row} row */
  const innermostZone = ({ set }) =>
    undotted(set.name)
      .split('.')
      .map((_, place, labels) => labels.slice(place).join('.'))
      .filter((name) => known.has(name))
      .slice(0, 1);
  const options = zones.sort(naturally).map((zone) => [zone]);
  return {
    zone: { label: 'Zone', all: 'All zones', of: innermostZone, options },
    type: { label: 'Type', all: 'All types', of: ({ set }) => [set.type] },
    source: { label: 'Source', all: 'All sources', of: ({ set }) => [sourceOf(set)] },
  };
}

/**
 * Reverse names come after the others, and the marks of another pipam come last.
 *
 * @param {import('../types.js').FoundRecord} set
 */
const rankOf = ({ name, type }) => (name.startsWith('_pipam.') ? 2 : Number(type === 'PTR'));

/** @param {import('../place.js').Place} place */
export async function recordView(place) {
  const mayChange = place.session.may_change;
  const limit = limitOf(place, ROWS);
  const extent = { all: needsAll(place.query) || null, limit: Math.max(limit, FETCHED_AT_ONCE) };
  /** @type {[SearchAnswer, import('../types.js').ZoneListAnswer, string[]]} */
  const [{ records, is_cut: isPart }, { zones }, keys] = await Promise.all([
    get('/v1/search', { records: true, ...extent }),
    get('/v1/zones'),
    mayChange ? keysWithRecords() : [],
  ]);
  records.sort((one, other) => rankOf(one) - rankOf(other));
  /** @type {import('../parts/listing.js').Listing<Row>} */
  const list = {
    ...{ items: recordsOf(records), isPart, limit, orders: ORDERS },
    ...{ noun: 'record', empty: 'You have added no records.' },
    filters: filtersOf(zones.map(({ name }) => undotted(name))),
    table: (rows) => recordTable(rows, mayChange, mayChange ? tickBox : undefined),
    actions: (rows) => mayChange && rows.length > 0 && selectionButtons(),
  };
  const adding = mayChange && [
    button('Add a record', askToAddRecord, 'primary'),
    button('Add a zone', askToAddZone),
    keys.length > 0 && button('Remove old names', () => askToRemoveOldNames(keys)),
  ];
  return [
    title('Records', 'Your own records, in addition to those of guests.', buttons(adding)),
    element('section', { class: 'close' }, listing(list, place.query)),
  ];
}
