// How full the networks are.

import { get } from '../api.js';
import { button, buttons, element, link, nothing, title } from '../dom.js';
import { askToImport } from '../forms/import.js';
import { askToDeclareNetwork } from '../forms/network.js';
import { networkTable } from '../parts/networks.js';

/** @param {import('../place.js').Place} place */
export async function networkListView({ session }) {
  /** @type {import('../types.js').NetworkListAnswer} */
  const { networks } = await get('/v1/networks');
  return [
    title(
      'Networks',
      'Networks that you declared, and those found on hosts and guests.',
      buttons(
        session.may_change && [
          button('Add a network', () => askToDeclareNetwork(), 'primary'),
          button('Import', askToImport),
        ],
        element(
          'a',
          { class: 'button', href: '/v1/addresses/export', download: 'addresses.csv' },
          'Export CSV',
        ),
      ),
    ),
    element(
      'section',
      {},
      networks.length ? networkTable(networks) : nothing('No network is known yet.'),
      element('p', { class: 'more' }, link('#/topology', 'Bridges and VLANs', '')),
    ),
  ];
}
