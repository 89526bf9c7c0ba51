// The operator's own records: a form for each type.

import { get } from '../api.js';
import { ask, choice, field, pair } from '../dialog.js';
import { element, line } from '../dom.js';
import { undotted } from '../words.js';
import { askToConfirm, changeOrReplace } from './change.js';

/** @typedef {import('../types.js').FoundRecord} FoundRecord */
/** @typedef {import('../dialog.js').Values} Values */
/** @typedef {Record<string, string> & {label: string}} Part One word of a record's data. */

/** @type {(label: string, value: string, hint: string, max?: string) => Part} */
const number = (label, value, hint, max = '65535') => ({
  ...{ label, value, hint, max },
  ...{ type: 'number', min: '0' },
});

/** @type {(label: string, placeholder: string, hint?: string) => Part} */
const text = (label, placeholder, hint = '') => ({ label, placeholder, hint });

const IS_NAME = 'A name, not an address or URL.';
const LOWEST_FIRST = 'The lowest is tried first.';

/** @type {Record<string, {name: string, about: string, parts: Part[]}>} */
const TYPES = {
  A: {
    name: 'printer',
    about: 'Gives a name an IPv4 address.',
    parts: [text('Data (IPv4 address)', '192.0.2.20')],
  },
  AAAA: {
    name: 'printer',
    about: 'Gives a name an IPv6 address.',
    parts: [text('Data (IPv6 address)', '2001:db8::20')],
  },
  CNAME: {
    name: 'films',
    about: 'Makes a name an alias of another. It can have no other records then.',
    parts: [text('Target', 'jellyfin.example.org', IS_NAME)],
  },
  MX: {
    name: '@',
    about: 'Says which server receives the mail for a domain.',
    parts: [
      number('Priority', '10', LOWEST_FIRST),
      text('Target (mail server)', 'mail.example.org', IS_NAME),
    ],
  },
  TXT: {
    name: '_dmarc',
    about: 'A text, as for SPF, DKIM and DMARC.',
    parts: [text('Data (text)', 'v=spf1 mx -all', 'Needs no quotes; a long one is split.')],
  },
  SRV: {
    name: '_ldap._tcp',
    about: 'Says which server and port a service is at.',
    parts: [
      number('Priority', '10', LOWEST_FIRST),
      number('Weight', '0', 'Among equals.'),
      number('Port', '', ''),
      text('Target', 'ldap.example.org', IS_NAME),
    ],
  },
  PTR: {
    name: '192.0.2.20',
    about: 'Gives an address its name. Put the address in the first field.',
    parts: [text('Target', 'printer.example.org', IS_NAME)],
  },
  CAA: {
    name: '@',
    about: 'Says which CA may issue certificates for a domain.',
    parts: [
      number('Flags', '0', '128 is critical.', '255'),
      { label: 'Tag', value: 'issue', hint: 'issue, issuewild or iodef.' },
      text('Value', 'letsencrypt.org'),
    ],
  },
  NS: {
    name: 'k8s',
    about: 'Delegates a domain below the zone to another server.',
    parts: [text('Target (name server)', 'ns1.example.org', IS_NAME)],
  },
};

/** @param {string} type */
const partsOf = (type) => (TYPES[type] || { parts: [text('Data', '')] }).parts;

/**
 * @param {string} type
 * @param {string[]} [words] What the fields have at first.
 */
function dataFields(type, words = []) {
  const fields = partsOf(type).map(({ label, ...attributes }, place) =>
    field(label, `data${place}`, {
      ...attributes,
      value: words[place] || attributes.value,
      required: true,
    }),
  );
  return line(pair(fields.slice(0, -1)), fields.slice(-1));
}

/**
 * @param {string} type
 * @param {Values} values
 */
const dataOf = (type, values) => partsOf(type).map((_, place) => values[`data${place}`]);

