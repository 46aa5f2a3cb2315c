/**
 * A guess which pop removed the value of which push. Each call gets a *moment*. In the order of their moments, the pushes and pops of one value
 * belong together like opening and closing brackets. Moments only serve to form these pairs: they say nothing about calls with different values.
 *
 * Calls that may have had no effect count only while they are *placed*. A placed pop with an unknown result has a value, like any other.
 */
import { NEVER } from '../problem.ts';
import type { CollectionCalls } from './collection-calls.ts';

/** The value of a pop with an unknown result, until it is placed. */
const NO_VALUE = -1;

export class StackPairs {
  /** Calls are numbered in the order of their invocations. */
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  readonly isPush: Uint8Array;
  readonly values: Int32Array;
  /** `NaN` for a call that is not placed. */
  readonly moments: Float64Array;
  /** Value → its placed calls, in the order of their moments. */
  readonly ofValue: readonly number[][];
  /** Call → the other call of its pair, or -1. This and `strays` are up to date after `pairUp`. */
  readonly partners: Int32Array;
  /** Pops that have no push, or one that was invoked after they had completed. */
  readonly strays = new Set<number>();
  /** How many events pass during an average call. */
  readonly span: number;
  readonly #changedValues = new Set<number>();
  /** Three numbers for each change: the call, and its value and moment before. */
  readonly #changes: number[] = [];

  constructor({ insertions, removals, unknownRemovals, valueCount }: CollectionCalls) {
    const calls = [
      ...insertions.map((call) => ({ ...call, isPush: 1 })),
      ...removals.map((call) => ({ ...call, isPush: 0 })),
      ...unknownRemovals.map((invoked) => ({ invoked, completed: NEVER, value: NO_VALUE, isPush: 0 })),
    ].sort((a, b) => a.invoked - b.invoked);
    this.invoked = Int32Array.from(calls, ({ invoked }) => invoked);
    this.completed = Int32Array.from(calls, ({ completed }) => completed);
    this.isPush = Uint8Array.from(calls, ({ isPush }) => isPush);
    this.values = Int32Array.from(calls, ({ value }) => value);
    this.moments = new Float64Array(calls.length).fill(Number.NaN);
    this.partners = new Int32Array(calls.length).fill(-1);
    this.ofValue = Array.from({ length: valueCount }, () => []);
    const ended = calls.filter(({ completed }) => completed !== NEVER);
    this.span = ended.reduce((sum, { invoked, completed }) => sum + completed - invoked, 1) / Math.max(1, ended.length);
  }

  get count(): number {
    return this.invoked.length;
  }

  /** What `undoTo` needs to come back to the present guess. */
  get mark(): number {
    return this.#changes.length;
  }

  bytes(): number {
    return 8 * this.#changes.length + 64 * this.count;
  }

  isPlaced(call: number): boolean {
    return !Number.isNaN(this.moments[call]);
  }

  isUnknownPop(call: number): boolean {
    return this.isPush[call] === 0 && this.completed[call] === NEVER;
  }

  place(call: number, moment: number, value = this.values[call] as number): void {
    this.#changes.push(call, this.values[call] as number, this.moments[call] as number);
    this.#set(call, value, moment);
  }

  takeOut(call: number): void {
    this.place(call, Number.NaN);
  }

  undoTo(mark: number): void {
    const changes = this.#changes;
    while (changes.length > mark) {
      const [moment, value, call] = [changes.pop() as number, changes.pop() as number, changes.pop() as number];
      this.#set(call, value, moment);
    }
  }

  pairUp(): void {
    for (const value of this.#changedValues) this.#pairUp(this.ofValue[value] as number[]);
    this.#changedValues.clear();
  }

  #set(call: number, value: number, moment: number): void {
    if (this.isPlaced(call)) {
      const calls = this.ofValue[this.values[call] as number] as number[];
      calls.splice(calls.lastIndexOf(call), 1);
      this.#changedValues.add(this.values[call] as number);
      this.partners[call] = -1;
      this.strays.delete(call);
    }
    this.values[call] = value;
    this.moments[call] = moment;
    if (Number.isNaN(moment)) return;
    const calls = this.ofValue[value] as number[];
    let at = calls.push(call) - 1;
    for (; at > 0 && this.#comesAfter(calls[at - 1] as number, call); at--) calls[at] = calls[at - 1] as number;
    calls[at] = call;
    this.#changedValues.add(value);
  }

  /** Equal moments have a fixed order too. Otherwise undoing a change could give other pairs than before it. */
  #comesAfter(one: number, other: number): boolean {
    return ((this.moments[one] as number) - (this.moments[other] as number) || one - other) > 0;
  }

  /** A pop that comes before all pushes takes the next one, because the two may overlap. */
  #pairUp(calls: readonly number[]): void {
    const { partners, isPush, strays } = this;
    for (const pop of strays) if (this.values[pop] === this.values[calls[0] as number]) strays.delete(pop);
    const held: number[] = [];
    const waiting: number[] = [];
    for (const call of calls) {
      partners[call] = -1;
      if (isPush[call] === 1) {
        if (waiting.length > 0) this.#join(call, waiting.shift() as number);
        else held.push(call);
      } else if (held.length > 0) this.#join(held.pop() as number, call);
      else if (!this.isUnknownPop(call)) waiting.push(call);
    }
    for (const pop of waiting) strays.add(pop);
  }

  #join(push: number, pop: number): void {
    this.partners[push] = pop;
    this.partners[pop] = push;
    if ((this.invoked[push] as number) > (this.completed[pop] as number)) this.strays.add(pop);
  }
}
