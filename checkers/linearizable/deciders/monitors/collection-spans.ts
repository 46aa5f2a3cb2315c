/** The calls on a collection of distinct values, by value: when each value was inserted, and when it was removed. */
import { type Call, type CollectionAction, Interner } from '../../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../../prepare/partitions.ts';
import { NEVER } from '../../search/problem.ts';

/** All numbers are positions in the partition's events, or `NEVER`. */
export interface CollectionSpans {
  /** Value → the invocation and the completion of its insertion. */
  readonly insertInvoked: Int32Array;
  readonly insertCompleted: Int32Array;
  /**
   * Value → the invocation and the completion of its removal. If there are several, of the one that completed first.
   */
  readonly removeInvoked: Int32Array;
  readonly removeCompleted: Int32Array;
  /** Value → the earliest invocation of an operation that may have removed it. */
  readonly mayBeRemoved: Int32Array;
  /** The removals that found the collection empty. */
  readonly emptyInvoked: Int32Array;
  readonly emptyCompleted: Int32Array;
  /** The earliest completion of a second removal of the same value. No order explains it. */
  readonly secondRemoval: number;
  /** The invocations of the removals with an unknown result, in ascending order. */
  readonly unknownRemovals: Int32Array;
}

/** `undefined` if a value was inserted twice, or if a call can't be described as a collection action. */
export function collectionSpans(
  history: PartitionedHistory,
  partition: Partition,
  actionOf: (call: Call) => CollectionAction | undefined,
): CollectionSpans | undefined {
  const { count, calls, completedAt } = partition;
  const invokedAt = invocationPositions(partition);
  const values = new Interner();
  const spans = new GrowingSpans(count);
  const emptyInvoked: number[] = [];
  const emptyCompleted: number[] = [];
  let secondRemoval = NEVER;
  const unknownRemovals: number[] = [];
  for (let local = 0; local < count; local++) {
    const action = actionOf(history.callOf(calls[local] as number));
    if (action === undefined) return undefined;
    const call = invokedAt[local] as number;
    const completed = completedAt[local] as number;
    if (action.kind === 'remove-unknown') {
      unknownRemovals.push(call);
      continue;
    }
    if (action.kind === 'empty') {
      emptyInvoked.push(call);
      emptyCompleted.push(completed);
      continue;
    }
    const value = values.intern(action.value);
    if (action.kind === 'insert') {
      if (spans.insertInvoked[value] !== NEVER) return undefined;
      spans.insertInvoked[value] = call;
      spans.insertCompleted[value] = completed;
    } else secondRemoval = Math.min(secondRemoval, spans.remove(value, call, completed));
  }
  return {
    ...spans.upTo(values.size),
    emptyInvoked: Int32Array.from(emptyInvoked),
    emptyCompleted: Int32Array.from(emptyCompleted),
    secondRemoval,
    unknownRemovals: Int32Array.from(unknownRemovals).sort(),
  };
}

class GrowingSpans {
  readonly insertInvoked: Int32Array;
  readonly insertCompleted: Int32Array;
  readonly #removeInvoked: Int32Array;
  readonly #removeCompleted: Int32Array;
  readonly #mayBeRemoved: Int32Array;

  constructor(maxValues: number) {
    this.insertInvoked = new Int32Array(maxValues).fill(NEVER);
    this.insertCompleted = new Int32Array(maxValues).fill(NEVER);
    this.#removeInvoked = new Int32Array(maxValues).fill(NEVER);
    this.#removeCompleted = new Int32Array(maxValues).fill(NEVER);
    this.#mayBeRemoved = new Int32Array(maxValues).fill(NEVER);
  }

  /**
   * Adds a removal. Returns the completion of the second removal of this value, or `NEVER` if there is only one so far.
   */
  remove(value: number, invokedAt: number, completed: number): number {
    const before = this.#removeCompleted[value] as number;
    this.#mayBeRemoved[value] = Math.min(this.#mayBeRemoved[value] as number, invokedAt);
    if (completed < before) {
      this.#removeInvoked[value] = invokedAt;
      this.#removeCompleted[value] = completed;
    }
    return Math.max(completed, before);
  }

  upTo(count: number) {
    return {
      insertInvoked: this.insertInvoked.subarray(0, count),
      insertCompleted: this.insertCompleted.subarray(0, count),
      removeInvoked: this.#removeInvoked.subarray(0, count),
      removeCompleted: this.#removeCompleted.subarray(0, count),
      mayBeRemoved: this.#mayBeRemoved.subarray(0, count),
    };
  }
}

