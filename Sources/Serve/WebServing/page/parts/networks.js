// Networks as rows, each below the one that contains it.

import { badge, element, link, meter, muted, table } from '../dom.js';
import { prefixBits } from '../ip.js';
import { networkLink } from '../place.js';
import { amount } from '../words.js';

/** @typedef {import('../types.js').NetworkSummary} Network */

/** @param {Network} network */
export const portsOf = ({ bridges, vlan }) =>
  [...bridges.slice(0, 3), ...(vlan ? [`VLAN ${vlan}`] : [])].join(', ');

/**
 * In the order of a tree, each with those that contain it, the widest first.
 *
 * @param {Network[]} networks
 */
export function nested(networks) {
  const sorted = networks
    .map((network) => ({ network, key: `${network.routing_domain} ${prefixBits(network.prefix)}` }))
    .sort((one, other) => (one.key < other.key ? -1 : 1));
  /** @type {typeof sorted} */
  let path = [];
  return sorted.map((one) => {
    const outer = path.filter(({ key }) => one.key.startsWith(key));
    path = [...outer, one];
    return { network: one.network, outer: outer.map(({ network }) => network) };
  });
}

/** @param {{network: Network, outer: Network[]}} place */
function nameCell({ network, outer }) {
  const { name, prefix, routing_domain: domain, conflicts } = network;
  const cell = element(
    'div',
    { class: outer.length ? 'branch' : '' },
    link(networkLink(network), name || prefix),
    muted(name && ` ${prefix}`, domain !== 'global' && ` in ${domain}`, ' '),
    conflicts > 0 && badge(amount(conflicts, 'conflict'), 'conflict'),
    outer.slice(-1).map((one) => element('span', { class: 'unseen' }, `inside ${one.prefix}`)),
  );
  if (outer.length) cell.style.marginLeft = `${Math.min(outer.length, 6) * 20}px`;
  return cell;
}

/** @param {Network[]} networks */
export function networkTable(networks) {
  const tree = nested(networks);
  return table(
    ['Network', 'On|minor short', 'Domain|minor', 'In use|whole', 'To give out|whole end minor'],
    tree.map(({ network, outer }) => [
      nameCell({ network, outer }),
      portsOf(network),
      network.guest_domain || (network.no_names && muted('No names')),
      network.size > 2 ** 32
        ? amount(network.used)
        : [
            `${amount(network.used)} of ${amount(network.size)}`,
            meter(network.used / network.size),
          ],
      amount(network.available),
    ]),
    tree.map(({ network }) => networkLink(network)),
  );
}
