// What changed, by whom and when.

import { get } from '../api.js';
import { element, filter, link, moreLink, note, nothing, title } from '../dom.js';
import { authorOf, historyTable } from '../parts/history.js';
import { limitOf, linkHere } from '../place.js';
import { getSites } from '../sites.js';

const ITEMS = 500;
const PERIODS = [
  ['', 'Any time'],
  ['1', 'Last hour'],
  ['24', 'Last 24 hours'],
  ['168', 'Last 7 days'],
];

/** @param {import('../place.js').Place} place */
export async function activityView(place) {
  const { query } = place;
  const [about, who] = [query.get('about'), query.get('who')];
  const hours = Number(query.get('hours'));
  const since = hours > 0 ? Math.max(0, Math.floor(Date.now() / 1000 - hours * 3600)) : null;
  const limit = limitOf(place, ITEMS);
  /** @type {[import('../types.js').HistoryAnswer, import('../sites.js').Sites]} */
  const [history, sites] = await Promise.all([
    get('/v1/history', { about, since, limit, brief: 'true' }),
    getSites(),
  ]);
  const { items, gaps, unlisted, is_cut: isCut } = history;
  const undoable = place.session.may_change ? history.undoable : [];
  const authors = [...new Set(items.map(authorOf))].sort().map((name) => [name]);
  const chosen = items.filter((item) => !who || authorOf(item) === who);
  const tools = element(
    'div',
    { class: 'tools' },
    filter('Period', 'hours', PERIODS, query),
    filter('Who', 'who', [['', 'By anybody'], ...authors], query),
    about && link(linkHere({ about: '' }), 'Show all', 'away'),
  );
  return [
    title('Activity', `What changed${about ? ` about ${about}` : ''}, by whom and when.`),
    gaps.length > 0 && note('Some changes are missing: no host has recorded them.', '', false),
    element(
      'section',
      { class: 'close' },
      tools,
      chosen.length
        ? historyTable(chosen, sites, undoable, unlisted)
        : nothing('No changes are known.'),
      (isCut || unlisted) && moreLink(limit),
    ),
  ];
}
