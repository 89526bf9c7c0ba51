// What somebody sees who is not logged in.

import { element } from '../dom.js';
import { sentence } from '../words.js';

/** @param {import('../api.js').Failure} failure */
export function loginParts({ message, remedy, login }) {
  const carriesOver = !login || new URL(login).hostname === location.hostname;
  const style = carriesOver ? 'button primary' : 'button';
  const away = { class: style, href: login, target: '_blank', rel: 'noopener' };
  const usual = remedy && element('p', { class: 'muted' }, `${sentence(remedy)}.`);
  return [
    element('h1', {}, 'Log in'),
    element('p', {}, `${sentence(message)}.`),
    ...(carriesOver ? [usual] : linkAdvice()),
    login && element('p', {}, element('a', away, 'Log in to Proxmox')),
  ];
}

function linkAdvice() {
  const { hostname, origin } = location;
  const word = /^[\w.:/-]+$/.test(origin) ? origin : `'${origin.replace(/'/g, '%27')}'`;
  const text =
    `Your Proxmox login does not carry over to ${hostname}. ` +
    'For a link that works here, run this on the host that serves this page:';
  return [
    element('p', { class: 'muted' }, text),
    element('p', {}, element('code', { class: 'mono' }, `pipamctl web --url ${word}`)),
  ];
}
