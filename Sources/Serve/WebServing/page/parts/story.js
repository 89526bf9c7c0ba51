// What one command did, in a sentence made of its items' values. The items' texts are only shown.

import { amount, atSite, sentence, undotted } from '../words.js';
import { subjectText } from './steps.js';

/** @typedef {import('../types.js').HistoryItem} Item */
/** @typedef {import('../types.js').HistoryValues} Values */
/** @typedef {import('../types.js').HistoryState} State */
/** @typedef {Item & {values: Values}} ValuedItem */

/** The most clauses or names that a sentence lists. */
const LISTED = 3;

/**
 * @param {string[]} all
 * @param {(count: number) => string} [rest]
 */
function listed(all, rest = (count) => `${amount(count)} more`) {
  const few =
    all.length > LISTED ? [...all.slice(0, LISTED - 1), rest(all.length - LISTED + 1)] : all;
  return [few.slice(0, -1).join(', '), ...few.slice(-1)].filter(Boolean).join(' and ');
}

/** @param {Item} item */
const verbOf = ({ from, to }) => (from.length ? (to.length ? 'changed' : 'removed') : 'added');

/** @param {State} state Returns a phrase for each value, such as "the alias www". */
function phrases({ name, aliases = [], addresses = [], reverse_name, mac, link, note }) {
  return [
    name && `the name ${undotted(name)}`,
    ...aliases.map((alias) => `the alias ${undotted(alias)}`),
    ...addresses.map((address) => `the address ${address}`),
    reverse_name && `the reverse name ${undotted(reverse_name)}`,
    mac && `the MAC address ${mac}`,
    link && `the link ${link}`,
    note && `the note "${note}"`,
  ].flatMap((phrase) => (phrase ? [phrase] : []));
}

/** @param {Values} values */
function gainsAndLosses({ before = {}, after = {} }) {
  /** @type {(verb: string, these: State, others: State) => string | false} */
  const only = (verb, these, others) => {
    const found = phrases(these).filter((one) => !phrases(others).includes(one));
    return found.length > 0 && `${verb} ${listed(found)}`;
  };
  const parts = [only('got', after, before), only('lost', before, after)];
  return parts.filter(Boolean).join(', and ') || 'was changed';
}

/** @param {Item} item */
const guestOf = ({ site, guest }) => atSite(site, guest);

/** @type {(item: Item, name?: string) => string} */
const guestLabel = (item, name = item.guest_name) =>
  name ? `guest ${guestOf(item)} (${name})` : `guest ${guestOf(item)}`;

/** @param {ValuedItem} item */
function guestClause(item) {
  const { before, after } = item.values;
  const guest = guestLabel(item, (after ?? before)?.name);
  if (!after) return `${guest} was ${item.user ? 'forgotten' : 'destroyed'}`;
  const [source, target] = [before, after].map((state) => atSite(item.site, state?.host));
  if (!before) return `${guest} appeared on ${target}`;
  if (before.name === after.name) return `${guest} moved from ${source} to ${target}`;
  const [from, to] = [before, after].map(({ name }) => name ?? 'no name');
  return `${guestLabel(item)} was renamed from ${from} to ${to}`;
}

/** @param {ValuedItem} item */
function guestAddressClause(item) {
  const { before, after } = item.values;
  const guest = guestLabel(item, (after ?? before)?.name);
  return `${guest} ${after ? 'got' : 'gave up'} the ${item.subject}`;
}

/** @param {ValuedItem} item */
function claimClause({ subject, user, values: { after } }) {
  if (after) return `the ${subject} was claimed for ${after.holder}`;
  return user ? `the ${subject} was released` : `the claim on the ${subject} ended`;
}

/** @type {(item: ValuedItem, all: ValuedItem[]) => string} */
function entryClause(item, all) {
  const { address, name, values } = item;
  const [verb, what] = [verbOf(item), name ? `the entry ${undotted(name)}` : 'the entry'];
  if (verb === 'changed') return `${what} at ${address} ${gainsAndLosses(values)}`;
  const other = all.length === 2 && all.find((one) => one.name === name && verbOf(one) !== verb);
  if (!other) return `${what} at ${address} was ${verb}`;
  const [source, target] = values.before ? [item, other] : [other, item];
  return `${what} moved from ${source.address} to ${target.address}`;
}

/** @type {(item: ValuedItem, all: ValuedItem[]) => string} */
function networkClause({ values: { key } }, all) {
  const prefix = all.find(({ values }) => values.key === key && values.part === 'prefix');
  return `the network ${key} was ${prefix ? verbOf(prefix) : 'changed'}`;
}

/** @type {(item: ValuedItem, all: ValuedItem[]) => string} One clause tells of a code's mutes. */
function muteClause({ to, values: { key } }, all) {
  const same = all.filter(({ values }) => values.key === key);
  const whom = same.flatMap(({ values }) => (values.part ? [values.part] : []));
  const what = `the problem ${key} was ${to.length ? 'muted' : 'unmuted'}`;
  return whom.length ? `${what} for ${listed(whom)}` : what;
}

/** @param {Item} item */
const plainClause = (item) => `the ${subjectText(item.subject)} was ${verbOf(item)}`;

