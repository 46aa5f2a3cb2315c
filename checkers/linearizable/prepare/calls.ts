/**
 * Pairs the invocations of a history with their completions in one pass, and puts the events in real-time order. A
 * *call* in this folder is such a pair: one client operation. An inconsistent history gives an input error with its
 * position, never a violation: a broken recording says nothing about the system.
 */

import { NEMESIS, type Operation, type Process, shortText, shortValue } from '../../../core/history/index.ts';
import { pooledBytes, pooledInts } from '../search/pooled.ts';

export const OK = 0;
export const FAIL = 1;
export const INFO = 2;

/** Client calls, numbered in the order of their invocations. */
export interface Calls {
  readonly count: number;
  /** Call → position of its invocation in the history. */
  readonly invocations: Int32Array;
  /** Call → position of its completion in the history, or -1 if it never completed. */
  readonly completions: Int32Array;
  /** Call → `OK`, `FAIL` or `INFO`. A call that never completed is `INFO`. */
  readonly outcomes: Uint8Array;
  /** Position in the history → call, or -1 for a record of the nemesis. */
  readonly callAt: Int32Array;
}

/** Why the input is not a consistent history. */
export interface HistoryProblem {
  /** Position in the history, from 0. */
  readonly position: number;
  /** The `index` of the record at that position. */
  readonly index: number;
  readonly message: string;
}

/**
 * `hasTies`: two records of clients have the same time. Without ties, the order of the records is that of real time.
 */
export type PairedCalls = { readonly calls: Calls; readonly hasTies: boolean } | { readonly problem: HistoryProblem };

/** A process whose last operation ended as `info`. It can't invoke again. */
export const RETIRED = -2;
/** A process without an open operation. */
export const IDLE = -1;

export function pairPositions(operations: readonly Operation[]): PairedCalls {
  const length = operations.length;
  const invocations = pooledInts(length);
  const completions = pooledInts(length).fill(-1);
  const outcomes = pooledBytes(length).fill(INFO);
  const callAt = pooledInts(length).fill(-1);
  const pending = new PendingCalls();
  let count = 0;
  let time = Number.NEGATIVE_INFINITY;
  let hasTies = false;

  for (let position = 0; position < length; position++) {
    const operation = operations[position] as Operation;
    const { process, type } = operation;
    if (process === NEMESIS) continue;
    const open = Number.isInteger(process) && process >= 0 ? pending.get(process) : IDLE;
    const message = problemWith(
      operation,
      time,
      open < 0 ? open : (operations[invocations[open] as number] as Operation),
    );
    if (message !== undefined) return { problem: { position, index: operation.index, message } };
    hasTies ||= operation.time === time;
    time = operation.time;
    if (type === 'invoke') {
      invocations[count] = position;
      callAt[position] = count;
      pending.set(process, count++);
      continue;
    }
    completions[open] = position;
    outcomes[open] = type === 'ok' ? OK : type === 'fail' ? FAIL : INFO;
    callAt[position] = open;
    pending.set(process, type === 'info' ? RETIRED : IDLE);
  }
  return {
    calls: {
      count,
      invocations: invocations.subarray(0, count),
      completions: completions.subarray(0, count),
      outcomes: outcomes.subarray(0, count),
      callAt,
    },
    hasTies,
  };
}

/**
 * Why this record can't follow the records before it. `time`: the time of the previous client record. `open`: the open
 * invocation of the record's process, or `IDLE` or `RETIRED`.
 */
export function problemWith(operation: Operation, time: number, open: Operation | number): string | undefined {
  const { process, type, f } = operation;
  if (!Number.isInteger(process) || Number(process) < 0)
    return `expected process to be a whole number or "${NEMESIS}", got ${shortValue(process)}`;
  if (!Number.isFinite(operation.time))
    return `expected time to be a number of nanoseconds, got ${String(operation.time)}`;
  if (operation.time < time) return `time goes backwards: ${operation.time} ns after ${time} ns`;
  if (type === 'invoke') {
    if (open === IDLE) return undefined;
    if (open === RETIRED)
      return `process ${process} invokes ${shortText(f)}, but its last operation ended as info: its number is retired, and the client needs a new one`;
    return `process ${process} invokes ${shortText(f)} while its ${describe(open as Operation)} is still open`;
  }
  if (type !== 'ok' && type !== 'fail' && type !== 'info')
    return `expected type to be invoke, ok, fail or info, got ${shortValue(type)}`;
  if (typeof open === 'number')
    return `process ${process} completes ${shortText(f)} (${type}) but has no open operation: the invocation is missing, or was completed before`;
  if (open.f !== f) return `process ${process} completes ${shortText(f)}, but its open operation is ${describe(open)}`;
  if (open.key !== operation.key && open.key !== undefined && operation.key !== undefined) {
    return `${shortText(f)} was invoked on key ${shortValue(open.key)} and completed on key ${shortValue(operation.key)}: one operation can't have two keys`;
  }
  return undefined;
}

