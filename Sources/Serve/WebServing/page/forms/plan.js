// Approving what is due at the providers, and what is held back.

import { get, post } from '../api.js';
import { ask } from '../dialog.js';
import { andMore, element, scrollBox, table } from '../dom.js';
import { report, warningNotes } from '../outcome.js';
import { isRemoval, stepTable } from '../parts/steps.js';
import { amount, undotted } from '../words.js';
import { outdated } from './change.js';

/** @typedef {import('../types.js').ZonePlan} Plan */
/** @typedef {import('../types.js').PlanAnswer} PlanAnswer */

/** @param {import('../types.js').StepGroup[]} groups */
export const stepsOf = (groups) => groups.flatMap((group) => group.steps);

/** @param {{provider: string, zone?: string}} plan */
export const planName = ({ provider, zone }) =>
  zone && zone !== '-' ? `${undotted(zone)} at ${provider}` : provider;

/** @param {import('../types.js').HeldSettings} held */
export function heldNames(held) {
  const rest = held.names - held.first.length;
  const rows = held.first.map(({ name, becomes }) => [undotted(name), undotted(becomes || 'none')]);
  const lost = (held.addresses ?? []).map(({ name, address }) => [
    undotted(name),
    `stays, and loses ${address}`,
  ]);
  return [
    table(['Name', 'Becomes'], [...rows, ...lost]),
    andMore(rest),
  ];
}

/**
 * Carries a plan out, unless it has changed since it was shown.
 *
 * @param {{provider: string, zone?: string, force?: boolean}} request
 * @param {PlanAnswer} shown
 * @param {string} done
 */
async function apply(request, shown, done) {
  /** @type {import('../types.js').ApplyAnswer} */
  const { zones } = await post('/v1/plan/apply', { ...request, seen: shown.fingerprint });
  const lines = zones.map((zone) => {
    const left = zone.left ? `, ${amount(zone.left)} left` : '';
    return element('p', {}, `${planName(zone)}: ${amount(zone.done, 'step')} done${left}.`);
  });
  const problems = zones.flatMap((zone) => (zone.problem ? [zone.problem] : []));
  report(problems.length ? 'Not all of it is done.' : done, [lines, warningNotes(problems)]);
}

/**
 * @param {string} provider
 * @param {string} [zone] Without one, all zones.
 */
export async function askToApprove(provider, zone) {
  const which = { provider, zone: zone || undefined };
  /** @type {PlanAnswer} */
  const answer = await get('/v1/plan', which);
  const steps = answer.plans.flatMap((plan) => stepsOf(plan.groups));
  const removals = steps.filter(isRemoval);
  const act = () => apply(which, answer, `${planName(which)} is approved.`);
  ask(
    `Approve ${zone ? '' : 'all zones at '}${planName(which)}?`,
    [
      element(
        'p',
        {},
        `pipam carries out ${amount(steps.length, 'step')} now, and later changes without asking. `,
        removals.length ? `It removes ${amount(removals.length)}.` : 'Nothing is removed.',
      ),
      ...warningNotes(answer.plans.flatMap((plan) => plan.warnings)),
      steps.length > 0 && scrollBox(stepTable(steps)),
    ],
    [{ text: 'Approve', style: removals.length ? 'danger' : 'primary', act }],
  );
}

/** @param {string} provider */
export async function askToReleaseBrake(provider) {
  /** @type {PlanAnswer} */
  const answer = await get('/v1/plan', { provider });
  const held = answer.plans.flatMap((plan) => (plan.is_approved ? stepsOf(plan.held) : []));
  const act = () => apply({ provider, force: true }, answer, 'The changes have passed.');
  ask(
    `Let ${amount(held.length, 'change')} pass at ${provider}?`,
    scrollBox(stepTable(held)),
    [{ text: 'Let them pass', style: 'danger', act }],
  );
}

/** @param {import('../types.js').HeldSettings} held */
export async function askToApproveSettings(held) {
  /** @type {PlanAnswer} */
  const answer = await get('/v1/plan', { provider: 'settings' });
  if (JSON.stringify(answer.settings) !== JSON.stringify(held)) throw outdated('the plan');
  const act = () => apply({ provider: 'settings' }, answer, 'The settings are applied.');
  ask(`Approve settings that remove ${amount(held.names, 'name')}?`, heldNames(held), [
    { text: 'Approve', style: 'danger', act },
  ]);
}
