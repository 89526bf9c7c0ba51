// Each host's guests, VLANs, bridges and uplinks, from left to right.

import { get } from '../api.js';
import { aside, badge, element, line, note, nothing, section, title } from '../dom.js';
import { guestLink } from '../place.js';
import { amount } from '../words.js';

/** @typedef {import('../types.js').TopologyHost} HostLinks */

const GUESTS_SHOWN = 24;

export async function topologyView() {
  /** @type {import('../types.js').TopologyAnswer} */
  const { hosts } = await get('/v1/topology', { per_group: GUESTS_SHOWN });
  return [
    title('Topology', 'From the guests over VLANs and bridges to the NICs that lead out.'),
    ...(hosts.length
      ? hosts.map(hostSection)
      : [element('section', {}, nothing('No host is known yet.'))]),
  ];
}

/** @param {HostLinks} host */
function hostSection(host) {
  const own = host.links.filter((link) => link.type.endsWith('bridge')).map((link) => link.name);
  const bridges = [...new Set([...(host.groups || []).map((group) => group.bridge), ...own])];
  const drifts = host.interfaces
    .filter((card) => card.drift)
    .map((card) =>
      note(
        [
          element('a', { class: 'strong', href: guestLink(card) }, card.name || card.vmid),
          ` ${card.key}: ${card.drift}`,
        ],
        '',
        true,
      ),
    );
  return section(
    host.name,
    !host.is_reported &&
      aside('The host has not reported its links, so this is what is configured.'),
    host.has_pending_changes &&
      note('Its network was changed in Proxmox, and the change is not applied.', '', false),
    drifts,
    bridges.map((bridge) => bridgePicture(host, bridge)),
  );
}

/**
 * @param {HostLinks} host
 * @param {string | undefined} bridge
 */
function bridgePicture(host, bridge) {
  const cards = host.interfaces.filter((card) => card.bridge === bridge);
  const ports = host.links
    .filter((link) => bridge && link.master === bridge)
    .map((link) => link.name);
  const uplinks = [...new Set([...cards.flatMap((card) => card.uplinks), ...ports])];
  const vlans = (host.groups || [])
    .filter((group) => group.bridge === bridge)
    .map(({ vlan, count, has_uplink }) => {
      const shown = cards.filter((card) => card.vlan === vlan);
      const guests = shown.map((card) =>
        element(
          'a',
          { href: guestLink(card) },
          badge(
            `${card.drift ? '! ' : ''}${card.name || card.vmid}`,
            card.drift ? 'conflict' : 'guest',
          ),
        ),
      );
      const isCutOff = has_uplink === false && uplinks.length > 0;
      const reason = shown.find((card) => card.lost_replies)?.lost_replies;
      return element(
        'li',
        {},
        aside(
          vlan ? `VLAN ${vlan}` : 'Untagged',
          isCutOff ? ', no uplink' : '',
          reason ? `: ${reason}` : '',
        ),
        line(
          guests,
          count > shown.length &&
            element('span', { class: 'muted' }, ` and ${amount(count - shown.length)} more`),
        ),
      );
    });
  /**
   * @param {string} kind
   * @param {string} name Empty if there is none.
   */
  const box = (kind, name, absent = 'None') =>
    element(
      'div',
      { class: name ? 'box' : 'box is-absent' },
      aside(kind),
      element('div', { class: name ? 'strong' : 'muted' }, name || absent),
    );
  const wire = () => element('div', { class: 'wire' });
  return element(
    'div',
    { class: 'bridge' },
    element('ul', { class: 'vlans' }, vlans.length ? vlans : element('li', {}, aside('No guests'))),
    wire(),
    box('Bridge', bridge || ''),
    wire(),
    box('Uplink', uplinks.join(', '), host.is_reported ? 'None' : 'Not known'),
  );
}
