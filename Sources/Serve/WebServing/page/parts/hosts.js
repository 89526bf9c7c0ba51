// How a host's agent is.

import { state } from '../dom.js';
import { atSite } from '../words.js';

/**
 * Green only if the leader hears it, and no problem is about it.
 *
 * @param {import('../types.js').HostSummary} host
 * @param {import('../types.js').StatusAnswer} status
 * @param {import('../sites.js').Sites} sites
 */
export function hostState(host, status, sites) {
  if (host.state === 'down') return state('Does not answer', 'bad');
  const isOwn = host.name === atSite(sites.own, status.host);
  /** @param {import('../types.js').ReportedProblem} problem */
  const isAbout = ({ subject = {}, severity }) =>
    subject.host
      ? subject.host === host.name
      : severity === 'error' && isOwn && !Object.keys(subject).length;
  if ([...status.problems, ...status.notices].some(isAbout)) {
    return state('Has a problem', 'warn');
  }
  if (!host.is_member) return state('No agent', 'off');
  if (host.state === 'leader') return state('Leader', 'good');
  if (host.state === 'up') return state('Member', 'good');
  return state(host.state === 'joining' ? 'Joining' : 'Not known', 'warn');
}