const describe = ({ f, index }: Operation): string => `${shortText(f)} invoked at index ${index}`;

/**
 * Process → its open call, `IDLE` or `RETIRED`. An array holds small process numbers, which are the usual ones; a map
 * holds the others.
 */
class PendingCalls {
  #small = pooledInts(1024).fill(IDLE);
  readonly #large = new Map<number, number>();

  get(process: number): number {
    if (process < this.#small.length) return this.#small[process] as number;
    return this.#large.get(process) ?? IDLE;
  }

  set(process: number, call: number): void {
    if (process < this.#small.length) this.#small[process] = call;
    else this.#large.set(process, call);
  }
}

/**
 * What equal times mean: the operations overlap (`concurrent`), or the history has them in the order in which they
 * happened (`recorded`). With `client` they overlap, and if only one client can keep its order, it is this one.
 */
export type Ties = 'concurrent' | 'recorded' | { readonly client: Process };

export interface RealTimeOrder {
  /** Positions of the history, in the order in which the events happened. */
  readonly positions: Int32Array;
  /**
   * False if several clients each completed one operation and invoked another at the same instant. Then no order of
   * events can keep each client's own operations apart and let those of different clients overlap. This order lets them
   * all overlap. So a history that it can't explain is not linearizable, but a history that it explains may not be
   * linearizable either: see `ties/`.
   */
  readonly exact: boolean;
}

/**
 * Orders the events by time. Events at the same time are concurrent, whatever their order in the file, but each
 * client's own operations follow one another. Two client events at the same time stay concurrent if a nemesis record
 * with another time stands between them, because the nemesis may use another clock.
 */
export function realTimeOrder(operations: readonly Operation[], ties: Ties = 'concurrent'): RealTimeOrder {
  const positions = pooledInts(operations.length);
  if (ties === 'recorded') {
    for (let position = 0; position < positions.length; position++) positions[position] = position;
    return { positions, exact: true };
  }
  let exact = true;
  let filled = 0;
  let from = 0;
  while (from < operations.length) {
    const { time } = operations[from] as Operation;
    let to = from + 1;
    while (to < operations.length && isConcurrent(time, operations[to] as Operation)) to++;
    if (to === from + 1) positions[filled++] = from;
    else {
      const restarted = clientsThatBeganAgain(operations, from, to);
      exact &&= restarted.size < 2;
      const sequential = restarted.size === 1 ? [...restarted][0] : typeof ties === 'object' ? ties.client : undefined;
      const add = (belongs: (operation: Operation) => boolean): void => {
        for (let at = from; at < to; at++) if (belongs(operations[at] as Operation)) positions[filled++] = at;
      };
      // All other clients invoke first and complete last. So their operations overlap those of the one client that
      // began again.
      add((one) => one.type === 'invoke' && clientOf(one) !== sequential);
      add((one) => clientOf(one) === sequential);
      add((one) => one.type !== 'invoke' && clientOf(one) !== sequential);
    }
    from = to;
  }
  return { positions, exact };
}

/** Clients that ended one operation and then began another, all at one instant. */
function clientsThatBeganAgain(operations: readonly Operation[], from: number, to: number): ReadonlySet<Process> {
  const ended = new Set<Process>();
  const found = new Set<Process>();
  for (let at = from; at < to; at++) {
    const operation = operations[at] as Operation;
    const client = clientOf(operation);
    if (client === NEMESIS || operation.type === 'info') continue;
    if (operation.type !== 'invoke') ended.add(client);
    else if (ended.has(client)) found.add(client);
  }
  return found;
}

export const clientOf = ({ client, process }: Operation): Process => client ?? process;

const isConcurrent = (instant: number, { time, process }: Operation): boolean =>
  time === instant || process === NEMESIS;
