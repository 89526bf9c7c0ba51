// What is due at the providers, and what is held back.

import { get } from '../api.js';
import { badge, button, buttons, element, note, nothing, title } from '../dom.js';
import {
  askToApprove,
  askToApproveSettings,
  askToReleaseBrake,
  heldNames,
  planName,
  stepsOf,
} from '../forms/plan.js';
import { warningNotes } from '../outcome.js';
import { stepTable } from '../parts/steps.js';
import { sentence, undotted } from '../words.js';

/** @typedef {import('../types.js').ZonePlan} Plan */

const LISTED = 100;

/**
 * Records without a zone at the provider have a plan of their own, with nothing to approve.
 *
 * @param {Plan} plan
 */
const waits = (plan) => !plan.is_approved && plan.zone !== '-';

/**
 * @param {string} heading
 * @param {boolean} isWaiting
 * @param {import('../dom.js').Content} action
 * @param {...import('../dom.js').Content} content
 */
function planFrame(heading, isWaiting, action, ...content) {
  const mark = isWaiting && badge('Waits for approval', 'gateway');
  return element(
    'section',
    { 'data-key': heading },
    element('div', { class: 'title' }, element('h2', {}, heading, ' ', mark), action),
    ...content,
  );
}

/**
 * @param {Plan} plan
 * @param {boolean} mayChange
 */
function planSection(plan, mayChange) {
  const { provider, zone, problem } = plan;
  const name = planName(plan);
  const [steps, held] = [stepsOf(plan.groups), stepsOf(plan.held)];
  const approve = () => askToApprove(provider, zone);
  const release = button('Let them pass', () => askToReleaseBrake(provider), 'small');
  return planFrame(
    name,
    waits(plan),
    mayChange &&
      waits(plan) &&
      !problem &&
      button('Approve', approve, 'primary small', `Approve ${name}`),
    problem && note(sentence(problem), '', true),
    warningNotes(plan.warnings),
    plan.conflicts
      .slice(0, LISTED)
      .map((one) => note(`${undotted(one.name)} ${one.type}`, one.reason, false)),
    steps.length > 0 && stepTable(steps),
    held.length > 0 && [
      note('The brake holds these back.', plan.brake || '', false, mayChange && buttons(release)),
      stepTable(held),
    ],
  );
}

/** @param {import('../place.js').Place} place */
export async function planView({ session }) {
  const mayChange = session.may_change;
  /** @type {import('../types.js').PlanAnswer} */
  const { plans, settings } = await get('/v1/plan');
  const due = plans.filter(
    ({ groups, held, conflicts, warnings, problem, is_approved: isApproved }) =>
      [groups, held, conflicts, warnings].some((all) => all.length) || problem || !isApproved,
  );
  const waiting = plans.filter(waits).map((plan) => plan.provider);
  const several = new Set(waiting.filter((name, place) => waiting.indexOf(name) < place));
  const approveAll = [...several].map((name) =>
    button(`Approve all zones at ${name}`, () => askToApprove(name)),
  );
  return [
    title(
      'Plans',
      'What pipam would write to your DNS and IPAM servers.',
      mayChange && buttons(approveAll),
    ),
    settings &&
      planFrame(
        'New settings that remove names',
        true,
        mayChange &&
          button('Approve', () => askToApproveSettings(settings), 'small', 'Approve the settings'),
        heldNames(settings),
      ),
    !due.length && !settings && element('section', {}, nothing('Nothing is due.')),
    ...due.map((plan) => planSection(plan, mayChange)),
  ];
}
