/**
 * Checks one history: does one total order of the operations, consistent with real time, explain every result under the model?
 *
 *     checkLinearizable(history, { model: models['cas-register'], limits: { timeMs: 10_000, memoryBytes: 1e9 } })
 */
import type { Operation } from '../../harness/history/index.ts';
import { type Budget, budgetOf } from './budget.ts';
import { judge, prepare } from './judge.ts';
import { judgeMeanings } from './meanings.ts';
import type { PartitionedHistory } from './partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from './result.ts';
import { count, notAHistory, unclearOrder, vacuous } from './verdicts.ts';

export function checkLinearizable<S>(operations: readonly Operation[], options: LinearizabilityOptions<S>): LinearizabilityResult {
  const meanings = judgeMeanings(operations, options);
  let next = meanings.next();
  while (next.done !== true) next = meanings.next(checkOneMeaning(next.value.operations, next.value.options));
  return next.value;
}

/** Like `checkLinearizable`, for a history in which each answer has one meaning. */
export function checkOneMeaning<S>(operations: readonly Operation[], options: LinearizabilityOptions<S>): LinearizabilityResult {
  const budget = budgetOf(options.limits);
  const history = prepare(operations, options);
  if ('problem' in history) return notAHistory(history.problem);
  const examined = count(history);
  if (examined.constraining === 0) return vacuous(examined);
  return history.isOrderExact ? judge(history, options, budget) : judgeInexact(history, options, budget);
}

/**
 * Judges a history for which no order of events is exact (see `RealTimeOrder`). The events may have happened in the order of the file. So if
 * that order has an explanation, the history is valid. The loose order allows more explanations than any exact one. So if not even the loose
 * order has one, the history is invalid. Otherwise the verdict is unknown.
 */
function judgeInexact<S>(loose: PartitionedHistory, options: LinearizabilityOptions<S>, budget: Budget): LinearizabilityResult {
  const recorded = prepare(loose.operations, options, 'recorded') as PartitionedHistory;
  const strict = judge(recorded, { ...options, evidence: 'none' }, budget);
  if (strict.verdict === 'valid') return strict;
  const result = judge(loose, options, budget);
  return result.verdict === 'valid' ? unclearOrder(result.examined) : result;
}
