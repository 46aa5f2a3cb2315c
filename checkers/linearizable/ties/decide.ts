/**
 * Under- and over-approximation, then depth-first search, decide a history for which no order of events is exact (see
 * `RealTimeOrder`). The usual methods are much faster than the search for such histories, so they come first, with
 * orders that are stricter or looser than the true one.
 */
import type { Operation, Process } from '../../../core/history/index.ts';
import { type Budget, countedBudget, eitherBudget } from '../budget.ts';
import { nameCall } from '../counterexample/counterexample.ts';
import { judge, objectOf, prepare } from '../judge.ts';
import { clientOf, type Ties } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { count, exhaustion, notLinearizable, unknown } from '../verdicts.ts';
import { likelyOrder } from './likely-order.ts';
import { searchTies, stepsBetweenChecks } from './search.ts';

/** An `invalid` result names some operation of the violation. It has no key if no object alone shows the violation. */
export function decideTies<S>(
  loose: PartitionedHistory,
  options: LinearizabilityOptions<S>,
  budget: Budget,
): LinearizabilityResult {
  const { model, initial, limits } = options;
  const judgeWith = (ties: Ties, operations = loose.operations): LinearizabilityResult =>
    judge(prepare(operations, options, ties) as PartitionedHistory, { ...options, evidence: 'none' }, budget);
  // Each method prepares the whole history before it looks at the budget.
  const isOver = (): boolean => budget.exceeded(() => 0) !== undefined;
  const undecided = (limit: 'time' | 'memory'): LinearizabilityResult =>
    withAdvice(unknown(exhaustion(limit, undefined, limits), count(loose)));
  // The events may have happened in the order of the file.
  const strict = judgeWith('recorded');
  if (strict.verdict === 'valid' || strict.reason?.kind === 'vacuous') return strict;
  if (isOver()) return undecided('time');
  const overlapping = judge(loose, { ...options, evidence: 'none' }, budget);
  if (overlapping.verdict === 'invalid' || overlapping.reason !== undefined) return overlapping;
  const search = (within: Budget): LinearizabilityResult => {
    if (isOver()) return undecided('time');
    const found = searchTies(loose, model, () => initial, within);
    if (found.outcome === 'linearizable') return overlapping;
    if (found.outcome === 'exhausted') return undecided(found.reason);
    return notLinearizable(
      found.partition && objectOf(loose, found.partition, model),
      nameCall(loose, model, found.call),
      count(loose),
    );
  };
  const likely = likelyOrder(loose, model, budget);
  if (likely !== undefined && judgeWith('recorded', likely).verdict === 'valid') return overlapping;
  const quick = search(
    eitherBudget(budget, countedBudget((quickSteps + quickStepsPerCall * loose.placed) / stepsBetweenChecks)),
  );
  if (quick.verdict !== 'unknown') return quick;
  // Most violations need the order of one client only.
  for (const client of clientsOf(loose.operations)) {
    if (isOver()) break;
    const result = judgeWith({ client });
    if (result.verdict === 'invalid') return result;
  }
  return search(budget);
}

const quickSteps = 20_000;
const quickStepsPerCall = 8;

const clientsOf = (operations: readonly Operation[]): ReadonlySet<Process> => new Set(operations.map(clientOf));

function withAdvice(result: LinearizabilityResult): LinearizabilityResult {
  const advice =
    'Clients did more than one operation at the same time by the clock. With an index or finer times, the check is much faster.';
  return { ...result, summary: `${result.summary} ${advice}` };
}