/**
 * Returns the same spans, but pretends that there is a removal with an unknown result for every value. This can only
 * make more histories explainable. So a history that has no linearization even then has none at all.
 */
export function withEveryUnknownRemoval(spans: CollectionSpans): CollectionSpans {
  const earliest = spans.unknownRemovals[0] ?? NEVER;
  return { ...spans, mayBeRemoved: spans.mayBeRemoved.map((invokedAt) => Math.min(invokedAt, earliest)) };
}

/** The history before position `end`. Operations that complete later count as open. */
export class CollectionCut {
  readonly spans: CollectionSpans;
  readonly end: number;
  readonly #settled: number;
  #earliest = NEVER;

  constructor(spans: CollectionSpans, end: number) {
    this.spans = spans;
    this.end = end;
    this.#settled = settledBy(spans, end);
    const { insertInvoked, removeCompleted, secondRemoval } = spans;
    for (let value = 0; value < insertInvoked.length; value++) {
      const removed = removeCompleted[value] as number;
      // The removal completed before the insertion was invoked.
      if (removed < end && (insertInvoked[value] as number) > removed) this.addConflict(removed);
    }
    if (secondRemoval < end) this.addConflict(secondRemoval);
    this.#findCoveredEmpties();
  }

  /** Records a conflict that exists at the completion at `position`. */
  addConflict(position: number): void {
    this.#earliest = Math.min(this.#earliest, Math.max(position, this.#settled));
  }

  get conflict(): number {
    return this.#earliest === NEVER ? -1 : this.#earliest;
  }

  /** Completion of the value's insertion, or `NEVER`. */
  inserted(value: number): number {
    return before(this.spans.insertCompleted[value] as number, this.end);
  }

  /** Completion of the value's removal, or `NEVER`. */
  removed(value: number): number {
    return before(this.spans.removeCompleted[value] as number, this.end);
  }

  /** The position up to which the value has certainly not been removed. */
  presentUntil(value: number): number {
    const { removeInvoked, removeCompleted, mayBeRemoved } = this.spans;
    if ((removeCompleted[value] as number) < this.end) return removeInvoked[value] as number;
    return before(mayBeRemoved[value] as number, this.end);
  }

  /**
   * Finds removals that returned "empty" although the collection certainly held a value at every moment of their
   * interval.
   */
  #findCoveredEmpties(): void {
    const { insertCompleted, emptyInvoked, emptyCompleted } = this.spans;
    if (emptyInvoked.length === 0) return;
    const { end } = this;
    // A value is certainly present from the completion of its insertion to the invocation of its removal. `certainly`
    // holds the changes in the number of such values.
    const certainly = new Int32Array(end + 1);
    for (let value = 0; value < insertCompleted.length; value++) {
      const from = insertCompleted[value] as number;
      const to = Math.min(this.presentUntil(value), end);
      if (from >= to) continue;
      certainly[from] = (certainly[from] as number) + 1;
      certainly[to] = (certainly[to] as number) - 1;
    }
    // Position → how many gaps between events before it have no value that is certainly present.
    const gaps = new Int32Array(end + 1);
    let present = 0;
    for (let position = 0; position < end; position++) {
      present += certainly[position] as number;
      gaps[position + 1] = (gaps[position] as number) + (present === 0 ? 1 : 0);
    }
    for (let at = 0; at < emptyInvoked.length; at++) {
      const completed = emptyCompleted[at] as number;
      if (completed < end && gaps[completed] === gaps[emptyInvoked[at] as number]) this.addConflict(completed);
    }
  }
}

/**
 * If several removals may have removed a value, the completion of one of them decides which one did. Returns the
 * position of the last such completion before `end`. A conflict that is certain at `end` can't have been certain before
 * it.
 */
function settledBy({ mayBeRemoved, removeInvoked, removeCompleted }: CollectionSpans, end: number): number {
  let settled = -1;
  for (let value = 0; value < removeCompleted.length; value++) {
    const removed = removeCompleted[value] as number;
    const contended = (mayBeRemoved[value] as number) < (removeInvoked[value] as number);
    if (contended && removed < end && removed > settled) settled = removed;
  }
  return settled;
}

const before = (position: number, end: number): number => (position < end ? position : NEVER);
