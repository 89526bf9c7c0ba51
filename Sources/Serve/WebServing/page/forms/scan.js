// Asking every address of a network whether a device has it.

import { get, post } from '../api.js';
import { ask } from '../dialog.js';
import { aside, button, copyable, element, table } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { dnsNameOf } from '../parts/addresses.js';
import { amount, undotted } from '../words.js';
import { askToEditEntry, askToNameDevice } from './address.js';

/** @typedef {import('../types.js').NetworkSummary} Network */
/** @typedef {import('../types.js').ScannedDevice} Device */

/** As `NetworkScanRequest.addressLimit`. */
const SCANNED_ADDRESSES = 1024;

/**
 * Whether ARP can cover the network. A scan also needs a host with an address in it, which the
 * API tells only by refusing.
 *
 * @param {Network} network
 */
export const isScannable = ({ prefix, routing_domain }) =>
  routing_domain === 'global' &&
  !prefix.includes(':') &&
  2 ** (32 - Number(prefix.split('/')[1])) <= SCANNED_ADDRESSES;

/**
 * @param {Device} device
 * @param {Network} network
 * @param {import('../types.js').AddressRow} [row] What else is known of its address.
 */
function deviceCells(device, { routing_domain }, row) {
  const { address, mac, vendor, reported_name: reported } = device;
  const place = { address, routing_domain };
  const entry = row && [row.holder, ...row.others].find((use) => use?.fingerprint !== undefined);
  const name = row && dnsNameOf(row);
  const text = name ? 'Edit' : 'Name it';
  const act = () => (entry ? askToEditEntry(place, entry) : askToNameDevice(place, device));
  return [
    [copyable(address), aside(copyable(mac))],
    [name && element('div', { class: 'strong' }, undotted(name)), vendor, aside(reported)],
    (entry || !name) && button(text, act, 'small', `${text} ${address}`),
  ];
}

/**
 * The result of a scan does not say which addresses have names, so this asks for them.
 *
 * @param {Device[]} devices
 * @param {Network} network
 */
async function deviceTable(devices, network) {
  const { prefix, routing_domain } = network;
  const query = { network: prefix, routing_domain, limit: SCANNED_ADDRESSES };
  /** @type {import('../types.js').NetworkAnswer} */
  const { rows } = await get('/v1/networks/addresses', query);
  const known = new Map(rows.map((row) => [row.address, row]));
  const cells = devices.map((device) => deviceCells(device, network, known.get(device.address)));
  return table(['Address|whole', 'Name, maker, and router’s name', '|end'], cells);
}

/** @param {Network} network */
export function askToScan(network) {
  const { prefix, routing_domain } = network;
  const progress = element('p', { role: 'status' });
  const act = async () => {
    /** @type {import('../types.js').NetworkScanAnswer[]} */
    const steps = [];
    /** @type {string | undefined} */
    let from;
    progress.textContent = 'Asking…';
    do {
      steps.push(await post('/v1/networks/scan', { network: prefix, routing_domain, from }));
      const { asked, total, next, host } = steps[steps.length - 1];
      progress.textContent = `${host} has asked ${amount(asked)} of ${amount(total)} addresses.`;
      from = next;
    } while (from && dialog.open);
    const devices = steps.flatMap((step) => step.devices);
    const proxies = [...new Set(steps.flatMap((step) => step.proxies))];
    report(`${progress.textContent} ${amount(devices.length, 'device')} answered.`, [
      warningNotes(proxies.map((mac) => `${mac} answers for other addresses, and is left out`)),
      devices.length > 0 ? [await deviceTable(devices, network)] : [],
    ]);
  };
  const text =
    'A host asks for each address once, by ARP, and your router for the names of the devices. ' +
    'Devices that answer appear on the map.';
  const dialog = ask(
    `Scan ${prefix}?`,
    [element('p', {}, text), progress],
    [{ text: 'Scan', act }],
  );
}
