// Devices, reservations and claims: whatever has an address and is no guest.

import { Failure, get, post } from '../api.js';
import { ask, field, listOf, pair } from '../dialog.js';
import { copyable, element, facts } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { undotted } from '../words.js';
import { askToConfirm, change, changeOrReplace, scrolled, send } from './change.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').AddressHolder} Holder */
/** @typedef {{address: string, routing_domain: string}} Address */
/** @typedef {import('../dialog.js').Values} Values */

const CLAIM_SECONDS = 7 * 86400;

/** @param {Values} values */
const entryFields = ({ name, aliases, mac, note, domain }) => [
  pair(
    field('Name', 'name', {
      value: name,
      autofocus: true,
      hint: `Its name in ${domain ? undotted(domain) : 'DNS'}. Optional.`,
    }),
    field('MAC address', 'mac', { value: mac }),
  ),
  field('Aliases', 'aliases', { value: aliases, hint: 'Such as scanner, *.apps. Optional.' }),
  field('Note', 'note', { value: note, hint: 'Search finds it.' }),
];

/** The fields of a request that lead from one list of aliases to another. */
function aliasChanges(wanted = '', former = '') {
  /** @type {(one: string, other: string) => string[] | undefined} */
  const only = (one, other) => {
    const names = listOf(one).filter((name) => !listOf(other).includes(name));
    return names.length ? names : undefined;
  };
  return { aliases: only(wanted, former), remove_aliases: only(former, wanted) };
}

/** @param {import('../types.js').ProblemAction} action */
export const askToMoveEntry = ({ address, new_address, routing_domain }) =>
  askToConfirm(
    '/v1/addresses/set',
    { address, new_address, routing_domain },
    { question: `Move it to ${new_address}?`, verb: 'Move', done: `It is at ${new_address}.` },
  );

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
  if (!former || others.length) throw new Failure(404, { error: 'no single device has that name' });
  const place = { address: former, new_address: address, routing_domain };
  const request = { ...place, ...given, ...aliasChanges(aliases) };
  const preview = await send('/v1/addresses/set', { ...request, dry_run: true });
  const act = () => change('/v1/addresses/set', request, `${name} has moved to ${address}.`);
  return {
    content: [...warningNotes([`${undotted(found[0].name)} has ${former}.`]), scrolled(preview)],
    choice: { text: 'Move it here', act },
  };
}

/**
 * @param {Address} place Its address may be a network, for the next one to give out.
 * @param {Values} values
 */
async function addEntry({ address, routing_domain }, { name, aliases, mac, note }) {
  const fields = Object.entries({ name, aliases, mac, note });
  const given = Object.fromEntries(fields.filter(([, one]) => one));
  try {
    const request = { address, routing_domain, ...given, ...aliasChanges(aliases) };
    return await changeOrReplace('/v1/addresses/add', request, (answer) => {
      const got = ('address' in answer && answer.address) || address;
      return name ? `${name} has ${got}.` : `${got} is reserved.`;
    });
  } catch (error) {
    if (!(error instanceof Failure) || error.status !== 409 || !name) throw error;
    return offerMove({ address, routing_domain }, given).catch(() => Promise.reject(error));
  }
}

/**
 * @param {Network} network
 * @param {Values} values
 */
async function claim({ prefix, routing_domain }, { name, address }) {
  if (!name) throw new Failure(400, { error: 'a claim needs the name of its guest' });
  /** @type {import('../types.js').AddressAnswer} */
  const answer = await post('/v1/addresses/claim', {
    ...{ subnet: prefix, routing_domain, name },
    ...(address ? { strategy: 'exact', address } : {}),
    ...{ follow_guest: true, ttl_seconds: CLAIM_SECONDS },
  });
  const warnings = () => warningNotes(answer.warning ? [answer.warning] : []);
  report(`${answer.claim.address} is claimed for ${name}.`, warnings());
  if (!answer.guest) return;
  const settings = facts([
    ['For a VM’s cloud-init', copyable(answer.guest.ipconfig)],
    ['For a container’s interface', copyable(answer.guest.net)],
  ]);
  ask(`${answer.claim.address} is claimed`, [...warnings(), settings], []);
}

/**
 * @param {Network} network
 * @param {string} [chosen] Without one, the form asks for it.
 */
export function askToUseAddress(network, chosen) {
  const { prefix, routing_domain, domain = '' } = network;
  /** @param {Values} values */
  const add = (values) =>
    addEntry({ address: chosen || values.address || prefix, routing_domain }, values);
  /** @param {Values} values */
  const forGuest = (values) => claim(network, { ...values, address: chosen || values.address });
  const text =
    'A device or reservation keeps the address until you release it. A claim keeps it for a ' +
    'new guest: for a week, and then as long as the guest has it.';
  ask(
    chosen ? `Use ${chosen}` : `Add a device to ${network.name || prefix}`,
    [
      element('p', { class: 'muted' }, text),
      ...entryFields({ domain }),
      !chosen && field('Address', 'address', { hint: 'Leave empty for the next free one.' }),
    ],
    [
      { text: 'Add device', act: add },
      { text: 'Reserve', style: 'plain', act: add },
      { text: 'Claim', style: 'plain', act: forGuest },
    ],
  );
}

/**
 * @param {Address} place
 * @param {Holder} device One that was seen.
 */
export function askToNameDevice(place, { mac = '' }) {
  ask(`Name the device at ${place.address}`, entryFields({ mac }), [
    { text: 'Add device', act: (values) => addEntry(place, values) },
  ]);
}

/** @param {Address} place */
export const askToReleaseEntry = ({ address, routing_domain }) =>
  askToConfirm(
    '/v1/addresses/remove',
    { address, routing_domain },
    { question: `Release ${address}?`, verb: 'Release', done: `${address} is released.` },
  );

/**
 * @param {Address} place
 * @param {Holder} holder An entry, or a record of the operator's.
 */
export function askToEditEntry({ address, routing_domain }, holder) {
  const { name, mac = '', note = '' } = holder;
  const aliases = (holder.aliases ?? []).map(undotted).join(', ');
  /** @type {Values} */
  const before = { name: undotted(name), aliases, mac, note, new_address: address };
  /** @param {Values} values */
  const save = async (values) => {
    const changed = Object.entries(values).filter(([key, value]) => value !== before[key]);
    if (!changed.length) return undefined;
    const request = {
      ...{ address, routing_domain, ...Object.fromEntries(changed) },
      ...aliasChanges(values.aliases, aliases),
    };
    const isMoved = values.new_address !== address;
    const done = isMoved ? `has moved to ${values.new_address}` : 'is changed';
    return changeOrReplace('/v1/addresses/set', request, `${values.name || address} ${done}.`);
  };
  const release = () => askToReleaseEntry({ address, routing_domain });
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
  const [{ subnet, key, fence, user }] = claims;
  const act = async () => {
    const request = { subnet, routing_domain, key, address, fence, user };
    /** @type {import('../types.js').AddressReleaseAnswer} */
    const answer = await post('/v1/addresses/release', request);
    report(answer.address ? `${address} is released.` : `${key} has no claim that you can end.`);
  };
  const text = `It is claimed for ${holder.name || key}, and can then be given to another.`;
  ask(`Release ${address}?`, element('p', {}, text), [{ text: 'Release', style: 'danger', act }]);
}
