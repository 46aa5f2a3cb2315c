/**
 * Partitioning by object: splits a history into parts that can be judged alone (linearizability is local: Herlihy and
 * Wing 1990, §3.3). Calls that constrain nothing are left out.
 */

import type { Operation } from '../../../core/history/index.ts';
import type { Call, Model } from '../../models/index.ts';
import { pooledInts } from '../search/pooled.ts';
import { NEVER } from '../search/problem.ts';
import { type Calls, FAIL, type HistoryProblem, INFO, OK, pairPositions, realTimeOrder, type Ties } from './calls.ts';
import {
  isObservedMismatch,
  judgedCall,
  keyOf,
  type Reading,
  type Semantics,
  subjectOf,
  unknownFunction,
} from './semantics.ts';

/** The calls of one partition. Their *local* numbers count from 0, in the order of their invocations. */
export interface Partition {
  readonly key: string | undefined;
  readonly count: number;
  /** Local call → its number in the whole history. */
  readonly calls: Int32Array;
  /** Invocations (`local call << 1`) and completions (`local call << 1 | 1`), in real-time order. */
  readonly events: Int32Array;
  /** Local call → position of its completion in `events`, or `NEVER`. */
  readonly completedAt: Int32Array;
  /** Index of the first call in the list of all partitions' calls (see `placeOf`). */
  readonly offset: number;
}

/** Local call → position of its invocation in `events`. */
export function invocationPositions({ count, events }: Partition): Int32Array {
  const invokedAt = pooledInts(count);
  for (let position = 0; position < events.length; position++) {
    const event = events[position] as number;
    if ((event & 1) === 0) invokedAt[event >> 1] = position;
  }
  return invokedAt;
}

export interface PartitionedHistory {
  readonly operations: readonly Operation[];
  readonly calls: Calls;
  readonly partitionCount: number;
  /**
   * Call → its index in a list of all partitions' calls, one partition after another. -1 for calls that constrain
   * nothing.
   */
  readonly placeOf: Int32Array;
  /** Length of that list. */
  readonly placed: number;
  /** How many completed calls the order has to explain. */
  readonly constraining: number;
  readonly outcomes: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The partitions are parts of objects (see `Model.finer`). */
  readonly isFiner: boolean;
  /** See `RealTimeOrder`. */
  readonly isOrderExact: boolean;
  /** True for a failed call that counts as an observation. */
  isObserved(call: number): boolean;
  /**
   * Creates one partition. Creating all of them in advance would take more memory than the history when there are very
   * many keys.
   */
  partition(number: number): Partition;
  /** The call as the model sees it. */
  callOf(call: number): Call;
}

export function partitionHistory<S>(
  operations: readonly Operation[],
  model: Model<S>,
  semantics: Semantics,
  ties: Ties = 'concurrent',
): PartitionedHistory | { readonly problem: HistoryProblem } {
  const paired = pairPositions(operations);
  if ('problem' in paired) return paired;
  const { calls, hasTies } = paired;
  const callOf = (call: number): Call =>
    judgedCall(
      operations[calls.invocations[call] as number] as Operation,
      completionOf(operations, calls, call),
      reading,
    );
  const isObserved = (call: number): boolean =>
    isObservedMismatch(completionOf(operations, calls, call) as Operation, semantics);
  const isFiner = model.finer !== undefined && !operations.some(({ f }) => model.finer?.without.includes(f));
  const partitionBy = isFiner ? model.finer?.partition : model.partition?.bind(model);
  const reading = { model, semantics, partitionBy };
  const members = new Members(calls.count);
  const problem = assign(operations, calls, reading, members);
  if (problem !== undefined) return problem;
  const { keys, partitionOf, callCounts, eventCounts, constraining } = members;
  const order = hasTies && ties !== 'recorded' ? realTimeOrder(operations, ties) : undefined;
  const distributed = distribute(order?.positions, calls, partitionOf, callCounts, eventCounts);
  const counted = (outcome: number): number => members.outcomes[outcome] as number;
  return {
    operations,
    calls,
    partitionCount: keys.length,
    constraining,
    outcomes: { ok: counted(OK), fail: counted(FAIL), info: counted(INFO) },
    isFiner,
    isOrderExact: order?.exact ?? true,
    isObserved,
    callOf,
    placeOf: distributed.placeOf,
    placed: distributed.calls.length,
    partition: (number) => distributed.partition(number, keys[number]),
  };
}

function completionOf(operations: readonly Operation[], { completions }: Calls, call: number): Operation | undefined {
  const at = completions[call] as number;
  return at === -1 ? undefined : operations[at];
}

/** Which calls belong to which partition. Partitions are numbered in the order of their first calls. */
class Members {
  readonly keys: (string | undefined)[] = [];
  /** Call → its partition, or -1 if it constrains nothing. */
  readonly partitionOf: Int32Array;
  readonly callCounts: number[] = [];
  readonly eventCounts: number[] = [];
  /** `OK`, `FAIL` or `INFO` → how many calls of the history ended so. */
  readonly outcomes = pooledInts(3);
  constraining = 0;
  readonly #numbers = new Map<string | undefined, number>();
  /** `null`: there is none yet. */
  #firstKey: string | undefined | null = null;

