/**
 * The fast path: runs the deciders on a history in columns, to find a linearization. That takes much less time and
 * memory than a check of its operations. If there is none, the operations have to be checked, which also finds the
 * reason.
 */
import { ABSENT, type EventColumns, readingOf } from '../../../core/formats/fast/columns/index.ts';
import { type Call, type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { budgetOf } from '../budget.ts';
import { decider } from '../decide.ts';
import { hasAnswers } from '../judge.ts';
import { readAnswer } from '../prepare/answers.ts';
import { type Calls, FAIL, INFO, OK } from '../prepare/calls.ts';
import { pairColumns } from '../prepare/column-calls.ts';
import { distribute, type PartitionedHistory } from '../prepare/partitions.ts';
import { subjectOf } from '../prepare/semantics.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { count, exhaustion, linearizable, unknown } from '../verdicts.ts';

type Options<S> = Pick<LinearizabilityOptions<S>, 'model' | 'initial' | 'limits'>;

/**
 * Returns the same result as `checkLinearizable`, unless the history may be invalid or needs the slow path: then
 * `undefined`. The events have to be in the order in which they happened (see `fastPathOrder`). Reads of null count as
 * values, and failed operations are ignored.
 */
export function linearizeColumns<S>(
  columns: EventColumns,
  { model, initial, limits }: Options<S>,
): LinearizabilityResult | undefined {
  const history = partitionColumns(columns, model);
  if (history === undefined || history.constraining === 0) return undefined;
  const hasSeveralKeys = history.partitionCount > 1;
  const timeMs = hasSeveralKeys
    ? Math.min(limits.timeMs, oneThreadMs + oneThreadMsPerEvent * columns.length)
    : limits.timeMs;
  const decide = decider(history, model, initial, budgetOf({ ...limits, timeMs }), { locates: false });
  let configurations = 0;
  let mostHeld = 0;
  for (let number = 0; number < history.partitionCount; number++) {
    const decision = decide(history.partition(number));
    configurations += decision.configurations;
    mostHeld = Math.max(mostHeld, decision.mostHeld);
    if (decision.outcome === 'linearizable') continue;
    if (decision.outcome === 'not-linearizable' || hasSeveralKeys) return undefined;
    return unknown(exhaustion(decision.reason, undefined, limits), { ...count(history), configurations, mostHeld });
  }
  return hasAnswers(history, model) ? linearizable({ ...count(history), configurations, mostHeld }) : undefined;
}

/** After this time, several threads are faster if there are several keys. */
const oneThreadMs = 1_000;
const oneThreadMsPerEvent = 3e-3;

function partitionColumns<S>(columns: EventColumns, model: Model<S>): PartitionedHistory | undefined {
  if (model.partition !== undefined || model.finer !== undefined) return undefined;
  const calls = pairColumns(columns);
  if (calls === undefined) return undefined;
  const keyOf = keysOf(columns, calls);
  const callOf = callsOf(columns, calls, keyOf);
  const reading = { model, semantics: { nilReads: 'value', failedCas: 'ignore' }, partitionBy: undefined } as const;
  const numbers = new Map<number, number>();
  const keys: (string | undefined)[] = [];
  const partitionOf = new Int32Array(calls.count).fill(-1);
  const callCounts: number[] = [];
  const eventCounts: number[] = [];
  const outcomes = { ok: 0, fail: 0, info: 0 };
  for (let call = 0; call < calls.count; call++) {
    const outcome = calls.outcomes[call] as number;
    outcomes[outcome === OK ? 'ok' : outcome === FAIL ? 'fail' : 'info']++;
    if (outcome === FAIL) continue;
    if (outcome === INFO || model.problem !== undefined) {
      const subject = subjectOf(callOf(call), outcome, reading);
      if (subject === undefined) continue;
      if ('malformed' in subject) return undefined;
    }
    const key = keyOf(call);
    let number = numbers.get(key);
    if (number === undefined) {
      const name = key === ABSENT ? undefined : columns.table.at(key);
      // Other keys have names, which could be the same as this text.
      if (name !== undefined && typeof name !== 'string') return undefined;
      number = keys.push(name) - 1;
      numbers.set(key, number);
      callCounts.push(0);
      eventCounts.push(0);
    }
    partitionOf[call] = number;
    callCounts[number] = (callCounts[number] as number) + 1;
    eventCounts[number] = (eventCounts[number] as number) + (outcome === INFO ? 1 : 2);
  }
  const { placeOf, calls: placed, partition } = distribute(undefined, calls, partitionOf, callCounts, eventCounts);
  return {
    // Only a counterexample needs them.
    get operations() {
      return readingOf(columns).operations;
    },
    calls,
    partitionCount: keys.length,
    placeOf,
    placed: placed.length,
    constraining: eventCounts.reduce((sum, events) => sum + events, 0) - placed.length,
    outcomes,
    isFiner: false,
    isOrderExact: true,
    isObserved: () => false,
    partition: (number) => partition(number, keys[number]),
    callOf,
  };
}

/** Call → the code of its key. A completion may name it if the invocation doesn't. */
function keysOf({ keys }: EventColumns, { invocations, completions }: Calls): (call: number) => number {
  if (keys === undefined) return () => ABSENT;
  return (call) => {
    const key = keys[invocations[call] as number] as number;
    const completedAt = completions[call] as number;
    return key !== ABSENT || completedAt === -1 ? key : (keys[completedAt] as number);
  };
}

function callsOf(
  { table, functions, values }: EventColumns,
  calls: Calls,
  keyOf: (call: number) => number,
): (call: number) => Call {
  const { invocations, completions, outcomes } = calls;
  return (call) => {
    const invokedAt = invocations[call] as number;
    const code = keyOf(call);
    const f = table.at(functions[invokedAt] as number) as string;
    const key = code === ABSENT ? undefined : (table.at(code) as string);
    const input = table.at(values[invokedAt] as number);
    if (outcomes[call] === INFO) return { f, key, input, output: UNKNOWN_OUTPUT };
    return readAnswer({ f, key, input, output: table.at(values[completions[call] as number] as number) });
  };
}
