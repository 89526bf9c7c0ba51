// What one command did, in a sentence. The history keeps only subjects with their values before and
// after, as `AppliedStep.items` words them.

import { amount, sentence, undotted } from '../words.js';
import { subjectText } from './steps.js';

/** @typedef {import('../types.js').HistoryItem} Item */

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

/** @param {Item} item Its values are phrases such as "alias www". */
function gainsAndLosses({ from, to }) {
  /** @type {(verb: string, these: string[], others: string[]) => string | false} */
  const only = (verb, these, others) => {
    const phrases = these.filter((one) => !others.includes(one) && one !== 'kept').map(labelled);
    return phrases.length > 0 && `${verb} ${listed(phrases)}`;
  };
  const parts = [only('got', to, from), only('lost', from, to)];
  return parts.filter(Boolean).join(', and ') || 'was changed';
}

/** @param {string} phrase An entry's name, MAC address and note do not say what they are. */
function labelled(phrase) {
  if (phrase.startsWith('"')) return `the note ${phrase}`;
  if (phrase.includes(' ')) return `the ${undotted(phrase)}`;
  return phrase.endsWith('.') ? `the name ${undotted(phrase)}` : `the MAC address ${phrase}`;
}

/** @param {Item} item */
function guestClause(item) {
  const [{ subject }, [from = ''], [to = '']] = [item, item.from, item.to];
  if (item.address) return to ? `${to} got the ${subject}` : `${from} gave up the ${subject}`;
  const guest = item.guest_name ? `${subject} (${item.guest_name})` : subject;
  if (to === 'shown') return `${guest} was published again`;
  if (/^hidden(:|$)/.test(to)) return `${guest} was hidden`;
  const [before, after] = [from, to].map((text) => /^(.*) on (\S+)$/.exec(text));
  if (!after) {
    const end = item.user ? 'forgotten' : 'destroyed';
    return before ? `${subject} (${before[1]}) was ${end}` : `${guest} ${gainsAndLosses(item)}`;
  }
  if (!before) return `${subject} (${after[1]}) appeared on ${after[2]}`;
  if (before[1] !== after[1]) return `${subject} was renamed from ${before[1]} to ${after[1]}`;
  return `${subject} (${after[1]}) moved from ${before[2]} to ${after[2]}`;
}

/** @type {(item: Item, all: Item[]) => string} */
function addressClause(item, all) {
  const { subject, address, name, from, to } = item;
  if (!subject.startsWith('entry ')) {
    if (to.length) return `the ${subject} was claimed for ${to[0]}`;
    return item.user ? `the ${subject} was released` : `the claim on the ${subject} ended`;
  }
  const [verb, what] = [verbOf(item), name ? `the entry ${undotted(name)}` : 'the entry'];
  if (verb === 'changed') return `${what} at ${address} ${gainsAndLosses(item)}`;
  const other = all.length === 2 && all.find((one) => one.name === name && verbOf(one) !== verb);
  if (!other) return `${what} at ${address} was ${verb}`;
  const [source, target] = from.length ? [item, other] : [other, item];
  return `${what} moved from ${source.address} to ${target.address}`;
}

/** @type {(item: Item, all: Item[]) => string} */
function settingClause(item, all) {
  const { subject, to } = item;
  if (subject.endsWith('(waits for approval)')) {
    return `a change of settings ${to.length ? 'waits' : 'stopped waiting'} for approval`;
  }
  if (to[0] === 'new secret') return `the ${subject} got a new secret`;
  if (subject.startsWith('key ')) return `the ${subject} was ${verbOf(item)}`;
  const [, network] = /^network\.(.+)\.\w+$/.exec(subject) || [];
  if (!network) return `the setting ${subject} was ${verbOf(item)}`;
  const prefix = all.find((one) => one.subject === `network.${network}.prefix`);
  return `the network ${network} was ${prefix ? verbOf(prefix) : 'changed'}`;
}

/** @param {Item[]} items Of one code, with subjects such as "problem guest_no_agent 101". */
function muteClause(items) {
  const [{ subject, to }] = items;
  const whom = items.map((one) => one.subject.split(' ').slice(2).join(' '));
  const what = `the problem ${subject.split(' ')[1]} was ${to.length ? 'muted' : 'unmuted'}`;
  return whom[0] ? `${what} for ${listed(whom)}` : what;
}

