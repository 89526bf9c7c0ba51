// The names that pipam answers differently from an imported list.

import { andMore, button, element, muted, table } from '../dom.js';
import { send, undoOf } from '../forms/change.js';
import { undotted } from '../words.js';

/** @param {import('../types.js').DifferingName} differing */
function keepButton({ name, records }) {
  const keep = async () => {
    const answers = [];
    for (const { type, data, is_first: isFirst } of records) {
      const request = { name, type, data: [data], replace: true };
      answers.push(await send(isFirst ? '/v1/records/set' : '/v1/records/add', request));
    }
    // In place, so that the other names stay in sight.
    made.replaceWith(muted('Kept ', answers.length === 1 && undoOf(answers[0])));
  };
  const made = button('Use the list', keep, 'small', `Use the list: ${undotted(name)}`);
  return made;
}

/** @param {import('../types.js').EditAnswer} answer A dry run gets no buttons. */
export function differingNames({ differing_names: all, further_differing_names: more, outcome }) {
  if (!all) return [];
  /** @param {string[]} texts */
  const list = (texts) => texts.map(undotted).join(', ');
  const rows = all.map((one) => [
    undotted(one.name),
    list(one.listed),
    ...(one.records.length
      ? [list(one.answered) || 'Unknown', outcome !== 'shown' && keepButton(one)]
      : ['Outside its zones', muted('Keep it in your resolver')]),
  ]);
  return [
    element('p', { class: 'strong' }, 'pipam answers these names differently from the list.'),
    table(['Name', 'In the list', 'In pipam', '|end'], rows),
    andMore(more ?? 0),
  ];
}
