/**
 * Checks one history: does one total order of the operations, consistent with real time, explain every result under the model?
 *
 *     checkLinearizable(history, { model: models['cas-register'], limits: { timeMs: 10_000, memoryBytes: 1e9 } })
 */
import { type Operation, shortValue } from '../../harness/history/index.ts';
import type { CheckLimits } from '../checker.ts';
import type { Model } from '../models/index.ts';
import { provesSomething } from './answers.ts';
import { type Blamed, blamedCompletion, firstBlamed, suspectedCompletion } from './blame.ts';
import { type Budget, budgetOf, eitherBudget } from './budget.ts';
import { type HistoryProblem, INFO, type Ties } from './calls.ts';
import { decider } from './decide.ts';
import { explain, nameCallCompletingAt } from './evidence.ts';
import { judgeMeanings } from './meanings.ts';
import { type Partition, type PartitionedHistory, partitionHistory } from './partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult, NamedCall, UnknownReason } from './result.ts';

/** Finding the operation to blame may take this long: some time for a short history, and more for one that took long to decide. */
const blameMs = (decisionMs: number): number => Math.min(15_000, 4_000 + 3 * decisionMs);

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

export function unclearOrder(examined: Examined): LinearizabilityResult {
  const message =
    'Undecided: clients did more than one operation at the same time by the clock, and the verdict depends on which came first.';
  return unknown({ kind: 'vacuous', message }, examined);
}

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
    return { ...blaming(blamed), ...explain(history, blamed.partition, blamed, budget) };
  }
  const examined = { ...count(history), configurations, mostHeld };
  if (exhausted !== undefined) return unknown(exhausted, examined);
  return hasAnswers(history, model) ? explained(examined) : nothingRead(examined);
}

/** Does any completed operation have a result that could have been wrong? */
export function hasAnswers<S>({ calls, placeOf, callOf }: PartitionedHistory, model: Model<S>): boolean {
  for (let call = 0; call < calls.count; call++) {
    if (placeOf[call] !== -1 && calls.outcomes[call] !== INFO && provesSomething(model, callOf(call))) return true;
  }
  return false;
}

/** The key of the object. A partition by `finer` has a longer name (such as a key and an element), so the key comes from its first call. */
function objectOf<S>(history: PartitionedHistory, partition: Partition, { finer }: Model<S>): string | undefined {
  return finer === undefined ? partition.key : history.callOf(partition.calls[0] as number).key;
}

/** The partitions of this object, from the one with the number `from` on. */
function* partsOf<S>(history: PartitionedHistory, model: Model<S>, key: string | undefined, from: number): Generator<Partition> {
  for (let number = from; number < history.partitionCount; number++) {
    const partition = history.partition(number);
    if (objectOf(history, partition, model) === key) yield partition;
  }
}

export function notLinearizable(key: string | undefined, firstImpossible: NamedCall, examined: Examined): LinearizabilityResult {
  const { description, completion } = firstImpossible;
  return {
    verdict: 'invalid',
    summary: `Not linearizable${onKey(key)}: no order of the operations explains ${description} (index ${completion}).`,
    examined,
    ...(key === undefined ? {} : { key }),
    firstImpossible,
  };
}

export function explained(examined: Examined): LinearizabilityResult {
  const { constraining, partitions } = examined;
  return {
    verdict: 'valid',
    summary: `Linearizable: one order explains all ${constraining} completed operations${partitions > 1 ? `, on each of ${partitions} keys` : ''}.`,
    examined,
  };
}

const onKey = (key: string | undefined): string => (key === undefined ? '' : ` on key ${shortValue(key)}`);

export function exhaustion(reason: 'time' | 'memory', key: string | undefined, limits: CheckLimits): UnknownReason {
  return reason === 'time'
    ? { kind: 'time-limit', message: `Undecided${onKey(key)} after ${limits.timeMs} ms, the time limit.` }
    : { kind: 'memory-limit', message: `Undecided${onKey(key)} within ${limits.memoryBytes} bytes, the memory limit.` };
}

export type Examined = LinearizabilityResult['examined'];

export const nothingExamined: Examined = {
  operations: 0,
  ok: 0,
  fail: 0,
  info: 0,
  constraining: 0,
  partitions: 0,
  configurations: 0,
  mostHeld: 0,
};

export function count(history: PartitionedHistory): Examined {
  return {
    operations: history.calls.count,
    ...history.outcomes,
    constraining: history.constraining,
    partitions: history.partitionCount,
    configurations: 0,
    mostHeld: 0,
  };
}

export function notAHistory({ position, index, message }: HistoryProblem): LinearizabilityResult {
  return unknown({ kind: 'invalid-history', message: `Not a history: at index ${index}, ${message}.`, index, position }, nothingExamined);
}

export function vacuous(examined: Examined): LinearizabilityResult {
  const { operations, ok, fail, info } = examined;
  const message =
    operations === 0
      ? 'Nothing to judge: the history has no client operations.'
      : `Nothing to judge: no completed operation says anything about the state (${ok} ok, ${fail} fail, ${info} info).`;
  return unknown({ kind: 'vacuous', message }, examined);
}

export function nothingRead(examined: Examined): LinearizabilityResult {
  const { ok, fail, info } = examined;
  const message = `Nothing to judge: nothing was read, so no result could have been wrong (${ok} ok, ${fail} fail, ${info} info).`;
  return unknown({ kind: 'vacuous', message }, examined);
}

export function unknown(reason: UnknownReason, examined: Examined): LinearizabilityResult {
  return { verdict: 'unknown', summary: reason.message, examined, reason };
}