/** @param {{ttl?: number, comment?: string}} record */
const commonFields = ({ ttl, comment }) =>
  pair(
    field('TTL in seconds', 'ttl', { type: 'number', min: '0', value: String(ttl ?? '') }),
    field('Why, for the history', 'comment', { maxlength: '200', value: comment }),
  );

/** @param {Values} values */
const commonOf = ({ ttl, comment }) => ({
  ttl: ttl ? Number(ttl) : undefined,
  comment: comment || undefined,
});

/**
 * Completes names that cannot be whole: "@", "www", "*.apps", "mail._domainkey".
 *
 * @param {string} name
 * @param {string} [zone]
 */
function wholeName(name, zone) {
  if (!zone || !/^(\*\.)?[^.:]+$|\._[^.]+$/.test(name)) return name;
  return name === '@' ? zone : `${name}.${zone}`;
}

export async function askToAddRecord() {
  /** @type {import('../types.js').ZoneListAnswer} */
  const { zones } = await get('/v1/zones');
  const forward = zones.filter((zone) => !zone.is_reverse);
  forward.sort((one, other) => other.records - one.records);
  const zoneNames = forward.map((zone) => undotted(zone.name));
  const hint = 'A whole name, a short one in the zone, or @ for the zone itself.';
  const name = field('Name', 'name', { required: true, autofocus: true, hint });
  const [about, data] = [element('p', { class: 'muted' }), line()];
  /** @param {string} type */
  const choose = (type) => {
    about.textContent = TYPES[type].about;
    data.replaceChildren(dataFields(type));
    name.querySelectorAll('input').forEach((input) => (input.placeholder = TYPES[type].name));
  };
  choose('A');
  /** @param {Values} values */
  const act = (values) => {
    const { type, zone } = values;
    const whole = zoneNames.includes(values.name) ? values.name : wholeName(values.name, zone);
    const request = { name: whole, type, data: dataOf(type, values), ...commonOf(values) };
    return changeOrReplace('/v1/records/add', request, `${whole} ${type} is added.`);
  };
  const kinds = pair(
    choice('Type', 'type', Object.keys(TYPES), choose),
    zoneNames.length > 0 && choice('Zone', 'zone', zoneNames),
  );
  ask('Add a record', [kinds, about, name, data, commonFields({})], [{ text: 'Add', act }]);
}

/**
 * Replaces one value of a set, unless somebody has changed the set since it was shown.
 *
 * @param {FoundRecord} set
 * @param {string} data
 */
export async function askToEditRecord({ name, type, version, comment }, data) {
  /** @type {import('../types.js').RecordListAnswer} */
  const { records } = await get('/v1/records', { name, type });
  const [words, count] = [data.split(' '), partsOf(type).length];
  const parts = [...words.slice(0, count - 1), words.slice(count - 1).join(' ')];
  /** @param {Values} values */
  const act = (values) => {
    const request = { name, type, version, old: [data], data: dataOf(type, values) };
    // Every record has a TTL, so only the comment can be erased.
    const common = { ...commonOf(values), comment: values.comment };
    const kept = values.ttl ? '' : ' Its TTL stays as it was.';
    const done = `${undotted(name)} ${type} is changed.${kept}`;
    return changeOrReplace('/v1/records/set', { ...request, ...common }, done);
  };
  ask(
    `Edit ${undotted(name)} ${type}`,
    [dataFields(type, parts), commonFields({ ttl: records[0]?.ttl, comment })],
    [{ text: 'Save', act }],
  );
}

/**
 * Shows what would go, and removes no other version than that.
 *
 * @param {FoundRecord} set
 * @param {string} data
 */
export function askToRemoveRecord({ name, type, version, data: all }, data) {
  const request = { name, type, version, data: all.length > 1 ? [data] : undefined };
  return askToConfirm('/v1/records/remove', request, {
    question: `Remove ${undotted(name)}?`,
    verb: 'Remove',
    done: `${undotted(name)} ${type} is removed.`,
  });
}
