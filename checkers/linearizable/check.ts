/**
 * Checks linearizability (Herlihy and Wing, 1990): does one total order of the operations, consistent with real time,
 * explain every result under the model?
 *
 *     checkLinearizable(history, { model: models['cas-register'], limits: { timeMs: 10_000, memoryBytes: 1e9 } })
 */
import type { Operation } from '../../core/history/index.ts';
import type { CheckLimits } from '../checker.ts';
import { type Budget, budgetOf } from './budget.ts';
import { judge, prepare } from './judge.ts';
import { judgeMeanings } from './meanings.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from './result.ts';
import { judgeTies } from './ties/index.ts';
import { count, notAHistory, vacuous } from './verdicts.ts';

/** Decides in this thread whether a history is linearizable. At a limit the verdict is `unknown`. */
export function checkLinearizable<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
): LinearizabilityResult {
  return checkWithin(operations, options, budgetOf);
}

/** `budgetFor` turns the limits into the budget of each meaning. Tests use it to count steps instead of time. */
export function checkWithin<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  budgetFor: (limits: CheckLimits) => Budget,
): LinearizabilityResult {
  const meanings = judgeMeanings(operations, options);
  let next = meanings.next();
  while (next.done !== true)
    next = meanings.next(
      checkOneMeaning(next.value.operations, next.value.options, budgetFor(next.value.options.limits)),
    );
  return next.value;
}

/** Like `checkLinearizable`, for a history in which each answer has one meaning. */
export function checkOneMeaning<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  budget: Budget = budgetOf(options.limits),
): LinearizabilityResult {
  const history = prepare(operations, options);
  if ('problem' in history) return notAHistory(history.problem);
  const examined = count(history);
  if (examined.constraining === 0) return vacuous(examined);
  return history.isOrderExact ? judge(history, options, budget) : judgeTies(history, options, budget);
}
