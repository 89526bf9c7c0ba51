// The tabs that one host without providers does not need.

import { get } from '../api.js';
import { byId } from '../dom.js';

/**
 * @param {import('../types.js').StatusAnswer} status
 * @param {import('../types.js').HostSummary[]} hosts
 */
export function fitTabs({ providers, problems }, hosts) {
  const isHeld = problems.some(({ action }) => action?.kind === 'review_plan');
  const needed = { plans: providers.length > 0 || isHeld, topology: hosts.length > 1 };
  for (const [view, isNeeded] of Object.entries(needed)) {
    byId('tabs').querySelector(`[data-view=${view}]`)?.classList.toggle('is-idle', !isNeeded);
  }
}

/** For a visit that begins at a view which reads neither. That view shows any failure. */
export const askWhichTabs = () =>
  Promise.all([get('/v1/status'), get('/v1/hosts')]).then(
    ([status, { hosts }]) => fitTabs(status, hosts),
    () => {},
  );