/** @param {Item} item */
function clusterClause({ subject, to: [to = 'removed'] }) {
  if (subject.startsWith('cluster ')) return 'the cluster was founded';
  if (subject === 'level') return `the cluster reached level ${to}`;
  if (subject === 'backup') return 'a backup was restored';
  if (to.startsWith('node ')) return `the ${subject} was replaced`;
  return `the ${subject} ${/^(joined|may |goes )/.test(to) ? '' : 'was '}${to}`;
}

/** @param {Item} item */
const plainClause = (item) => `the ${subjectText(item.subject)} was ${verbOf(item)}`;

/** @type {Record<string, (item: Item, all: Item[]) => string>} By the kind of item. */
const CLAUSES = {
  guest: guestClause,
  claim: addressClause,
  setting: settingClause,
  cluster: clusterClause,
  device: ({ subject, from, to }) =>
    to.length ? `a ${subject} was seen (${to})` : `the ${subject} was forgotten (${from})`,
  publishing: ({ subject, to: [to] }) =>
    `${subjectText(subject)} was ${to === 'on' ? 'resumed' : to}`,
  key: (item) => plainClause({ ...item, subject: `DNSSEC ${item.subject}` }),
};

/** @param {Item[]} records Tells of them if they are one name's one address, as a lease is. */
function addressRecordClause(records) {
  if (records.length !== 1) return undefined;
  const [{ subject, from, to }] = records;
  const [, name] = /^(\S+)\. (?:A|AAAA)$/.exec(subject) || [];
  if (!name || ![from, to].every((side) => /^[\da-f.:]*$/.test(`${side}`))) return undefined;
  if (!to.length) return `the address ${from} was removed from ${name}`;
  return from.length ? `${name} was moved from ${from} to ${to}` : `${name} was given ${to}`;
}

/** @param {Item[]} records Reverse names are left out where they merely follow the others. */
function recordClauses(records) {
  const named = records.filter(({ name }) => name);
  const forward = named.filter(({ subject }) => !subject.endsWith(' PTR'));
  const address = addressRecordClause(forward.filter(({ subject }) => !subject.endsWith(' DHCID')));
  if (address) return [address];
  /** @type {Map<string, string>} A change of the data comes after that of its comment. */
  const verbs = new Map();
  for (const item of forward.length ? forward : named) {
    const [value = ''] = [...item.from, ...item.to];
    const remark = /, (not published|covered by [^"]*)$/.test(value) ? ' (not published)' : '';
    const verb = value.startsWith('comment "') ? 'changed' : verbOf(item);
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
 * @param {Item[]} items No records.
 */
function leading(items) {
  const networks = items.filter(({ subject, user }) => user && subject.startsWith('network.'));
  const cluster = items.filter(({ kind }) => kind === 'cluster');
  const guests = new Set(items.map(({ subject }) => subject));
  const rest = items.filter(({ address, guest }) => !address || !guests.has(`guest ${guest}`));
  const besidesSOA = rest.filter(({ subject }) => !subject.startsWith('SOA of '));
  return [cluster, networks, besidesSOA].find((some) => some.length) || rest;
}

/** @param {Item[]} items All of one command. */
export function storyOf(items) {
  const [{ cause }] = items;
  const lead = leading(items.filter(({ kind }) => kind !== 'record'));
  const clauses = lead[0]?.subject.startsWith('problem ')
    ? [muteClause(lead)]
    : new Set(lead.map((item) => (CLAUSES[item.kind] || plainClause)(item, lead)));
  const isAboutRecords = !lead.length || /^records |^static-zones import/.test(cause);
  const records = items.filter(({ kind }) => kind === 'record' && isAboutRecords);
  const all = [...clauses, ...recordClauses(records)];
  const told = listed(all, (count) => `${amount(count)} more things changed`) || 'records changed';
  if (/\bundo$/.test(cause)) return `A change was undone: ${told}.`;
  const [, agent] = /^(?:update with|asked for by) (.*)/.exec(cause) || [];
  return sentence(`${told}${agent ? ` by ${agent}` : ''}.`);
}
