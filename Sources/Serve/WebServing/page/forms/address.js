// Devices, reservations and claims: whatever has an address and is no guest.

import { Failure, get, post } from '../api.js';
import { ask, field, linkField, namesIn, pair } from '../dialog.js';
import { copyable, element, facts } from '../dom.js';
import { bitsOf, prefixBits } from '../ip.js';
import { report, warningNotes } from '../outcome.js';
import { getSites } from '../sites.js';
import { undotted } from '../words.js';
import {
  askToConfirm,
  asShown,
  change,
  changeOrReplace,
  outdated,
  scrolled,
  send,
} from './change.js';
import { askToReserveRange } from './network.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').AddressHolder} Holder */
/** @typedef {{address: string, routing_domain: string}} Address */
/** @typedef {import('../dialog.js').Values} Values */

/** The fingerprint of an address without an entry. */
const NO_ENTRY = 0;

/** @param {Values} values */
const entryFields = ({ name, aliases, mac, note, link, domain }) => [
  pair(
    field('Name', 'name', {
      value: name,
      autofocus: true,
      hint: `Its name in ${domain ? undotted(domain) : 'DNS'}. Optional.`,
    }),
    field('MAC address', 'mac', { value: mac }),
  ),
  field('Aliases', 'aliases', { value: aliases, hint: 'Such as scanner, *.apps. Optional.' }),
  pair(field('Note', 'note', { value: note, hint: 'Search finds it.' }), linkField(link)),
];

/** The fields of a request that lead from one list of aliases to another. */
function aliasChanges(wanted = '', former = '') {
  /** @type {(one: string, other: string) => string[] | undefined} */
  const only = (one, other) => {
    const names = namesIn(one).filter((name) => !namesIn(other).includes(name));
    return names.length ? names : undefined;
  };
  return { aliases: only(wanted, former), remove_aliases: only(former, wanted) };
}

/** @param {import('../types.js').ProblemAction} action */
export async function askToMoveEntry(action) {
  const { address, new_address, routing_domain } = action;
  if (!JSON.stringify(await get('/v1/status')).includes(JSON.stringify(action))) {
    throw outdated(`the entry for ${address}`);
  }
  return askToConfirm(
    '/v1/addresses/set',
    { address, new_address, routing_domain },
    { question: `Move it to ${new_address}?`, verb: 'Move', done: `It is at ${new_address}.` },
  );
}

/**
 * Offers to move the device that has the name elsewhere. Throws if none can be moved.
 *
 * @param {Address} place
 * @param {Values} given
 * @returns {Promise<import('../dialog.js').Preview>}
 */
async function offerMove({ address, routing_domain }, { name, aliases, ...given }) {
  /** @type {import('../types.js').SearchAnswer} */
  const { records } = await get('/v1/search', { records: true, text: name });
  const type = address.includes(':') ? 'AAAA' : 'A';
  const start = `${undotted(name.toLowerCase())}.`;
  const found = records.filter((set) => set.type === type && set.name.startsWith(start));
  const [former, ...others] = found.flatMap((set) => set.data);
  if (!former || others.length) throw new Failure(404, { error: 'no single entry has that name' });
  const place = { address: former, new_address: address, routing_domain };
  const request = { ...place, ...given, ...aliasChanges(aliases) };
  const preview = await send('/v1/addresses/set', { ...request, dry_run: true });
  const shown = asShown(request, preview);
  const act = () =>
    change('/v1/addresses/set', shown, `${name} has moved to ${address.split('/')[0]}.`);
  return {
    content: [...warningNotes([`${undotted(found[0].name)} has ${former}.`]), scrolled(preview)],
    choice: { text: 'Move it here', act },
  };
}

/**
 * What a guest needs to fit a new entry.
 *
 * @param {import('../types.js').GuestNetworkSettings} settings
 * @param {import('../sites.js').Sites} sites The settings are for the bridges of the page's own.
 * @param {string} [name]
 */