/** @type {Partial<Record<Values['topic'], (item: ValuedItem, all: ValuedItem[]) => string>>} */
const CLAUSES = {
  guest: guestClause,
  guest_address: guestAddressClause,
  guest_hidden: (item) => `${guestLabel(item)} was hidden`,
  guest_shown: (item) => `${guestLabel(item)} was published again`,
  guest_moved: (item) => `${guestLabel(item)} moved from ${item.values.key}`,
  guest_overrides: (item) => `${guestLabel(item)} ${gainsAndLosses(item.values)}`,
  claim: claimClause,
  entry: entryClause,
  device: ({ subject, values: { before, after } }) =>
    after
      ? `a ${subject} was seen (${after.mac})`
      : `the ${subject} was forgotten (${before?.mac})`,
  setting: (item) => `the setting ${item.subject} was ${verbOf(item)}`,
  network_setting: networkClause,
  waiting_setting: ({ to }) =>
    `a change of settings ${to.length ? 'waits' : 'stopped waiting'} for approval`,
  update_key_secret: ({ subject }) => `the ${subject} got a new secret`,
  dnssec_key: (item) => plainClause({ ...item, subject: `DNSSEC ${item.subject}` }),
  publishing: ({ subject, to }) => `${subjectText(subject)} was ${to}`,
  publishing_resumed: ({ subject }) => `${subject} was resumed`,
  unsigned_zone_allowed: ({ subject }) => `${subjectText(subject)} may be unsigned`,
  founding: () => 'the cluster was founded',
  site: ({ subject, to }) => `the ${subject} was ${to}`,
  level: ({ values }) => `the cluster reached level ${values.key}`,
  restore: () => 'a backup was restored',
  clock: () => 'the time was set back',
  member_joined: ({ subject }) => `the ${subject} joined`,
  member_replaced: ({ subject }) => `the ${subject} was replaced`,
  member_removed: ({ subject }) => `the ${subject} was removed`,
  replacement_allowed: ({ subject }) => `the ${subject} may be replaced`,
  recovery: ({ subject }) => `the ${subject} goes on alone`,
  muting: muteClause,
  resolver: ({ subject, to: [to = 'removed'] }) => `the ${subject} was ${to}`,
};

/** @param {ValuedItem[]} records Tells of them if they are one name's one address. */
function addressRecordClause(records) {
  if (records.length !== 1) return undefined;
  const [{ name: owner = '', values }] = records;
  const [from, to] = [values.before, values.after].map((state) => state?.addresses ?? []);
  if (from.length > 1 || to.length > 1 || from[0] === to[0]) return undefined;
  const name = undotted(owner);
  if (!to.length) return `the address ${from} was removed from ${name}`;
  return from.length ? `${name} was moved from ${from} to ${to}` : `${name} was given ${to}`;
}

/** @param {ValuedItem[]} records Reverse names are left out where they merely follow the others. */
function recordClauses(records) {
  const named = records.filter(({ name }) => name);
  const forward = named.filter(({ values }) => values.key !== 'PTR');
  const address = addressRecordClause(forward.filter(({ values }) => values.key !== 'DHCID'));
  if (address) return [address];
  /** @type {Map<string, string>} A change of the data comes after that of its comment. */
  const verbs = new Map();
  for (const item of forward.length ? forward : named) {
    const { topic } = item.values;
    const remark = topic === 'unpublished_record_set' ? ' (not published)' : '';
    const verb = topic === 'record_comment' ? 'changed' : verbOf(item);
    verbs.set(subjectText(item.subject) + remark, verb);
  }
  return [...new Set(verbs.values())].map((verb) => {
    const all = [...verbs.keys()].filter((subject) => verbs.get(subject) === verb);
    return all.length > 1
      ? `the records ${listed(all)} were ${verb}`
      : `the record ${all} was ${verb}`;
  });
}

/**
 * The items that tell what happened, without those that follow from them.
 *
 * @param {ValuedItem[]} items No records.
 */
function leading(items) {
  const networks = items.filter(({ user, values }) => user && values.topic === 'network_setting');
  const cluster = items.filter(({ kind }) => kind === 'cluster');
  const isAddress = (/** @type {ValuedItem} */ { values }) => values.topic === 'guest_address';
  const guests = new Set(items.filter((item) => !isAddress(item)).map(guestOf));
  const rest = items.filter((item) => !isAddress(item) || !guests.has(guestOf(item)));
  const besidesSOA = rest.filter(({ values }) => values.topic !== 'soa');
  return [cluster, networks, besidesSOA].find((some) => some.length) || rest;
}

/** @param {ValuedItem[]} items */
function clausesOf(items) {
  const lead = leading(items.filter(({ kind }) => kind !== 'record'));
  const clauses = lead.map((item) => (CLAUSES[item.values.topic] || plainClause)(item, lead));
  // The cause of what a person asked for is the request's route.
  const isAboutRecords = !lead.length || /^records |^static-zones import/.test(items[0].cause);
  const records = items.filter(({ kind }) => kind === 'record' && isAboutRecords);
  return [...new Set(clauses), ...recordClauses(records)];
}

/** @param {Item} item Of a version before 0.8.0, which stored only texts. */
function textOf({ subject, from, to }) {
  const sides = [from, to].map((side) => side.join(', ') || 'nothing');
  return `${subjectText(subject)}: ${sides.join(' → ')}`;
}

/** @param {Item[]} items All of one command. */
export function storyOf(items) {
  const valued = items.flatMap(({ values, ...item }) => (values ? [{ ...item, values }] : []));
  const all = valued.length ? clausesOf(valued) : items.map(textOf);
  const told = listed(all, (count) => `${amount(count)} more things changed`) || 'records changed';
  const [{ cause, values }] = items;
  if (/\bundo$/.test(cause)) return `A change was undone: ${told}.`;
  const agent = values?.update_key ? `key ${values.update_key}` : values?.requester;
  return sentence(`${told}${agent ? ` by ${agent}` : ''}.`);
}
