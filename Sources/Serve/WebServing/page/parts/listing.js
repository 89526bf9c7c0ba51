// A list that is sorted and filtered as the URL says.

import { element, filter, link, moreLink, muted, nothing } from '../dom.js';
import { linkHere } from '../place.js';
import { amount, naturally } from '../words.js';

/**
 * @template Item
 * @typedef {object} Filter
 * @property {string} label
 * @property {string} all The text of the choice that admits everything.
 * @property {(item: Item) => string[]} of The values that admit an item.
 * @property {(value: string) => string} [text]
 * @property {string[][]} [options] Values and texts; by default those that the items have.
 */

/**
 * @template Item
 * @typedef {object} Listing
 * @property {Item[]} items
 * @property {boolean} isPart They are only the first ones, since `needsAll` did not ask for more.
 * @property {number} [count] How many there are in all, if that is known of a part.
 * @property {number} limit How many are shown.
 * @property {string} noun
 * @property {string} empty What to say if there are none.
 * @property {Record<string, Filter<Item>>} filters By their names in the URL.
 * @property {Record<string, (item: Item) => string>} orders The same, for each column in turn.
 * @property {string} [order] The one to use if the URL names none.
 * @property {(items: Item[]) => HTMLTableElement} table
 * @property {Node} [lead] Stands before the filters.
 * @property {(chosen: Item[]) => import('../dom.js').Content} [actions]
 */

/** Of more items, all are fetched only to filter, sort or export them. */
export const FETCHED_AT_ONCE = 5000;
/** A filter's value that admits everything, and so has the whole list fetched for its choices. */
const ANY = '*';

/** @param {URLSearchParams} query */
export const needsAll = (query) =>
  [...query.keys()].some((name) => !['limit', 'routing_domain'].includes(name));

/**
 * Items without a key come last in both directions.
 *
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => string} keyOf
 * @param {number} sign
 */
const sorted = (items, keyOf, sign) =>
  items
    .map((item) => ({ item, key: keyOf(item) }))
    .sort((a, b) => Number(!a.key) - Number(!b.key) || sign * naturally(a.key, b.key))
    .map(({ item }) => item);

/**
 * Makes links of the table's headings.
 *
 * @param {HTMLTableElement} table
 * @param {string[]} names
 * @param {string | undefined} order
 * @param {number} sign
 */
function sortable(table, names, order, sign) {
  const heads = table.querySelectorAll('th');
  names.forEach((name, place) => {
    const head = heads[place];
    const sort = name === order && sign > 0 ? `-${name}` : name;
    head.replaceChildren(link(linkHere({ sort }), head.textContent, ''));
    if (name === order) head.setAttribute('aria-sort', sign > 0 ? 'ascending' : 'descending');
  });
  table.classList.add('sorts');
  return table;
}

/**
 * @template Item
 * @param {Listing<Item>} list
 * @param {URLSearchParams} query
 */
const filterBoxes = ({ items, isPart, filters }, query) =>
  Object.entries(filters).map(([name, { label, all, of, text = String, options }]) => {
    const found = () => [
      ...[...new Set(items.flatMap(of))].sort(naturally).map((value) => [value, text(value)]),
      ...(isPart ? [[ANY, 'Load all choices…']] : []),
    ];
    const choices = options || found();
    const canNarrow = choices.length > (options ? 1 : 0) || query.has(name);
    return canNarrow && filter(label, name, [['', all], ...choices], query);
  });

/**
 * @template Item
 * @param {Listing<Item>} list
 * @param {URLSearchParams} given
 */
export function listing(list, given) {
  const { items, isPart, count, limit, noun, filters, orders } = list;
  const query = new URLSearchParams([...given].filter(([, value]) => value && value !== ANY));
  const set = [...query].filter(([name]) => Object.keys(filters).includes(name));
  const found = items.filter((item) =>
    set.every(([name, value]) => filters[name].of(item).includes(value)),
  );
  const [sort, names] = [query.get('sort') || '', Object.keys(orders)];
  const order = names.find((name) => name === sort.replace(/^-/, '')) || list.order;
  const sign = sort.startsWith('-') ? -1 : 1;
  const chosen = order ? sorted(found, orders[order], sign) : found;
  const cleared = linkHere(Object.fromEntries(set.map(([name]) => [name, ''])));
  const share = set.length ? `${amount(chosen.length)} of ` : isPart && !count && 'More than ';
  return [
    element(
      'div',
      { class: 'tools' },
      list.lead,
      filterBoxes(list, query),
      set.length > 0 && link(cleared, 'Clear', 'away'),
      muted(share, amount(count || items.length, noun)),
      list.actions?.(chosen),
    ),
    chosen.length
      ? sortable(list.table(chosen.slice(0, limit)), names, order, sign)
      : nothing(items.length ? `No ${noun} matches these filters.` : list.empty),
    (isPart || chosen.length > limit) && moreLink(limit),
  ];
}
