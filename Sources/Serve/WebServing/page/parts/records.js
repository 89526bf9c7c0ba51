// The records of the operator, Foreman and keys as rows.

import { aside, badge, button, buttons, copyable, folded, muted, table } from '../dom.js';
import { askToEditRecord, askToRemoveRecord } from '../forms/record.js';
import { undotted } from '../words.js';

/**
 * @param {import('../types.js').FoundRecord[]} sets
 * @param {boolean} mayChange
 */
export function recordTable(sets, mayChange) {
  const records = sets.flatMap((set) => set.data.map((data) => ({ set, data })));
  const made = table(
    ['Name|name', 'Type|whole', 'Data|wide', '|end'],
    records.map(({ set, data }) => {
      const what = `${undotted(set.name)} ${set.type}${set.data.length > 1 ? ` ${data}` : ''}`;
      const remark = set.covered_by ? `Not published: covered by ${set.covered_by}` : set.comment;
      const actions = buttons(
        button('Edit', () => askToEditRecord(set, data), 'small', `Edit ${what}`),
        button('Remove', () => askToRemoveRecord(set, data), 'small', `Remove ${what}`),
      );
      return [
        copyable(undotted(set.name)),
        badge(set.type),
        [folded(data), remark && aside(remark)],
        set.is_provisioned ? muted(set.key ? `Key ${set.key}` : 'Foreman’s') : mayChange && actions,
      ];
    }),
    records.map(({ set, data }) => `${set.name} ${set.type} ${data}`),
  );
  made.className = 'stacks';
  return made;
}
