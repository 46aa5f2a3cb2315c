/**
 * The state of the local search: a guess which pop removed the value of which push. With its pairs, a history is like
 * one of distinct values: each pair has a *core* and a *reach* (see `../monitors/lifo.ts`). A change is tried first,
 * and then kept or undone.
 *
 * A pop that found the stack empty counts as the pop of a *floor*: a value of its own, which was pushed before the
 * history began.
 */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls, Span, ValueSpan } from '../repeated/collection-calls.ts';
import type { Pair } from './confirm.ts';

/** Instead of a partner. A value without a pop stays on the stack to the end. */
export const UNPAIRED = -1;
/** Instead of a pop: the value leaves the stack, although the guess has no pop for it. */
export const OWED = -2;
/** Instead of the end of a core. It comes before all positions. */
export const NO_CORE = -3;

export interface Columns {
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  readonly values: Int32Array;
}

/** What a push had before the change that is being tried. */
export interface Former {
  readonly push: number;
  readonly pop: number;
  readonly coreEnd: number;
}

export class StackPairs {
  /** The floors, and from `firstPush` on the pushes, in the order of their completions. */
  readonly pushes: Columns;
  readonly firstPush: number;
  /**
   * The pops that returned a value, and from `firstLostPop` on those with an unknown result. Both are in the order of
   * their invocations.
   */
  readonly pops: Columns;
  readonly firstLostPop: number;
  readonly valueCount: number;
  /** The number of events, and how many of them pass during an average pop. */
  readonly length: number;
  readonly span: number;
  readonly popOf: Int32Array;
  readonly pushOf: Int32Array;
  /** By push. */
  readonly coreEnds: Int32Array;
  readonly reachEnds: Int32Array;
  readonly isChanged: Uint8Array;
  readonly changes: Former[] = [];

  /** At first, no call has a partner. */
  constructor({ insertions, removals, unknownRemovals, empties, valueCount }: CollectionCalls, length: number) {
    const floors = innermost(empties);
    const pushes = [
      ...floors.map(() => ({ invoked: -1, completed: -1, value: -1 })),
      ...insertions.toSorted(byCompletion),
    ];
    this.pushes = columnsOf(pushes);
    this.firstPush = floors.length;
    this.pops = columnsOf([
      ...removals,
      ...unknownRemovals.map((invoked) => ({ invoked, completed: NEVER, value: -1 })),
    ]);
    this.firstLostPop = removals.length;
    this.valueCount = valueCount;
    this.length = length;
    this.span =
      removals.reduce((sum, { invoked, completed }) => sum + completed - invoked, 1) / Math.max(1, removals.length);
    this.popOf = new Int32Array(pushes.length).fill(UNPAIRED);
    this.pushOf = new Int32Array(this.pops.invoked.length).fill(UNPAIRED);
    this.coreEnds = Int32Array.from(
      pushes,
      ({ completed }, push) => floors[push]?.invoked ?? (completed === NEVER ? NO_CORE : length),
    );
    this.reachEnds = Int32Array.from(pushes, (_, push) => floors[push]?.completed ?? NEVER);
    this.isChanged = new Uint8Array(pushes.length);
  }

  /** Is this a pop that returned a value? */
  isKnown(pop: number): boolean {
    return pop >= 0 && pop < this.firstLostPop;
  }

  isLostPush(push: number): boolean {
    return this.pushes.completed[push] === NEVER;
  }

  list(): readonly Pair[] {
    return [...this.pushOf].flatMap((push, pop) =>
      push === UNPAIRED ? [] : [{ push: this.pushes.invoked[push] as number, pop: this.pops.invoked[pop] as number }],
    );
  }

  /** `pop` must not have another push. It can also be `UNPAIRED` or `OWED`. */
  join(push: number, pop: number): void {
    if (this.isChanged[push] === 0) {
      this.isChanged[push] = 1;
      this.changes.push({ push, pop: this.popOf[push] as number, coreEnd: this.coreEnds[push] as number });
    }
    this.#set(push, pop);
  }

  keep(): void {
    for (let former = this.changes.pop(); former !== undefined; former = this.changes.pop())
      this.isChanged[former.push] = 0;
  }

  undo(): void {
    for (const { push } of this.changes) this.#set(push, UNPAIRED);
    for (const { push, pop } of this.changes) this.#set(push, pop);
    this.keep();
  }

  #set(push: number, pop: number): void {
    const former = this.popOf[push] as number;
    if (former >= 0) this.pushOf[former] = UNPAIRED;
    if (pop >= 0) this.pushOf[pop] = push;
    this.popOf[push] = pop;
    const end = pop >= 0 ? (this.pops.invoked[pop] as number) : pop === OWED ? NO_CORE : this.length;
    // A push and a pop that overlap have no core: they fit anywhere.
    this.coreEnds[push] = end < (this.pushes.completed[push] as number) ? NO_CORE : end;
    this.reachEnds[push] = pop >= 0 ? (this.pops.completed[pop] as number) : NEVER;
  }
}

const byCompletion = (a: Span, b: Span): number => a.completed - b.completed;

/** Leaves out the spans that contain another one. */
function innermost(spans: readonly Span[]): readonly Span[] {
  const found: Span[] = [];
  for (const span of spans.toSorted(byCompletion)) if (span.invoked > (found.at(-1)?.invoked ?? -1)) found.push(span);
  return found;
}

function columnsOf(calls: readonly ValueSpan[]): Columns {
  return {
    invoked: Int32Array.from(calls, ({ invoked }) => invoked),
    completed: Int32Array.from(calls, ({ completed }) => completed),
    values: Int32Array.from(calls, ({ value }) => value),
  };
}

/**
 * The first index from `first` on whose position is not before this one, or `end`. The positions up to `end` must be in
 * ascending order.
 */
export function firstFrom(positions: Int32Array, position: number, first: number, end: number): number {
  let [low, high] = [first, end];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((positions[middle] as number) < position) low = middle + 1;
    else high = middle;
  }
  return low;
}
