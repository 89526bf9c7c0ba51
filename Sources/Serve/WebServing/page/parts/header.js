// What the header and the title say of this installation.

import { get } from '../api.js';
import { byId } from '../dom.js';
import { getSites } from '../sites.js';
import { atSite } from '../words.js';

/** Names the view and the installation in the browser's tab. */
export function showTitle() {
  const parts = [document.querySelector('main h1'), byId('installation')];
  document.title = [...parts.map((part) => part?.textContent), 'pipam'].filter(Boolean).join(' · ');
}

/**
 * Names the installation, and hides the tabs that one host without providers does not need.
 *
 * @param {import('../types.js').StatusAnswer} status
 * @param {import('../types.js').HostSummary[]} hosts
 * @param {import('../sites.js').Sites} sites
 */
export function fitHeader({ providers, problems, guests, host }, hosts, sites) {
  const name = (guests?.domain ? `${guests.domain} on ` : '') + atSite(sites.own, host);
  Object.assign(byId('installation'), { textContent: name, title: name });
  showTitle();
  const isHeld = problems.some(({ action }) => action?.kind === 'review_plan');
  const needed = { plans: providers.length > 0 || isHeld, topology: hosts.length > 1 };
  for (const [view, isNeeded] of Object.entries(needed)) {
    byId('tabs').querySelector(`[data-view=${view}]`)?.classList.toggle('is-idle', !isNeeded);
  }
}

/** For a visit that begins at a view which does not read these. That view shows any failure. */
export const askForHeader = () =>
  Promise.all([get('/v1/status'), get('/v1/hosts'), getSites()]).then(
    ([status, { hosts }, sites]) => fitHeader(status, hosts, sites),
    () => {},
  );
