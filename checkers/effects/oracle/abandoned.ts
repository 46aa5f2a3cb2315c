/**
 * A step whose response the test didn't wait for has promised nothing. If its effects are there, the ending is judged
 * as usual, so the other steps must keep their promises. If they aren't, it is a step without an answer.
 */

import { isRead, type ToldStep } from '../../../core/evidence/steps.ts';
import { defined } from '../../../core/util/defined.ts';
import { countOf, type Effect, isAmong, minus, tablesOf, withoutPolls } from '../model/index.ts';
import type { Baseline } from './compare.ts';
import { effectsOfStep, finalState, stateAfter } from './states.ts';

/** Rewrites the steps that the test has abandoned, here or in the baseline, so that the oracle can compare them. */
export function withAbandonedSteps(
  given: readonly ToldStep[],
  effects: readonly Effect[],
  { steps: usuals, states }: Baseline,
): readonly ToldStep[] {
  const steps = withoutPolls(given);
  // After a fault, a journey may have more steps than its baseline.
  const expected = states[steps.length] ?? finalState(states);
  return steps.map((step, at): ToldStep => {
    const usual = usuals[at];
    if (usual?.name !== step.name) return step;
    if (!step.isAbandoned && !usual.isAbandoned) return step;
    if (step.outcome === 'no answer') return { ...step, isAbandoned: true, mayEndTest: true };
    if (!step.isAbandoned) return answeredThisTime(step, usual);

    const work = workOf(step, at, { effects, expected, states });
    const endsEarly = at === steps.length - 1 && steps.length < usuals.length;
    if (work === 'absent' || endsEarly) return { ...withoutResponse(step), outcome: 'no answer', mayEndTest: true };
    const asUsual = { ...withResponseOf(usual, step), outcome: usual.outcome };
    // A `said` that differs from the baseline is an excuse, so a loss is then only to review.
    return work === 'unclear' ? { ...asUsual, said: '(abandoned)' } : asUsual;
  });
}

/** Only the baseline has abandoned the step. If it has no result to compare with, this one can only be an excuse. */
function answeredThisTime(step: ToldStep, usual: ToldStep): ToldStep {
  if (step.outcome !== usual.outcome || usual.result !== undefined) return step;
  return { ...withResponseOf(usual, step), ...defined({ said: step.said ?? step.result }) };
}

interface Stores extends Pick<Baseline, 'states'> {
  readonly effects: readonly Effect[];
  /** The fault-free state after as many steps as the journey has made. */
  readonly expected: readonly Effect[];
}

/** `unclear`: what is missing may be of this step or of a later one, as when both add to one total. */
function workOf(step: ToldStep, at: number, { effects, expected, states }: Stores): 'done' | 'absent' | 'unclear' {
  const missing = minus(expected, effects);
  const own = effectsOfStep(at, states);
  if (own.length === 0) return missing.length > 0 && !isRead(step.name) ? 'unclear' : 'done';

  const lasting = own.filter((one) => isAmong(one, expected));
  if (lasting.some((one) => countOf(one, effects) < countOf(one, stateAfter(at + 1, states)))) return 'absent';
  // A later step overwrites the other effects, so only their tables can tell.
  const overwritten = own.filter((one) => !lasting.includes(one));
  const incomplete = tablesOf(overwritten).filter((table) => tablesOf(missing).includes(table));
  if (incomplete.some((table) => !tablesOf(effects).includes(table))) return 'absent';
  return incomplete.length > 0 || own.some((one) => isAmong(one, missing)) ? 'unclear' : 'done';
}

const withoutResponse = ({ status: _, result: __, ...step }: ToldStep): ToldStep => step;

const withResponseOf = ({ status, result }: ToldStep, step: ToldStep): ToldStep => ({
  ...withoutResponse(step),
  ...defined({ status, result }),
});
