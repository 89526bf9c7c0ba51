// What is due at the providers, and its approval.

import { Failure, get, post } from '../api.js';
import { ask } from '../dialog.js';
import {
  amount,
  aside,
  badge,
  button,
  element,
  line,
  note,
  nothing,
  sentence,
  table,
  title,
  toast,
  undotted,
} from '../dom.js';

/** @typedef {import('../types.js').Plan} Plan */
/** @typedef {import('../types.js').Step} Step */

const LISTED = 100;

/** @param {Step} step */
const actionOf = (step) => step.action || (step.to.length ? 'change' : 'remove');

/** @param {Step} step */
const isRemoval = (step) => actionOf(step) === 'remove';

/** @param {Plan} plan */
const stepsOf = (plan) => plan.groups.flatMap((group) => group.steps);

/** @param {Step[]} steps Removals come first. */
export function stepTable(steps) {
  const ordered = [...steps.filter(isRemoval), ...steps.filter((step) => !isRemoval(step))];
  return line(
    table(
      ['Step|whole', 'Name', 'Data'],
      ordered.slice(0, LISTED).map((step) => [
        badge(sentence(actionOf(step)), isRemoval(step) ? 'conflict' : 'record'),
        [element('div', { class: 'mono' }, undotted(step.name)), aside(step.type)],
        element(
          'span',
          { class: 'mono' },
          [step.from, step.to]
            .map((side) => side.join(', '))
            .filter(Boolean)
            .join(' → '),
        ),
      ]),
    ),
    steps.length > LISTED &&
      element(
        'p',
        { class: 'more' },
        `And ${amount(steps.length - LISTED)} more; pipamctl plan show lists all.`,
      ),
  );
}

/** @param {import('../types.js').Place} place */
export async function planView(place) {
  /** @type {{plans: Plan[], settings?: object}} */
  const { plans, settings } = await get('/v1/plan');
  const due = plans.filter(
    (plan) =>
      plan.groups.length ||
      plan.held.length ||
      plan.conflicts.length ||
      plan.problem ||
      !plan.is_approved,
  );
  return [
    title('Plans', 'What pipam would write to your DNS and IPAM servers.'),
    settings &&
      element(
        'section',
        {},
        note(
          'New settings wait, since they would remove names.',
          'pipamctl plan show lists them',
          false,
        ),
      ),
    !due.length && element('section', {}, nothing('Nothing is due.')),
    ...due.map((plan) => planSection(plan, place)),
  ];
}

/**
 * @param {Plan} plan
 * @param {import('../types.js').Place} place
 */
function planSection(plan, place) {
  // Records without a zone at the provider have a plan of their own, with nothing to approve.
  const isHomeless = plan.zone === '-';
  const name =
    plan.zone && !isHomeless ? `${undotted(plan.zone)} at ${plan.provider}` : plan.provider;
  const steps = stepsOf(plan);
  const held = plan.held.flatMap((group) => group.steps);
  const waits = !plan.is_approved && !isHomeless;
  const mayApprove = place.session.may_change && waits && !plan.problem;
  return element(
    'section',
    {},
    element(
      'div',
      { class: 'title' },
      element('h2', {}, name, ' ', waits && badge('Waits for approval', 'gateway')),
      mayApprove &&
        button(
          'Approve',
          () => askToApprove(plan, name, place),
          'primary small',
          `Approve ${name}`,
        ),
    ),
    plan.problem && note(sentence(plan.problem), '', true),
    plan.conflicts
      .slice(0, LISTED)
      .map((one) => note(`${undotted(one.name)} ${one.type}`, one.reason, false)),
    steps.length > 0 && stepTable(steps),
    held.length > 0 && [
      note(
        `The brake holds these back: ${plan.brake || ''}`,
        'pipamctl plan apply --force lets them pass',
        false,
      ),
      stepTable(held),
    ],
  );
}

/**
 * @param {Plan} plan
 * @param {string} name
 * @param {import('../types.js').Place} place
 */
function askToApprove(plan, name, place) {
  const which = { provider: plan.provider, zone: plan.zone || undefined };
  /** @param {Plan[]} plans */
  const removalsOf = (plans) => plans.flatMap(stepsOf).filter(isRemoval);
  const removals = removalsOf([plan]);
  const act = async () => {
    if (
      JSON.stringify(removalsOf((await get('/v1/plan', which)).plans)) !== JSON.stringify(removals)
    ) {
      place.refresh();
      throw new Failure(409, { error: 'the plan has changed', remedy: 'read it again' });
    }
    await post('/v1/plan/apply', which);
    toast(`${name} is approved.`);
    place.refresh();
  };
  ask(
    `Approve ${name}?`,
    [
      element(
        'p',
        {},
        `pipam carries out ${amount(stepsOf(plan).length, 'step')} now, ` +
          'and later changes without asking. ' +
          (removals.length ? 'These are removed:' : 'Nothing is removed.'),
      ),
      removals.length > 0 && stepTable(removals),
    ],
    [{ text: 'Approve', style: removals.length ? 'danger' : 'primary', act }],
  );
}
