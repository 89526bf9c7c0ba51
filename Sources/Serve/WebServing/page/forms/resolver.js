// The configuration to copy into a resolver, and the address at which to watch it.

import { get } from '../api.js';
import { ask, choice, field } from '../dialog.js';
import { button, buttons, copy, element } from '../dom.js';
import { change } from './change.js';

/**
 * @param {boolean} offersWatch Whether to ask for an address to watch.
 * @param {string} [first] The name of the recipe to show at first.
 */
export async function askToConnectResolver(offersWatch, first = 'none') {
  /** @type {import('../types.js').RecipeListAnswer} */
  const { recipes } = await get('/v1/resolvers/recipes');
  recipes.sort((one, other) => Number(other.name === first) - Number(one.name === first));
  const text = element('pre', { class: 'recipe mono', tabindex: '0' }, recipes[0].text);
  const titles = recipes.map(({ title }) => title);
  /** @param {string} title */
  const show = (title) => text.replaceChildren(recipes[titles.indexOf(title)].text);
  const hint = 'pipam checks it every five minutes, and tells you when names stop working.';
  /** @param {import('../dialog.js').Values} values */
  const act = ({ address }) =>
    change('/v1/resolvers/watch', { address }, `The resolver ${address} is watched.`);
  ask(
    'Connect a resolver',
    [
      choice('Your resolver', 'kind', titles, show),
      text,
      buttons(button('Copy', () => copy(text.textContent || '', 'the configuration'), 'small')),
      offersWatch &&
        field('Its address', 'address', { required: true, placeholder: '192.168.1.2', hint }),
    ],
    offersWatch ? [{ text: 'Watch', act }] : [],
  );
}
