// Guests as rows, with their links to elsewhere.

import { badge, copyable, element, link, muted, state, table } from '../dom.js';
import { bitsOf, prefixBits } from '../ip.js';
import { guestLink, linkTo } from '../place.js';
import { proxmoxOrigin } from '../proxmox.js';
import { guestName, referenceOf, sentence, shortName, undotted } from '../words.js';
import { awayLink, openLink } from './open.js';

/** @typedef {import('../types.js').GuestSummary} GuestSummary */
/** @typedef {import('../place.js').Session} Session */
/** @typedef {import('../sites.js').Sites} Sites */

/**
 * Running says nothing of a guest's health, so it is not green.
 *
 * @param {{status: string, is_gone: boolean, code?: string}} guest
 */
export function guestState({ status, is_gone: isGone, code }) {
  if (isGone) return state('Destroyed', 'off');
  if (status !== 'running') return state(sentence(status), 'off');
  return state('Running', code ? 'warn' : 'on');
}

/** @param {string} tag */
export const tagLink = (tag) => link(linkTo('guests', { tag }), badge(tag), 'tag');

/** @param {GuestSummary} guest Published ones first. */
export const addressesOf = (guest) => [...guest.addresses, ...guest.unpublished_addresses];

/**
 * Its names: the one that it has in Proxmox first, then aliases, wildcards and services last.
 *
 * @param {{name?: string, names: string[], aliases?: string[]}} guest
 */
export function namesOf({ name = '', names, aliases = [] }) {
  /** @param {string} one */
  const rank = (one) =>
    Number(/^[*_]/.test(one)) + Number(aliases.includes(one)) - Number(one.startsWith(`${name}.`));
  const all = [...new Set([...names, ...aliases])];
  return all.sort((one, other) => rank(one) - rank(other)).map(undotted);
}

/**
 * Links to a guest's own web server, and to its console in Proxmox. Only the Proxmox of the page's
 * own site is known, where another site's VMID would open the wrong guest.
 *
 * @param {{vmid: number, site?: string, type: string, node: string, name?: string,
 *   names: string[], addresses: string[], unpublished_addresses?: string[], is_gone: boolean,
 *   link?: string, ceded_name?: {name: string}}} guest
 * @param {Session} session
 * @param {Sites} sites
 * @param {string} style
 */
export function guestLinks(guest, session, sites, style) {
  const hosts = [...namesOf(guest), ...guest.addresses, ...(guest.unpublished_addresses || [])];
  // Its former name leads to its service, unless a link names a port of the machine itself.
  if (guest.ceded_name && !guest.link) hosts.unshift(undotted(guest.ceded_name.name));
  const { proxmox_port: port, proxmox_url: url, own_host: host } = session;
  const proxmox = guest.vmid > 0 && guest.site === sites.own && proxmoxOrigin(url, port, host);
  const query = new URLSearchParams({
    ...(guest.type === 'lxc' ? { console: 'lxc', xtermjs: '1' } : { console: 'kvm', novnc: '1' }),
    vmid: String(guest.vmid),
    vmname: guest.name || '',
    node: guest.node,
  });
  if (guest.is_gone) return [];
  return [
    openLink(hosts, guest.link, style),
    proxmox && awayLink('Console', `${proxmox}/?${query}`, `Console of ${guestName(guest)}`, style),
  ];
}

/**
 * A named device stands in the list as a guest with the VMID 0, in the VLAN of its network.
 *
 * @param {import('../types.js').NetworkSummary[]} networks
 * @returns {(row: import('../types.js').AddressRow) => GuestSummary}
 */
