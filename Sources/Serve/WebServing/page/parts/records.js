// The records of the operator, Foreman and keys as rows.

import { aside, badge, button, buttons, copyable, folded, line, muted, table } from '../dom.js';
import { askToRemoveKeyRecord } from '../forms/leases.js';
import { askToEditRecord, askToRemoveRecord } from '../forms/record.js';
import { undotted } from '../words.js';

/** @typedef {import('../types.js').FoundRecord} RecordSet */
/** @typedef {{set: RecordSet, data: string}} Row */

/** @param {RecordSet[]} sets */
export const recordsOf = (sets) => sets.flatMap((set) => set.data.map((data) => ({ set, data })));

/** @param {RecordSet} set */
export const sourceOf = ({ key, is_provisioned: isProvisioned }) =>
  key ? `Key ${key}` : isProvisioned ? 'Foreman’s' : 'Your own';

/** @param {RecordSet} set */
const dayOf = ({ last_written: seconds }) =>
  seconds !== undefined && aside(`Written ${new Date(seconds * 1000).toISOString().slice(0, 10)}`);

/**
 * @param {Row[]} records
 * @param {boolean} mayChange
 * @param {(row: Row, what: string) => Node} [tickBox] Stands before each that can be removed.
 */
export function recordTable(records, mayChange, tickBox) {
  const made = table(
    [`Name|name${tickBox ? ' ticks' : ''}`, 'Type|whole', 'Data|wide', '|end'],
    records.map(({ set, data }) => {
      const what =
        `${undotted(set.name)} ${set.type}${set.data.length > 1 ? ` ${data}` : ''}` +
        (set.key ? ` of key ${set.key}` : '');
      const mayRemove = mayChange && (!set.is_provisioned || set.last_written !== undefined);
      const remove = set.key ? askToRemoveKeyRecord : askToRemoveRecord;
      const remark = set.covered_by ? `Not published: covered by ${set.covered_by}` : set.comment;
      const actions = buttons(
        set.is_provisioned
          ? muted(sourceOf(set))
          : mayChange && button('Edit', () => askToEditRecord(set, data), 'small', `Edit ${what}`),
        mayRemove && button('Remove', () => remove(set, data), 'small', `Remove ${what}`),
      );
      return [
        line(mayRemove && tickBox?.({ set, data }, what), copyable(undotted(set.name))),
        badge(set.type),
        [folded(data), remark && aside(remark), dayOf(set)],
        (mayChange || set.is_provisioned) && actions,
      ];
    }),
    records.map(({ set, data }) => `${set.name} ${set.type} ${data} ${sourceOf(set)}`),
  );
  made.className = 'stacks';
  return made;
}
