// How a host's agent is.

import { state } from '../dom.js';

/**
 * Green only if the leader hears it, and no problem is about it.
 *
 * @param {import('../types.js').HostSummary} host
 * @param {import('../types.js').StatusAnswer} status
 */
export function hostState(host, status) {
  if (host.state === 'down') return state('Does not answer', 'bad');
  /** @param {import('../types.js').ReportedProblem} problem */
  const isAbout = ({ subject = {}, severity }) =>
    subject.host
      ? subject.host === host.name
      : severity === 'error' && host.name === status.host && !Object.keys(subject).length;
  if ([...status.problems, ...status.notices].some(isAbout)) {
    return state('Has a problem', 'warn');
  }
  if (!host.is_member) return state('No agent', 'off');
  if (host.state === 'leader') return state('Leader', 'good');
  if (host.state === 'up') return state('Member', 'good');
  return state(host.state === 'joining' ? 'Joining' : 'Not known', 'warn');
}
