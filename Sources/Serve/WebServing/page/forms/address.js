// What the map does with an address.

import { post } from '../api.js';
import { ask, field } from '../dialog.js';
import { copyable, element, facts } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { undotted } from '../words.js';
import { changeOrReplace } from './change.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../dialog.js').Values} Values */

const CLAIM_SECONDS = 7 * 86400;

/**
 * @param {string} address
 * @param {Network} network
 * @param {string} key
 */
async function claim(address, network, key) {
  /** @type {import('../types.js').AddressAnswer} */
  const { guest, warning } = await post('/v1/addresses/claim', {
    ...{ subnet: network.prefix, routing_domain: network.routing_domain, key, address },
    ...{ strategy: 'exact', follow_guest: true, ttl_seconds: CLAIM_SECONDS },
  });
  const warnings = () => warningNotes(warning ? [warning] : []);
  report(`${address} is claimed for ${key}.`, warnings());
  if (!guest) return;
  const settings = facts([
    ['For a VM’s cloud-init', copyable(guest.ipconfig)],
    ['For a container’s interface', copyable(guest.net)],
  ]);
  ask(`${address} is claimed`, [...warnings(), settings], []);
}

/**
 * @param {string} address
 * @param {Network} network
 */
export function askToUseAddress(address, network) {
  const domain = undotted(network.domain || '');
  /** @param {Values} values */
  const record = ({ name }) => {
    const whole = name.includes('.') || !domain ? name : `${name}.${domain}`;
    const request = { name: whole, type: address.includes(':') ? 'AAAA' : 'A', data: [address] };
    return changeOrReplace('/v1/records/add', request, `${whole} has ${address}.`);
  };
  const text =
    'A claim keeps it for a new guest: for a week, and then as long as the guest has it. ' +
    `A record names a device${domain && ` in ${domain}`}.`;
  ask(
    `Use ${address}`,
    [element('p', { class: 'muted' }, text), field('Name', 'name', { required: true })],
    [
      { text: 'Claim', act: ({ name }) => claim(address, network, name) },
      { text: 'Add a record', style: 'plain', act: record },
    ],
  );
}
