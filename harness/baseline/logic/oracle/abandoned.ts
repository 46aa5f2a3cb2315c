/**
 * A step whose response the test didn't wait for has promised nothing. If its effects are there, the ending is judged
 * as usual, so the other steps must keep their promises. If they aren't, it is a step without an answer.
 */
import { defined } from '../../../../core/util/defined.ts';
import { isRead, type ToldStep } from '../../../load/index.ts';
import { countOf, type Effect, isAmong, minus, tablesOf, withoutPolls } from '../model/index.ts';
import type { Baseline } from './compare.ts';

export function withAbandonedSteps(
  given: readonly ToldStep[],
  effects: readonly Effect[],
  { steps: usuals, states }: Baseline,
): readonly ToldStep[] {
  const steps = withoutPolls(given);
  const expected = states[steps.length] ?? states.at(-1) ?? [];
  const missing = minus(expected, effects);
  return steps.map((step, at): ToldStep => {
    const usual = usuals[at];
    if (usual?.name !== step.name || !(step.isAbandoned || usual.isAbandoned)) return step;
    const { status: _, result, ...bare } = step;
    if (step.outcome === 'no answer') return { ...step, isAbandoned: true, mayEndTest: true };
    const asUsual = { ...bare, ...defined({ status: usual.status, result: usual.result }) };
    // A `said` that differs is an excuse: a loss is then for review. Here, the baseline has no result to compare with.
    if (!step.isAbandoned)
      return step.outcome === usual.outcome && usual.result === undefined
        ? { ...asUsual, ...defined({ said: step.said ?? result }) }
        : step;

    const after = states[at + 1] ?? [];
    const own = minus(after, states[at] ?? []);
    const isAbsent = (one: Effect): boolean =>
      isAmong(one, expected)
        ? countOf(one, effects) < countOf(one, after)
        : tablesOf(missing).includes(one.table) && !tablesOf(effects).includes(one.table);
    const endsEarly = at === steps.length - 1 && steps.length < usuals.length;
    if (own.some(isAbsent) || endsEarly) return { ...bare, outcome: 'no answer', mayEndTest: true };
    // What is missing may be of this step or of a later one, as when both add to one total.
    const isUnclear =
      own.length === 0
        ? missing.length > 0 && !isRead(step.name)
        : own.some(
            (one) => isAmong(one, missing) || (!isAmong(one, expected) && tablesOf(missing).includes(one.table)),
          );
    return { ...asUsual, outcome: usual.outcome, ...(isUnclear && { said: '(abandoned)' }) };
  });
}