function proxmoxSettings(settings, sites, name) {
  const { net, ipconfig, bridge, vlan, address, gateway, warning } = settings;
  if (settings.cuts_off_host) {
    return [element('p', {}, 'Make no guest here yet.'), ...warningNotes([`${warning}`])];
  }
  const family = address.includes(':') ? 'IPv6' : 'IPv4';
  const mac = /hwaddr=([^,]+)/.exec(net)?.[1];
  const model = mac ? `virtio=${mac}` : 'virtio';
  const nic = [model, bridge && `bridge=${bridge}`, vlan && `tag=${vlan}`];
  const forCommands = facts([
    ['A container’s net0', copyable(net)],
    ['A VM’s net0', copyable(nic.filter(Boolean).join(','))],
    ['A VM’s ipconfig0', copyable(ipconfig)],
  ]);
  const where = sites.areSeveral ? ` at the site ${sites.own}` : '';
  return [
    element('p', {}, `If it is to be a guest${where}, fill in these fields in Proxmox:`),
    ...warningNotes(warning ? [warning] : []),
    facts([
      ['Hostname or Name', name && copyable(name)],
      ['Bridge', bridge && copyable(bridge)],
      ['VLAN Tag', vlan && copyable(`${vlan}`)],
      ['MAC address', mac && copyable(mac)],
      [`${family}/CIDR`, copyable(address)],
      [`Gateway (${family})`, gateway && copyable(gateway)],
    ]),
    element('p', { class: 'muted' }, 'A VM has address and gateway under Cloud-Init, IP Config.'),
    element('details', {}, element('summary', {}, 'For pct and qm'), forCommands),
  ];
}

/**
 * @param {Address} place Its address may have a prefix length, or be a network, for the next one.
 * @param {Values} values
 * @param {number} [seen]
 * @param {string[]} [warnings]
 */
async function addEntry({ address, routing_domain }, values, seen, warnings = []) {
  const { name, aliases, mac, note, link } = values;
  const fields = Object.entries({ name, aliases, mac, note, link });
  const given = Object.fromEntries(fields.filter(([, one]) => one));
  const sites = await getSites();
  try {
    const request = { address, routing_domain, seen, ...given, ...aliasChanges(aliases) };
    return await changeOrReplace('/v1/addresses/add', request, ({ address: got, guest }) => [
      name ? `${name} has ${got}.` : `${got} is reserved.`,
      ...warningNotes(warnings),
      ...(guest && guest.gateway !== got
        ? proxmoxSettings(guest, sites, name && asciiName(name))
        : []),
    ]);
  } catch (error) {
    if (!(error instanceof Failure) || error.status !== 409 || !name) throw error;
    return offerMove({ address, routing_domain }, given).catch(() => Promise.reject(error));
  }
}

/** @param {string} name Proxmox takes "büro" only as DNS has it. */
const asciiName = (name) =>
  undotted(/^[ -~]*$/.test(name) ? name.toLowerCase() : new URL(`http://${name}`).hostname);

/**
 * Gives a host's address the length of its prefix, since networks may lie in each other.
 *
 * @param {string} address
 * @param {string} prefix
 */
function withLength(address, prefix) {
  const isHost = new RegExp(`^${prefixBits(prefix)}(0+1|1+0)`).test(bitsOf(address));
  return isHost ? `${address}/${prefix.split('/')[1]}` : address;
}

/**
 * @param {Network} network
 * @param {string} [chosen] Without one, the form asks for it.
 */
export function askToUseAddress(network, chosen) {
  const { prefix, routing_domain, domain = '' } = network;
  /** @param {Values} values */
  const act = async (values) => {
    const address = withLength(chosen || values.address || prefix, prefix);
    const [place, seen] = [{ address, routing_domain }, chosen ? NO_ENTRY : undefined];
    try {
      return await addEntry(place, values, seen);
    } catch (error) {
      const isRefused = error instanceof Failure && error.status === 400 && !error.proposal;
      if (!isRefused || domain || values.aliases || !/^[^.]+$/.test(values.name)) throw error;
      const note = [values.name, values.note].filter(Boolean).join('; ');
      const warning = `${prefix} has no domain, so the name is not added to DNS, but to the note`;
      return addEntry(place, { ...values, name: '', note }, seen, [warning]);
    }
  };
  const text = 'Keeps the address for a device, a new guest or later use, until you release it.';
  const reserve = async () => askToReserveRange(network, chosen);
  const range = { text: 'Reserve from here', style: 'plain', isUnchecked: true, act: reserve };
  ask(
    chosen ? `Use ${chosen}` : `Add an entry to ${network.name || prefix}`,
    [
      element('p', { class: 'muted' }, text),
      ...entryFields({ domain }),
      !chosen && field('Address', 'address', { hint: 'Leave empty for the next free one.' }),
    ],
    [{ text: 'Add entry', act }, ...(chosen ? [range] : [])],
  );
}

