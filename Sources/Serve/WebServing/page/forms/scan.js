// Asking every address of a network whether a device has it.

import { get, post } from '../api.js';
import { ask } from '../dialog.js';
import { aside, button, copyable, element, table } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { amount } from '../words.js';
import { askToEditEntry, askToNameDevice } from './address.js';

/**
 * The result of a scan does not say whether an address has its entry already.
 *
 * @param {import('../types.js').ScannedDevice} device
 * @param {import('../types.js').NetworkSummary} network
 */
async function askToName(device, { prefix, routing_domain }) {
  const query = { network: prefix, routing_domain, from: device.address, limit: 1 };
  /** @type {import('../types.js').NetworkAnswer} */
  const { rows } = await get('/v1/networks/addresses', query);
  const entry = [rows[0].holder, ...rows[0].others].find((use) => use?.fingerprint !== undefined);
  const place = { address: device.address, routing_domain };
  return entry ? askToEditEntry(place, entry) : askToNameDevice(place, device);
}

/**
 * @param {import('../types.js').ScannedDevice[]} devices
 * @param {import('../types.js').NetworkSummary} network
 */
function deviceTable(devices, network) {
  const rows = devices.map((device) => [
    [copyable(device.address), aside(copyable(device.mac))],
    [device.vendor, device.reported_name && aside(device.reported_name)],
    button('Name it', () => askToName(device, network), 'small', `Name it ${device.address}`),
  ]);
  return table(['Address|whole', 'Maker, and router’s name', '|end'], rows);
}

/** @param {import('../types.js').NetworkSummary} network */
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
      devices.length > 0 ? [deviceTable(devices, network)] : [],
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
