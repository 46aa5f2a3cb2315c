/**
 * Decides each partition of a history alone (linearizability is local), under one order of its events, and finds a
 * counterexample for the first violation.
 */
import type { Operation } from '../../core/history/index.ts';
import type { Model } from '../models/index.ts';
import { type Budget, budgetOf, eitherBudget } from './budget.ts';
import { type Blamed, blamedCompletion, firstBlamed, suspectedCompletion } from './counterexample/blame.ts';
import { findCounterexample, nameCallCompletingAt } from './counterexample/counterexample.ts';
import { decider } from './decide.ts';
import { provesSomething } from './prepare/answers.ts';
import { INFO, type Ties } from './prepare/calls.ts';
import { type Partition, type PartitionedHistory, partitionHistory } from './prepare/partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult, UnknownReason } from './result.ts';
import { count, exhaustion, linearizable, nothingRead, notLinearizable, unknown } from './verdicts.ts';

/**
 * Finding the operation to blame may take this long: some time for a short history, and more for one that took long to
 * decide.
 */
export const blameMs = (decisionMs: number): number => Math.min(15_000, 4_000 + 3 * decisionMs);

/** Splits the history into partitions that can be judged alone. */
export function prepare<S>(
  operations: readonly Operation[],
  { model, nilReads = 'value', failedCas = 'ignore' }: LinearizabilityOptions<S>,
  ties?: Ties,
): ReturnType<typeof partitionHistory> {
  return partitionHistory(operations, model, { nilReads, failedCas }, ties);
}

/** Judges a history in which at least one operation constrains the state. */
export function judge<S>(
  history: PartitionedHistory,
  { model, initial, limits, evidence, onViolation }: LinearizabilityOptions<S>,
  budget: Budget,
): LinearizabilityResult {
  let configurations = 0;
  let mostHeld = 0;
  let exhausted: UnknownReason | undefined;
  // With evidence, `blamedCompletion` finds the first conflict, after the verdict is out.
  const decide = decider(history, model, initial, budget, { locates: evidence === 'none' });
  for (let number = 0; number < history.partitionCount; number++) {
    const partition = history.partition(number);
    const startedAt = performance.now();
    const decision = decide(partition);
    configurations += decision.configurations;
    mostHeld = Math.max(mostHeld, decision.mostHeld);
    const key = objectOf(history, partition, model);
    if (decision.outcome === 'exhausted') exhausted ??= exhaustion(decision.reason, key, limits);
    if (decision.outcome !== 'not-linearizable') continue;
    const blaming = (blamed: Blamed<S>): LinearizabilityResult => ({
      ...notLinearizable(key, nameCallCompletingAt(history, blamed.partition, model, blamed.event), {
        ...count(history),
        configurations,
        mostHeld,
      }),
      ...(blamed.isConfirmed ? {} : { mayNotBeFirst: true }),
    });
    const judged = { history, partition, model, initial };
    const suspected = suspectedCompletion(judged, decision);
    const hasOtherParts = history.isFiner && number + 1 < history.partitionCount;
    const found = blaming({ ...judged, ...suspected, isConfirmed: suspected.isConfirmed && !hasOtherParts });
    if (evidence === 'none') return found;
    onViolation?.(found);
    const within = eitherBudget(budgetOf({ ...limits, timeMs: blameMs(performance.now() - startedAt) }), budget);
    const own = { ...judged, ...blamedCompletion(judged, decision, within) };
    const blamed = hasOtherParts ? firstBlamed(own, partsOf(history, model, key, number + 1), within) : own;
    return { ...blaming(blamed), ...findCounterexample(history, blamed.partition, blamed, budget) };
  }
  const examined = { ...count(history), configurations, mostHeld };
  if (exhausted !== undefined) return unknown(exhausted, examined);
  return hasAnswers(history, model) ? linearizable(examined) : nothingRead(examined);
}

/** Does any completed operation have a result that could have been wrong? */
export function hasAnswers<S>({ calls, placeOf, callOf }: PartitionedHistory, model: Model<S>): boolean {
  for (let call = 0; call < calls.count; call++) {
    if (placeOf[call] !== -1 && calls.outcomes[call] !== INFO && provesSomething(model, callOf(call))) return true;
  }
  return false;
}

/**
 * The key of the object. A partition by `finer` has a longer name (such as a key and an element), so the key comes from
 * its first call.
 */
export function objectOf<S>(
  history: PartitionedHistory,
  partition: Partition,
  { finer }: Model<S>,
): string | undefined {
  return finer === undefined ? partition.key : history.callOf(partition.calls[0] as number).key;
}

/** The partitions of this object, from the one with the number `from` on. */
function* partsOf<S>(
  history: PartitionedHistory,
  model: Model<S>,
  key: string | undefined,
  from: number,
): Generator<Partition> {
  for (let number = from; number < history.partitionCount; number++) {
    const partition = history.partition(number);
    if (objectOf(history, partition, model) === key) yield partition;
  }
}