  constructor(calls: number) {
    this.partitionOf = pooledInts(calls).fill(-1);
  }

  add(call: number, key: string | undefined, outcome: number): void {
    // Many histories have one object only. This spares them a lookup for each call.
    const number = this.#firstKey === key ? 0 : this.#numberOf(key);
    this.partitionOf[call] = number;
    this.callCounts[number] = (this.callCounts[number] as number) + 1;
    this.eventCounts[number] = (this.eventCounts[number] as number) + (outcome === INFO ? 1 : 2);
    if (outcome !== INFO) this.constraining++;
  }

  #numberOf(key: string | undefined): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    if (this.keys.length === 0) this.#firstKey = key;
    this.#numbers.set(key, this.keys.length);
    this.callCounts.push(0);
    this.eventCounts.push(0);
    return this.keys.push(key) - 1;
  }
}

/** Adds each call that constrains something to its partition. Stops at the first that the model can't take. */
function assign<S>(
  operations: readonly Operation[],
  calls: Calls,
  reading: Reading<S>,
  members: Members,
): { readonly problem: HistoryProblem } | undefined {
  const { model, semantics, partitionBy } = reading;
  // Then only the key of a completed call matters, and the loop need not build its `Call`.
  const isPlain = model.problem === undefined && partitionBy === undefined && semantics.nilReads === 'value';
  for (let call = 0; call < calls.count; call++) {
    const position = calls.invocations[call] as number;
    const invocation = operations[position] as Operation;
    if (!isAmong(model.functions, invocation.f))
      return problemAt(operations, position, unknownFunction(model, invocation.f));
    const outcome = calls.outcomes[call] as number;
    members.outcomes[outcome] = (members.outcomes[outcome] as number) + 1;
    const completion = completionOf(operations, calls, call);
    if (outcome === FAIL && !isObservedMismatch(completion as Operation, semantics)) continue;
    if (isPlain && outcome === OK) {
      members.add(call, keyOf(invocation, completion), outcome);
      continue;
    }
    const subject = subjectOf(judgedCall(invocation, completion, reading), outcome, reading);
    if (subject === undefined) continue;
    if ('malformed' in subject) return problemAt(operations, position, subject.malformed);
    members.add(call, subject.key, outcome);
  }
  return undefined;
}

/** For a few short names, `includes` takes several times as long as this loop. */
function isAmong(names: readonly string[], name: string): boolean {
  for (let at = 0; at < names.length; at++) if (names[at] === name) return true;
  return false;
}

/**
 * Puts the calls of all partitions into one array, and their events into another. A partition is a view of its part of
 * these arrays. `positions`: the real-time order, or `undefined` if it is that of the history.
 */
export function distribute(
  positions: Int32Array | undefined,
  calls: Calls,
  partitionOf: Int32Array,
  callCounts: readonly number[],
  eventCounts: readonly number[],
) {
  const firstCalls = beginnings(callCounts);
  const firstEvents = beginnings(eventCounts);
  const nextCalls = firstCalls.slice();
  const nextEvents = firstEvents.slice();
  const placed = firstCalls.at(-1) as number;
  const placedCalls = pooledInts(placed);
  const events = pooledInts(firstEvents.at(-1) as number);
  const completedAt = pooledInts(placed).fill(NEVER);
  const placeOf = pooledInts(calls.count).fill(-1);
  for (let at = 0; at < calls.callAt.length; at++) {
    const position = positions === undefined ? at : (positions[at] as number);
    const call = calls.callAt[position] as number;
    if (call === -1) continue;
    const number = partitionOf[call] as number;
    if (number === -1) continue;
    const begin = firstCalls[number] as number;
    if (calls.invocations[call] === position) {
      const place = nextCalls[number] as number;
      nextCalls[number] = place + 1;
      placeOf[call] = place;
      placedCalls[place] = call;
      const event = nextEvents[number] as number;
      nextEvents[number] = event + 1;
      events[event] = (place - begin) << 1;
    } else if (calls.outcomes[call] !== INFO) {
      const place = placeOf[call] as number;
      const event = nextEvents[number] as number;
      nextEvents[number] = event + 1;
      completedAt[place] = event - (firstEvents[number] as number);
      events[event] = ((place - begin) << 1) | 1;
    }
  }
  const partition = (number: number, key: string | undefined): Partition => {
    const offset = firstCalls[number] as number;
    const end = firstCalls[number + 1] as number;
    return {
      key,
      count: end - offset,
      calls: placedCalls.subarray(offset, end),
      events: events.subarray(firstEvents[number], firstEvents[number + 1]),
      completedAt: completedAt.subarray(offset, end),
      offset,
    };
  };
  return { placeOf, calls: placedCalls, partition };
}

/** The start of each part when parts with these lengths follow one another, and the end of the last part. */
function beginnings(counts: readonly number[]): Int32Array {
  const found = pooledInts(counts.length + 1);
  for (const [number, count] of counts.entries()) found[number + 1] = (found[number] as number) + count;
  return found;
}

function problemAt(
  operations: readonly Operation[],
  position: number,
  message: string,
): { readonly problem: HistoryProblem } {
  return { problem: { position, index: (operations[position] as Operation).index, message } };
}
