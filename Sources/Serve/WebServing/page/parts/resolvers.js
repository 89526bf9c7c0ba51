// The watched resolvers, and the step of connecting one.

import { ago, aside, button, element, line, section, state, table } from '../dom.js';
import { change } from '../forms/change.js';
import { askToConnectResolver } from '../forms/resolver.js';
import { sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').StatusAnswer} Status */

/** A check that fails sends no event, so the view looks again until there is a first result. */
const LOOK_AGAIN_MILLISECONDS = 3000;
let lookAgainTimer = 0;

/** @param {boolean} mayChange */
export function resolverStep(mayChange) {
  const connect = () => askToConnectResolver(mayChange);
  const dismiss = () => change('/v1/resolvers/dismiss', {}, 'The step is dismissed.');
  const item = element(
    'li',
    {},
    element('button', { type: 'button', class: 'cause', click: connect }, 'Connect your resolver'),
    button('Show how', connect, 'small'),
    mayChange && button('Dismiss', dismiss, 'small'),
  );
  return element(
    'section',
    { class: 'strip', 'aria-label': 'Next step', 'data-key': 'step' },
    element('h2', {}, 'Next step'),
    element('ul', {}, item),
  );
}

/** @param {import('../types.js').ResolverZone} zone */
function zoneLine({ name, state: word, message }) {
  const text = `${undotted(name)}: ${word.replace('_', ' ')}`;
  if (word === 'answers') return line(state(text, 'good'));
  return line(state(text, word === 'failing' ? 'warn' : 'off'), aside(sentence(message || '')));
}

/**
 * @param {Status} status
 * @param {boolean} mayChange
 */
export function resolverSection({ resolvers = [] }, mayChange) {
  clearTimeout(lookAgainTimer);
  if (resolvers.some((resolver) => !resolver.checked_at)) {
    const look = () => window.dispatchEvent(new Event('changed'));
    lookAgainTimer = window.setTimeout(look, LOOK_AGAIN_MILLISECONDS);
  }
  const rows = resolvers.map(({ address, checked_at: checked, zones }) => {
    const act = () =>
      change('/v1/resolvers/unwatch', { address }, `${address} is no longer watched.`);
    return [
      address,
      checked ? zones.map(zoneLine) : state('Not checked yet', 'off'),
      ago(checked),
      mayChange && button('Unwatch', act, 'small', `Unwatch: ${address}`),
    ];
  });
  const keys = resolvers.map(({ address }) => address);
  const connect = button('Connect a resolver', () => askToConnectResolver(mayChange), 'small');
  return section(
    'Resolvers',
    rows.length > 0 && table(['Resolver', 'Zones', 'Checked|minor', '|end'], rows, keys),
    element('p', { class: 'more' }, connect),
  );
}