/**
 * @param {Address} place
 * @param {{mac?: string, vendor?: string, reported_name?: string}} device One that was seen.
 */
export function askToNameDevice(place, { mac = '', vendor, reported_name: reported = '' }) {
  const name = (reported.toLowerCase().match(/[\p{L}\p{N}]+/gu) || []).join('-');
  const hints = facts([
    ['Maker', vendor],
    ['Your router calls it', reported],
  ]);
  const fields = [(vendor || reported) && hints, ...entryFields({ name, mac })];
  ask(`Name the device at ${place.address}`, fields, [
    { text: 'Add entry', act: (values) => addEntry(place, values, NO_ENTRY) },
  ]);
}

/**
 * @param {Address} place
 * @param {Holder} holder
 */
export const askToReleaseEntry = ({ address, routing_domain }, { fingerprint }) =>
  askToConfirm(
    '/v1/addresses/remove',
    { address, routing_domain, seen: fingerprint },
    { question: `Release ${address}?`, verb: 'Release', done: `${address} is released.` },
  );

/**
 * @param {Address} place
 * @param {Holder} holder An entry, or a record of the operator's.
 */
export function askToEditEntry({ address, routing_domain }, holder) {
  const { name, mac = '', note = '', link = '', fingerprint: seen } = holder;
  const aliases = (holder.aliases ?? []).map(undotted).join(', ');
  /** @type {Values} */
  const before = { name: undotted(name), aliases, mac, note, link, new_address: address };
  /** @param {Values} values */
  const save = async (values) => {
    const changed = Object.entries(values).filter(([key, value]) => value !== before[key]);
    if (!changed.length) return undefined;
    const request = {
      ...{ address, routing_domain, seen, ...Object.fromEntries(changed) },
      ...aliasChanges(values.aliases, aliases),
    };
    const isMoved = values.new_address !== address;
    const done = isMoved ? `has moved to ${values.new_address}` : 'is changed';
    return changeOrReplace('/v1/addresses/set', request, `${values.name || address} ${done}.`);
  };
  const release = () => askToReleaseEntry({ address, routing_domain }, holder);
  const hint = 'Enter another address to move it.';
  ask(
    `Edit ${before.name || address}`,
    [
      ...entryFields(before),
      field('Address', 'new_address', { value: address, required: true, hint }),
    ],
    [
      { text: 'Save', act: save },
      { text: 'Release', style: 'plain', isUnchecked: true, act: release },
    ],
  );
}

/**
 * @param {Address} place
 * @param {Holder} holder
 */
export async function askToReleaseClaim({ address, routing_domain }, holder) {
  const alone = `${address}/${address.includes(':') ? 128 : 32}`;
  /** @type {import('../types.js').AddressListAnswer} */
  const { claims } = await get('/v1/addresses', { subnet: alone, routing_domain });
  if (!claims.length) throw new Failure(404, { error: `${address} is no longer claimed` });
  const [{ subnet, key, fence, user, site }] = claims;
  if (fence !== holder.fence) throw outdated(`the claim of ${address}`);
  const act = async () => {
    const request = { subnet, routing_domain, key, address, fence, user };
    /** @type {import('../types.js').AddressReleaseAnswer} */
    const answer = await post('/v1/addresses/release', request);
    report(
      answer.address ? `${address} is released.` : `${key} has no claim that you can end.`,
      warningNotes(answer.warning ? [answer.warning] : []),
    );
  };
  const whom = (holder.name || key) + (site ? ` at the site ${site}` : '');
  const text = `It is claimed for ${whom}, and can then be given to another.`;
  ask(`Release ${address}?`, element('p', {}, text), [{ text: 'Release', style: 'danger', act }]);
}
