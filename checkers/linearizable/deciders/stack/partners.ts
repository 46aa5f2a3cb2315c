/**
 * Bipartite matching that gives each pop that returned a value a push of its own with that value. A moment lies between
 * the position with its number and the next one.
 */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls, ValueSpan } from '../repeated/collection-calls.ts';
import { Matching, type Rules } from './matching.ts';

/** Calls in the order of their completions. */
export interface Spans {
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
}

export class StackPartners {
  readonly pushes: Spans;
  /** Without those that may have had no effect. */
  readonly pops: Spans;
  /** The pops seek. */
  readonly matching: Matching;

  constructor({ insertions, removals, valueCount }: CollectionCalls) {
    const pushes = insertions.toSorted(byCompletion);
    const pops = removals.filter(({ completed }) => completed !== NEVER).sort(byCompletion);
    this.pushes = spansOf(pushes);
    this.pops = spansOf(pops);
    const ofValue = Array.from({ length: valueCount }, (): number[] => []);
    for (const [push, { value }] of pushes.entries()) ofValue[value]?.push(push);
    // The latest come first, because a stack returns them first.
    const latestFirst = ofValue.map((same) => Int32Array.from(same).reverse());
    const candidates = pops.map(({ value, completed }) =>
      (latestFirst[value] as Int32Array).filter((push) => (this.pushes.invoked[push] as number) < completed),
    );
    this.matching = new Matching(candidates, pushes.length);
  }

  /** Gives a push to each pop that lacks one. False if that is impossible. */
  findAll(): boolean {
    const rules = this.barrier(-1, -1, -1);
    return this.pops.invoked.every((_, pop) => this.matching.find(pop, rules));
  }

  /**
   * A pop that falls wholly between the moments `at` and `to` can't have a push that falls wholly between `from` and
   * `at`.
   */
  barrier(from: number, at: number, to: number): Rules {
    const { pushes, pops } = this;
    const isWithin = ({ invoked, completed }: Spans, call: number, after: number, until: number): boolean =>
      (invoked[call] as number) > after && (completed[call] as number) <= until;
    return {
      allows: (pop, push) => !(isWithin(pops, pop, at, to) && isWithin(pushes, push, from, at)),
      isSeeking: () => true,
    };
  }
}

const byCompletion = (a: ValueSpan, b: ValueSpan): number => a.completed - b.completed;

function spansOf(calls: readonly ValueSpan[]): Spans {
  return {
    invoked: Int32Array.from(calls, ({ invoked }) => invoked),
    completed: Int32Array.from(calls, ({ completed }) => completed),
  };
}
