// Logs in, shows the view that the URL names, and keeps it up to date.

import { Failure, followEvents, get, post } from './api.js';
import { byId, element, sentence } from './dom.js';
import { guestView } from './views/guest.js';
import { networkListView, networkView } from './views/networks.js';
import { overview } from './views/overview.js';
import { planView } from './views/plans.js';
import { recordView } from './views/records.js';
import { guestListView, searchView } from './views/search.js';
import { topologyView } from './views/topology.js';

/** @typedef {(place: import('./types.js').Place) => Promise<import('./dom.js').Part[]>} View */

/** @type {Map<string, View>} */
const views = new Map([
  ['', overview],
  ['search', searchView],
  ['guests', (place) => (place.name ? guestView(place) : guestListView(place))],
  ['networks', (place) => (place.name ? networkView(place) : networkListView())],
  ['records', recordView],
  ['plans', planView],
  ['topology', topologyView],
]);

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const search = /** @type {HTMLInputElement} */ (byId('search'));
/** @type {import('./types.js').Session | null} */
let session = null;
/** Counts the views that were begun, so that a slow one does not replace a later one. */
let turn = 0;
let shownHash = '';
let refreshTimer = 0;
let isFollowing = false;

function currentPlace() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  const [view, ...rest] = path.split('/');
  return { view, name: rest.join('/'), query: new URLSearchParams(query) };
}

/**
 * Leaves what has not changed alone, and the focus where it was.
 *
 * @param {import('./dom.js').Part[]} parts
 */
function put(parts) {
  const content = element('div', {}, parts);
  const heading = content.querySelector('h1');
  document.title = heading ? `${heading.textContent} · pipam` : 'pipam';
  const isSame = shownHash === location.hash;
  shownHash = location.hash;
  if (isSame && content.isEqualNode(main.firstChild)) return;
  const controls = () => [...main.querySelectorAll('a, button')];
  const focused = controls().findIndex((control) => control === document.activeElement);
  main.replaceChildren(content);
  if (!isSame) window.scrollTo(0, 0);
  if (focused < 0) return;
  const next = (isSame && controls()[focused]) || main;
  /** @type {HTMLElement} */ (next).focus({ preventScroll: true });
}

/** @param {Failure} failure */
function showFailure(failure) {
  if (failure.status === 401) session = null;
  if (!session) showFrame();
  const needsLogin = failure.status === 401;
  put([
    element(
      'div',
      { class: 'gate' },
      element('h1', {}, needsLogin ? 'Log in' : sentence(failure.message)),
      needsLogin && element('p', {}, `${sentence(failure.message)}.`),
      failure.remedy && element('p', { class: 'muted' }, `${sentence(failure.remedy)}.`),
      failure.login &&
        element(
          'p',
          {},
          element(
            'a',
            { class: 'button primary', href: failure.login, target: '_blank', rel: 'noopener' },
            'Log in to Proxmox',
          ),
        ),
    ),
  ]);
}

function showFrame() {
  const wasHidden = byId('finder').hidden;
  byId('finder').hidden = byId('tabs').hidden = !(session && session.may_look);
  byId('user').textContent = session ? session.user : '';
  if (wasHidden) search.focus();
  const { view, query } = currentPlace();
  for (const tab of byId('tabs').querySelectorAll('a')) {
    if (tab.hash === `#/${view}`) tab.setAttribute('aria-current', 'page');
    else tab.removeAttribute('aria-current');
  }
  const text = view === 'search' ? query.get('q') || '' : '';
  if (shownHash !== location.hash && search.value !== text) search.value = text;
}

async function show() {
  const own = ++turn;
  try {
    const known = session || (await get('/session'));
    session = known;
    showFrame();
    const { view, name, query } = currentPlace();
    const make = views.get(view);
    if (!make) throw new Failure(404, { error: 'there is no such page' });
    const parts = await make({ name, query, session: known, refresh: show });
    if (own !== turn) return;
    byId('connection').textContent = '';
    put(parts);
    if (!isFollowing) followEvents(refreshSoon);
    isFollowing = true;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    if (own !== turn) return;
    if (error.isCutOff) byId('connection').textContent = `Cut off: ${error.message}. Trying again.`;
    if (!error.isCutOff || shownHash !== location.hash || !main.firstElementChild)
      showFailure(error);
    if (error.isCutOff) refreshSoon();
  }
}

/** Events come in bursts, and a plan takes questions to other servers. */
function refreshSoon() {
  if (refreshTimer || !session) return;
  refreshTimer = window.setTimeout(
    async () => {
      if (!document.hidden) await show();
      refreshTimer = 0;
      if (byId('connection').textContent) refreshSoon();
    },
    currentPlace().view === 'plans' ? 5000 : 700,
  );
}

/** Uses up the link that `pipamctl web` printed, if the URL has one. */
async function start() {
  const code = new URLSearchParams(location.hash.slice(1)).get('link');
  if (!code) return show();
  history.replaceState(null, '', '#/');
  try {
    session = await post('/session', { code });
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return showFailure(error);
  }
  return show();
}

search.addEventListener('input', () => {
  const hash = search.value ? `#/search?q=${encodeURIComponent(search.value)}` : '#/';
  if (currentPlace().view === 'search') history.replaceState(null, '', hash);
  else history.pushState(null, '', hash);
  show();
});
search.addEventListener('keydown', (event) => {
  const first = main.querySelector('a');
  if (!first || currentPlace().view !== 'search') return;
  if (event.key === 'Enter') first.click();
  if (event.key === 'ArrowDown') first.focus();
});
document.addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  search.select();
});
window.addEventListener('hashchange', start);
// Somebody who has logged in to Proxmox in another tab comes back.
document.addEventListener('visibilitychange', () => document.hidden || show());
start();
