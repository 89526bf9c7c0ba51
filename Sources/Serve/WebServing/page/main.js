// Logs in, shows the view that the URL names, and keeps it up to date.

import { Failure, get, post } from './api.js';
import { failureText } from './dialog.js';
import { byId, element } from './dom.js';
import { followEvents } from './events.js';
import { listenToKeys } from './keys.js';
import { clearOutcome, report } from './outcome.js';
import { askForHeader, showTitle } from './parts/header.js';
import { loginParts } from './parts/login.js';
import { patch } from './patch.js';
import { currentPlace, linkTo } from './place.js';
import { keepingPosition } from './position.js';
import { activityView } from './views/activity.js';
import { clusterView } from './views/cluster.js';
import { guestView } from './views/guest.js';
import { guestListView } from './views/guests.js';
import { networkView } from './views/network.js';
import { networkListView } from './views/networks.js';
import { planView } from './views/plans.js';
import { recordView } from './views/records.js';
import { searchView } from './views/search.js';
import { topologyView } from './views/topology.js';
import { sentence } from './words.js';

/** @typedef {(place: import('./place.js').Place) => Promise<import('./dom.js').Part[]>} View */

/** @type {[string, View][]} */
const paths = [
  ['search', searchView],
  ['guests', (place) => (place.name ? guestView(place) : guestListView(place))],
  ['networks', (place) => (place.name ? networkView(place) : networkListView(place))],
  ['records', recordView],
  ['activity', activityView],
  ['plans', planView],
  ['topology', topologyView],
  ['cluster', clusterView],
];
const views = new Map(paths);

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const search = /** @type {HTMLInputElement} */ (byId('search'));
/** @type {import('./place.js').Session | null} */
let session = null;
/** Counts the views that were begun, so that a slow one does not replace a later one. */
let turn = 0;
let shownHash = '';
/** @type {string | null} */
let shownPath = null;
/** The search in which Enter was pressed before its results were there. */
let enteredHash = '';
let isFollowing = false;
let isStale = false;
let isRefreshing = false;

/** @param {import('./dom.js').Part[]} parts */
function put(parts) {
  const content = element('div', {}, parts);
  const focused = main.contains(document.activeElement) && document.activeElement;
  const { path } = currentPlace();
  keepingPosition(() => {
    if (path === shownPath && main.firstChild) {
      patch(main.firstChild, content);
    } else {
      main.replaceChildren(content);
      window.scrollTo(0, 0);
      clearOutcome();
    }
  });
  showTitle();
  [shownHash, shownPath] = [location.hash, path];
  // A row that has moved has lost the focus.
  if (focused instanceof HTMLElement && !main.contains(document.activeElement)) {
    (focused.isConnected ? focused : main).focus({ preventScroll: true });
  }
  if (enteredHash && enteredHash === shownHash) openFirstResult();
  enteredHash = '';
}

function openFirstResult() {
  const row = main.querySelector('tbody tr');
  const first = row && row.querySelector('a.strong');
  if (first instanceof HTMLElement) first.click();
}

/** @param {Failure} failure */
function showFailure(failure) {
  if (failure.status === 401) session = null;
  if (!session) showFrame();
  // Whoever is not let in may need a command.
  const { remedy } = failure;
  const parts =
    failure.status === 401
      ? loginParts(failure)
      : [
          element('h1', {}, sentence(failure.message)),
          remedy && element('p', { class: 'muted' }, `${sentence(remedy)}.`),
        ];
  put([element('div', { class: 'gate' }, ...parts)]);
}

function showFrame() {
  const wasHidden = byId('finder').hidden;
  byId('finder').hidden = byId('tabs').hidden = !(session && session.may_look);
  byId('user').textContent = session ? session.user : '';
  if (wasHidden) search.focus();
  const { view, query } = currentPlace();
  for (const tab of byId('tabs').querySelectorAll('a')) {
    if (tab.dataset.view === view) tab.setAttribute('aria-current', 'page');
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
    if (own !== turn) return;
    showFrame();
    const place = currentPlace();
    const make = views.get(place.view);
    if (!make) throw new Failure(404, { error: 'there is no such page' });
    const parts = await make({ ...place, session: known });
    if (own !== turn) return;
    byId('connection').textContent = '';
    put(parts);
    if (!isFollowing && place.path) askForHeader();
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

/** Events come in bursts, a plan takes requests to other servers, and a large view takes long. */
async function refreshSoon() {
  isStale = true;
  if (isRefreshing) return;
  isRefreshing = true;
  try {
    for (let took = 0; isStale && session; ) {
      const pause = Math.max(currentPlace().view === 'plans' ? 5000 : 700, 3 * took);
      await new Promise((resolve) => setTimeout(resolve, Math.min(pause, 30000)));
      isStale = false;
      const began = performance.now();
      if (!document.hidden) await show();
      took = performance.now() - began;
    }
  } finally {
    isRefreshing = false;
  }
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
  const hash = search.value ? linkTo('search', { q: search.value }) : '#/';
  if (currentPlace().view === 'search') history.replaceState(history.state, '', hash);
  else history.pushState(null, '', hash);
  show();
});
search.addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' || currentPlace().view !== 'search') return;
  if (shownHash === location.hash) openFirstResult();
  else enteredHash = location.hash;
});
listenToKeys(search);
window.addEventListener('changed', show);
// A button that asks the agent before it opens its dialog has no other place for a refusal.
window.addEventListener('unhandledrejection', (event) => {
  if (!(event.reason instanceof Failure)) return;
  event.preventDefault();
  report(failureText(event.reason));
});
window.addEventListener('hashchange', () => {
  // A link in a dialog leads away from it.
  document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
  start();
});
// Somebody who has logged in to Proxmox in another tab comes back.
document.addEventListener('visibilitychange', () => document.hidden || show());
start();
