// Asking every address of a network whether a device has it.

import { post } from '../api.js';
import { ask } from '../dialog.js';
import { copyable, element, table } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { amount } from '../words.js';

/** @param {import('../types.js').NetworkSummary} network */
export function askToScan({ prefix, routing_domain }) {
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
    const rows = devices.map(({ address, mac }) => [copyable(address), copyable(mac)]);
    const proxies = [...new Set(steps.flatMap((step) => step.proxies))];
    report(`${progress.textContent} ${amount(devices.length, 'device')} answered.`, [
      warningNotes(proxies.map((mac) => `${mac} answers for other addresses, and is left out`)),
      rows.length > 0 ? [table(['Address', 'MAC address'], rows)] : [],
    ]);
  };
  const text = 'A host asks for each address once, by ARP. Devices that answer appear on the map.';
  const dialog = ask(
    `Scan ${prefix}?`,
    [element('p', {}, text), progress],
    [{ text: 'Scan', act }],
  );
}
