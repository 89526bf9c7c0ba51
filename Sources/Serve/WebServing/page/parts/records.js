// The records of the operator, Foreman and keys as rows.

import { aside, badge, button, buttons, copyable, folded, line, muted, table } from '../dom.js';
import { askToEditRecord, askToRemoveRecord } from '../forms/record.js';
import { undotted } from '../words.js';

/** @typedef {import('../types.js').FoundRecord} RecordSet */
/** @typedef {{set: RecordSet, data: string}} Row */

/** @param {RecordSet[]} sets */
export const recordsOf = (sets) => sets.flatMap((set) => set.data.map((data) => ({ set, data })));

/** @param {RecordSet} set */
export const sourceOf = ({ key, is_provisioned: isProvisioned }) =>
  key ? `Key ${key}` : isProvisioned ? 'Foreman’s' : 'Your own';

/**
 * @param {Row[]} records
 * @param {boolean} mayChange
 * @param {(row: Row, what: string) => Node} [tickBox] Stands before each of the operator's own.
 */
export function recordTable(records, mayChange, tickBox) {
  const made = table(
    [`Name|name${tickBox ? ' ticks' : ''}`, 'Type|whole', 'Data|wide', '|end'],
    records.map(({ set, data }) => {
      const what = `${undotted(set.name)} ${set.type}${set.data.length > 1 ? ` ${data}` : ''}`;
      const remark = set.covered_by ? `Not published: covered by ${set.covered_by}` : set.comment;
      const actions = buttons(
        button('Edit', () => askToEditRecord(set, data), 'small', `Edit ${what}`),
        button('Remove', () => askToRemoveRecord(set, data), 'small', `Remove ${what}`),
      );
      return [
        line(!set.is_provisioned && tickBox?.({ set, data }, what), copyable(undotted(set.name))),
        badge(set.type),
        [folded(data), remark && aside(remark)],
        set.is_provisioned ? muted(sourceOf(set)) : mayChange && actions,
      ];
    }),
    records.map(({ set, data }) => `${set.name} ${set.type} ${data} ${sourceOf(set)}`),
  );
  made.className = 'stacks';
  return made;
}