export function deviceAsGuest(networks) {
  const tagged = networks
    .flatMap(({ vlan, prefix, routing_domain: domain }) =>
      vlan ? [{ vlan, start: `${domain} ${prefixBits(prefix)}` }] : [],
    )
    .sort((one, other) => other.start.length - one.start.length);
  return ({ address, routing_domain: domain, holder, others }) => {
    const entry = [holder, ...others].find((use) => use?.kind === 'entry');
    const [name, place] = [entry?.name ?? '', `${domain} ${bitsOf(address)}`];
    const network = tagged.find(({ start }) => place.startsWith(start));
    return {
      ...entry,
      ...{ vmid: 0, type: 'device', node: '', status: '', is_gone: false, unpublished: 0 },
      ...{ name: name.split('.')[0] || address, names: [name], addresses: [address] },
      ...{ macs: entry?.mac ? [entry.mac] : [], vlans: network ? [network.vlan] : [] },
      ...{ tags: [], unpublished_addresses: [] },
    };
  };
}

/** @param {GuestSummary[]} entries Those of one name, such as for IPv4 and IPv6, are one device. */
export function joinedByName(entries) {
  /** @type {Map<string, GuestSummary>} */
  const devices = new Map();
  for (const entry of entries) {
    const key = entry.names[0] || entry.addresses[0];
    const first = devices.get(key) ?? entry;
    /** @type {<T>(one: T[], other: T[]) => T[]} */
    const both = (one, other) => [...new Set([...one, ...other])];
    devices.set(key, {
      ...{ ...entry, ...first, addresses: both(first.addresses, entry.addresses) },
      ...{ macs: both(first.macs, entry.macs), vlans: both(first.vlans, entry.vlans) },
    });
  }
  return [...devices.values()];
}

/**
 * @param {string[]} all
 * @param {number} shown
 */
const further = (all, shown) =>
  all.length > shown &&
  element(
    'span',
    { class: 'further', title: all.slice(shown, 20).join('\n') },
    ` +${all.length - shown}`,
  );

/**
 * @param {GuestSummary[]} guests
 * @param {Session} session
 * @param {Sites} sites
 * @param {(text: string) => boolean} [isSought] Names and addresses to show before others.
 * @param {boolean} [showsHost]
 */
export function guestTable(guests, session, sites, isSought = () => false, showsHost = true) {
  /** @param {string[]} all */
  const soughtFirst = (all) => [...new Set([...all.filter(isSought), ...all])];
  const rows = guests.map((guest) => {
    const [names, addresses] = [namesOf(guest), addressesOf(guest)].map(soughtFirst);
    const told = sentence(guest.reason || 'none');
    const reason = guest.code === 'network_unmapped' ? 'Its network has no domain' : told;
    const { tags } = guest;
    const view = guest.vmid ? guestLink(guest) : linkTo('search', { q: addresses[0] });
    return [
      link(view, shortName(guest), 'strong fit'),
      ...(sites.areSeveral ? [guest.site] : []),
      muted(guest.vmid ? `${guest.type === 'lxc' ? 'CT' : 'VM'} ${guest.vmid}` : 'Entry'),
      names.length
        ? [copyable(names[0]), further(names, 1)]
        : element('span', { class: guest.code ? 'reason warn' : 'reason', title: reason }, reason),
      addresses.length > 0 && [copyable(addresses[0]), further(addresses, 1)],
      guest.vlans.join(', '),
      guest.node,
      [...tags.slice(0, 2).map(tagLink), further(tags, 2)],
      guest.vmid > 0 && guestState(guest),
      guestLinks(guest, session, sites, 'away'),
    ];
  });
  const first = guests.every(({ vmid }) => vmid) ? 'Guest' : 'Name';
  /** @param {boolean} isNeeded */
  const extra = (isNeeded) => (isNeeded ? 'extra' : 'is-idle');
  const columns = [
    ...(sites.areSeveral ? [first, 'Site|whole'] : [first]),
    ...['ID|whole minor', 'Name in DNS|minor', 'Address|address'],
    `VLAN|${extra(guests.some(({ vlans }) => vlans?.length))}`,
    `Host|whole ${extra(showsHost)}`,
    `Tags|whole ${extra(guests.some(({ tags }) => tags?.length))}`,
    ...['State|signal', '|whole end'],
  ];
  const keys = guests.map((guest) =>
    guest.vmid ? referenceOf(guest) : `${guest.addresses} ${guest.names}`,
  );
  const made = table(columns, rows, keys);
  made.className = 'dense';
  return made;
}
