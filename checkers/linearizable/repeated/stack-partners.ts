/**
 * Gives each pop that returned a value a push of its own with that value, its *partner*. A pop that lacks one can take the partner of another pop,
 * which then looks for a new one, and so on (Berge, "Two theorems in graph theory", 1957). If that fails, no choice of partners has one for each.
 */
import { NEVER } from '../problem.ts';
import type { CollectionCalls, ValueSpan } from './collection-calls.ts';

/**
 * A moment lies between the position with its number and the next one. A push that falls wholly between `from` and `at` can't be the partner of a
 * pop that falls wholly between `at` and `to`.
 */
export interface Barrier {
  readonly from: number;
  readonly at: number;
  readonly to: number;
}

const NO_BARRIER: Barrier = { from: -1, at: -1, to: -1 };
const NONE = -1;

/** Calls in the order of their completions. */
export interface Spans {
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
}

export class StackPartners {
  readonly pushes: Spans;
  readonly pops: Spans;
  /** Pop → its partner, and push → its partner. */
  readonly pushOf: Int32Array;
  readonly popOf: Int32Array;
  steps = 0;
  /** Pop → the pushes that can be its partner. */
  readonly #candidates: Int32Array[];
  /** Push → the number of the last search that reached it, and the pop that wants it there. */
  readonly #reachedIn: Int32Array;
  readonly #wantedBy: Int32Array;
  #search = 0;

  /** Leaves out the pops that may have had no effect. */
  constructor({ insertions, removals, valueCount }: CollectionCalls) {
    const pushes = insertions.toSorted(byCompletion);
    const pops = removals.filter(({ completed }) => completed !== NEVER).sort(byCompletion);
    this.pushes = spansOf(pushes);
    this.pops = spansOf(pops);
    this.pushOf = new Int32Array(pops.length).fill(NONE);
    this.popOf = new Int32Array(pushes.length).fill(NONE);
    this.#reachedIn = new Int32Array(pushes.length);
    this.#wantedBy = new Int32Array(pushes.length);
    const ofValue = Array.from({ length: valueCount }, (): number[] => []);
    for (const [push, { value }] of pushes.entries()) ofValue[value]?.push(push);
    // The latest come first, because a stack returns them first.
    const latestFirst = ofValue.map((same) => Int32Array.from(same).reverse());
    this.#candidates = pops.map(({ value, completed }) =>
      (latestFirst[value] as Int32Array).filter((push) => (this.pushes.invoked[push] as number) < completed),
    );
  }

  /** Forgets the pairs that are not possible. Returns their number. */
  keepOnly(isPossible: (push: number, pop: number) => boolean): number {
    let forgotten = 0;
    for (const [pop, candidates] of this.#candidates.entries()) {
      const kept = candidates.filter((push) => isPossible(push, pop));
      this.#candidates[pop] = kept;
      this.steps += candidates.length;
      forgotten += candidates.length - kept.length;
      const partner = this.pushOf[pop] as number;
      if (partner === NONE || isPossible(partner, pop)) continue;
      this.pushOf[pop] = NONE;
      this.popOf[partner] = NONE;
    }
    return forgotten;
  }

  /** Gives a partner to each pop that lacks one. False if that is impossible. */
  findAll(): boolean {
    return this.pushOf.every((partner, pop) => partner !== NONE || this.findPartner(pop, NO_BARRIER));
  }

  /**
   * Gives the pop a partner without making any pair that crosses the barrier. If that is impossible, all pops keep their partners.
   * Other pairs may go on crossing it. That can only hide a conflict.
   */
  findPartner(pop: number, { from, at, to }: Barrier): boolean {
    const { pushes, pops, pushOf, popOf } = this;
    const former = pushOf[pop] as number;
    if (former !== NONE) popOf[former] = NONE;
    const search = ++this.#search;
    const seekers = [pop];
    for (const seeker of seekers) {
      const isBehind = (pops.invoked[seeker] as number) > at && (pops.completed[seeker] as number) <= to;
      for (const push of this.#candidates[seeker] as Int32Array) {
        this.steps++;
        if (this.#reachedIn[push] === search) continue;
        if (isBehind && (pushes.completed[push] as number) <= at && (pushes.invoked[push] as number) > from) continue;
        this.#reachedIn[push] = search;
        this.#wantedBy[push] = seeker;
        if (popOf[push] === NONE) {
          this.#passOn(push, pop);
          return true;
        }
        seekers.push(popOf[push] as number);
      }
    }
    if (former !== NONE) popOf[former] = pop;
    return false;
  }

  /** Gives the free push to the pop that wants it, that pop's partner to the one that wants that, and so on until `last` has one. */
  #passOn(free: number, last: number): void {
    for (let push = free, pop = NONE; pop !== last; ) {
      pop = this.#wantedBy[push] as number;
      const former = this.pushOf[pop] as number;
      this.pushOf[pop] = push;
      this.popOf[push] = pop;
      push = former;
    }
  }
}

const byCompletion = (a: ValueSpan, b: ValueSpan): number => a.completed - b.completed;

function spansOf(calls: readonly ValueSpan[]): Spans {
  return { invoked: Int32Array.from(calls, ({ invoked }) => invoked), completed: Int32Array.from(calls, ({ completed }) => completed) };
}
