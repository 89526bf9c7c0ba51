// Links that leave the page.

import { element } from '../dom.js';

/** @type {(text: string, href: string, label: string, style: string) => HTMLElement} */
export const awayLink = (text, href, label, style) =>
  element(
    'a',
    { class: style, href, target: '_blank', rel: 'noreferrer', 'aria-label': label },
    text,
  );

/**
 * "Open" for a guest or device.
 *
 * @param {string[]} hosts Its names and addresses, the best first.
 * @param {string | undefined} link The URL or port that the operator has set.
 * @param {string} style
 */
export function openLink(hosts, link, style) {
  const host = hosts.find((one) => /^[\da-z:][\w.:-]*$/i.test(one));
  const label = `Open ${host || link}`;
  if (link && /^https?:\/\/[^:]/i.test(link)) return awayLink('Open', link, label, style);
  if (!host) return null;
  const [server, port] = [host.includes(':') ? `[${host}]` : host, Number(link)];
  if (link && !port) return awayLink('Open', link.replace('//', `//${server}`), label, style);
  const href = port === 443 ? `https://${server}/` : `http://${server}${port ? `:${port}` : ''}/`;
  return awayLink('Open', href, label, style);
}
