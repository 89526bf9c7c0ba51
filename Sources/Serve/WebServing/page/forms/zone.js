// A zone for the operator's own records.

import { ask, field } from '../dialog.js';
import { changeOrReplace } from './change.js';

export function askToAddZone() {
  const hint = 'pipam answers for all names in it, once your resolver forwards the zone.';
  const name = field('Name', 'zone', { required: true, placeholder: 'example.org', hint });
  /** @param {import('../dialog.js').Values} values */
  const act = ({ zone }) =>
    changeOrReplace('/v1/static-zones/add', { zone }, `The zone ${zone} is added.`);
  ask('Add a zone', name, [{ text: 'Add', act }]);
}
