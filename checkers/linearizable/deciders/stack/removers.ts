/**
 * Bipartite matching that gives each value that has to leave the stack by some moment a pop of its own that was invoked
 * by then: one that returned it, or a *lost* one, which may have removed any value. A moment lies between the position
 * with its number and the next one.
 */
import { NEVER } from '../../search/problem.ts';
import { Matching, type Rules } from './matching.ts';
import type { StackPartners } from './partners.ts';

/** The stack was empty at one of these moments, or at one between them. */
export interface EmptyMoments {
  readonly first: number;
  readonly last: number;
}

export class StackRemovers {
  readonly #partners: StackPartners;
  /** The pushes seek. */
  readonly #matching: Matching;
  /** The pops of the partners, and then the lost ones. */
  readonly #invoked: Int32Array;
  /** Push → the moment by which its value is gone in every linearization, or `NEVER`. */
  readonly #goneBy: Int32Array;
  #steps = 0;

  /** `lostPops`: their invocations. */
  constructor(partners: StackPartners, lostPops: readonly number[], empties: readonly EmptyMoments[]) {
    const { pushes, pops, matching } = partners;
    this.#partners = partners;
    this.#invoked = Int32Array.from([...pops.invoked, ...lostPops]);
    this.#goneBy = new Int32Array(pushes.invoked.length).fill(NEVER);
    for (const { first, last } of empties) this.#removeWithin(-1, first, last);
    const popsOf = Array.from(pushes.invoked, (): number[] => []);
    for (const [pop, candidates] of matching.candidates.entries()) {
      for (const push of candidates) popsOf[push]?.push(pop);
      // Whichever push is its partner, the value stays from the completion of the latest to the invocation of the pop.
      const latest = candidates.reduce((found, push) => Math.max(found, pushes.completed[push] as number), 0);
      const invoked = pops.invoked[pop] as number;
      if (latest < invoked) this.#removeWithin(latest - 1, invoked, (pops.completed[pop] as number) - 1);
    }
    const lost = lostPops.map((_, rank) => pops.invoked.length + rank);
    this.#matching = new Matching(
      popsOf.map((known) => Int32Array.from([...known, ...lost])),
      this.#invoked.length,
    );
  }

  get steps(): number {
    return this.#steps + this.#matching.steps;
  }

  /** Gives a pop to each value that has to leave. False if that is impossible. */
  findAll(): boolean {
    const rules = this.#rules(-1, -1);
    return this.#goneBy.every((moment, push) => moment === NEVER || this.#matching.find(push, rules));
  }

  /**
   * Gives a pop to this push, if all pushes that fall wholly between these moments have to be undone between them. It
   * must be one of those.
   */
  find(push: number, from: number, at: number): boolean {
    // Most pushes have such a pop already.
    return (
      (this.#invoked[this.#matching.partnerOf[push] as number] ?? NEVER) <= at ||
      this.#matching.find(push, this.#rules(from, at))
    );
  }

  /** The values that are pushed wholly between `from` and `to` are gone by the moment `by`. */
  #removeWithin(from: number, to: number, by: number): void {
    const { invoked, completed } = this.#partners.pushes;
    for (let push = 0; (completed[push] ?? NEVER) <= to; push++) {
      this.#steps++;
      if ((invoked[push] as number) > from) this.#goneBy[push] = Math.min(this.#goneBy[push] as number, by);
    }
  }

  #rules(from: number, at: number): Rules {
    const { invoked, completed } = this.#partners.pushes;
    const goneBy = (push: number): number =>
      Math.min(
        this.#goneBy[push] as number,
        (invoked[push] as number) > from && (completed[push] as number) <= at ? at : NEVER,
      );
    return {
      allows: (push, pop) => (this.#invoked[pop] as number) <= goneBy(push),
      isSeeking: (push) => goneBy(push) !== NEVER,
    };
  }
}
