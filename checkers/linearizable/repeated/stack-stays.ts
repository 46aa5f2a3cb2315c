/**
 * Proves conflicts of a stack in which a value can be pushed several times, however many calls overlap. It never finds an explanation.
 *
 * A value *stays* on the stack from a moment of its push to a moment of its pop. No pop in this time can remove an older value, and no value that is
 * pushed in this time is there afterwards. If too few pushes are then left for the pops, no value can stay so long. That rules out some pairs of a
 * push and a pop. With fewer pairs, more stays are too long, and so on. If in the end a pop has no push, the history has no explanation.
 *
 * Any value may vanish at any time here, as if there were no end of pops with an unknown result. So it doesn't matter which values those removed.
 */
import type { Budget } from '../budget.ts';
import { NEVER } from '../problem.ts';
import { type CollectionCalls, callsBefore } from './collection-calls.ts';
import type { Explained } from './first-unexplained.ts';
import { type Spans, StackPartners } from './stack-partners.ts';

/** Time and memory grow with the square of the calls. These limits let about 20,000 calls with 20 values through. */
const MOST_PAIRS = 10_000_000;
const STEPS_PER_EVENT = 8_000;
/** The steps here are far smaller than those of a search. */
const STEPS_PER_SEARCH_STEP = 100;
const MOMENTS_PER_CHECK = 64;

/** Judges the events before position `end`. `isExplained` is never true. */
export function staysExplained(all: CollectionCalls, end: number, budget: Budget): Explained {
  const calls = callsBefore(all, end);
  const pairs = pairCount(calls);
  if (pairs > MOST_PAIRS || budget.exceeded(() => 4 * pairs) !== undefined) return { isExplained: undefined, steps: 0 };
  const stays = new Stays(calls, end, () => budget.exceeded(() => 4 * pairs) !== undefined);
  return { isExplained: stays.findsConflict() ? false : undefined, steps: Math.ceil(stays.steps / STEPS_PER_SEARCH_STEP) };
}

function pairCount({ insertions, removals, valueCount }: CollectionCalls): number {
  const pushes = new Int32Array(valueCount);
  for (const { value } of insertions) pushes[value] = (pushes[value] as number) + 1;
  return removals.reduce((sum, { value }) => sum + (pushes[value] as number), 0);
}

/** A moment lies between the position with its number and the next one. */
class Stays {
  readonly #partners: StackPartners;
  readonly #empties: CollectionCalls['empties'];
  readonly #length: number;
  readonly #isOutOfBudget: () => boolean;
  /** Moment → a stay that begins then ends before this moment, and a stay that ends then begins after this one. */
  readonly #endsBefore: Int32Array;
  readonly #beginsAfter: Int32Array;
  /** Moment → 1 if a later pop needs a value that lies on the stack then. */
  readonly #isFilled: Uint8Array;
  /** The completed pushes, the last one invoked first. */
  readonly #pushes: readonly number[];
  #steps = 0;

  constructor(calls: CollectionCalls, length: number, isOutOfBudget: () => boolean) {
    this.#partners = new StackPartners(calls);
    this.#empties = calls.empties;
    this.#length = length;
    this.#isOutOfBudget = isOutOfBudget;
    this.#endsBefore = new Int32Array(length).fill(length);
    this.#beginsAfter = new Int32Array(length).fill(-1);
    this.#isFilled = new Uint8Array(length);
    const { invoked, completed } = this.#partners.pushes;
    this.#pushes = [...invoked.keys()]
      .filter((push) => completed[push] !== NEVER)
      .sort((a, b) => (invoked[b] as number) - (invoked[a] as number));
  }

  get steps(): number {
    return this.#steps + this.#partners.steps;
  }

  findsConflict(): boolean {
    for (let round = 0; ; round++) {
      if (!this.#endAtEmpties()) return true;
      const forgotten = this.#forgetLongStays();
      if (!this.#partners.findAll()) return true;
      if ((round > 0 && forgotten === 0) || this.#isOver(0)) return false;
      this.#limitEnds();
      this.#limitBeginnings();
    }
  }

  /** No stay covers all moments at which a pop can have found the stack empty. False if such a pop has no moment left. */
  #endAtEmpties(): boolean {
    /** Moment → the earliest one by which the stack has been empty again. */
    const emptyBy = new Int32Array(this.#length + 1).fill(this.#length);
    for (const { invoked, completed } of this.#empties) {
      const moments = this.#isFilled.subarray(invoked, completed);
      if (!moments.includes(0)) return false;
      const before = invoked + moments.indexOf(0) - 1;
      if (before >= 0) emptyBy[before] = Math.min(emptyBy[before] as number, invoked + moments.lastIndexOf(0));
    }
    for (let moment = this.#length - 1, last = this.#length; moment >= 0; moment--) {
      last = Math.min(last, emptyBy[moment] as number);
      // The pop that ends the stay can come just before the one that finds nothing.
      this.#endsBefore[moment] = Math.min(this.#endsBefore[moment] as number, last + 1);
    }
    return true;
  }

  /** Returns the number of pairs that are no longer possible. A push and a pop that overlap need no time on the stack. */
  #forgetLongStays(): number {
    const { pushes, pops } = this.#partners;
    const endsBefore = loosest(pushes, this.#endsBefore, Math.max);
    const beginsAfter = loosest(pops, this.#beginsAfter, Math.min);
    return this.#partners.keepOnly((push, pop) => {
      const [latestBeginning, earliestEnd] = [(pushes.completed[push] as number) - 1, pops.invoked[pop] as number];
      return (
        latestBeginning >= earliestEnd || (earliestEnd < (endsBefore[push] as number) && latestBeginning > (beginsAfter[pop] as number))
      );
    });
  }

  /** For each moment: how long can the pops after it do without the values that were pushed before it? */
  #limitEnds(): void {
    const partners = this.#partners;
    const { pushes, pops, pushOf } = partners;
    for (let at = 0, first = 0; at < this.#length && !this.#isOver(at); at++) {
      while ((pops.completed[first] ?? NEVER) <= at) first++;
      for (let pop = first; (pops.completed[pop] ?? NEVER) < (this.#endsBefore[at] as number); pop++) {
        this.#steps++;
        if ((pops.invoked[pop] as number) <= at || (pushes.completed[pushOf[pop] as number] as number) > at) continue;
        const to = pops.completed[pop] as number;
        if (partners.findPartner(pop, { from: -1, at, to })) continue;
        this.#endsBefore[at] = to;
        this.#isFilled[at] = 1;
      }
    }
  }

  /** For each moment: without how many of the last pushes before it can the pops after it do? */
  #limitBeginnings(): void {
    const partners = this.#partners;
    const { pushes, pops, popOf } = partners;
    const invocationOf = (rank: number): number =>
      rank < this.#pushes.length ? (pushes.invoked[this.#pushes[rank] as number] as number) : -1;
    for (let at = this.#length - 1, first = 0; at >= 0 && !this.#isOver(at); at--) {
      while (invocationOf(first) > at) first++;
      for (let rank = first; invocationOf(rank) - 1 > (this.#beginsAfter[at] as number); rank++) {
        this.#steps++;
        const push = this.#pushes[rank] as number;
        const pop = popOf[push] as number;
        if (pop === -1 || (pushes.completed[push] as number) > at || (pops.invoked[pop] as number) <= at) continue;
        const from = invocationOf(rank) - 1;
        if (partners.findPartner(pop, { from, at, to: NEVER })) continue;
        this.#beginsAfter[at] = from;
        this.#isFilled[at] = 1;
      }
    }
  }

  #isOver(moment: number): boolean {
    return this.steps > STEPS_PER_EVENT * this.#length || (moment % MOMENTS_PER_CHECK === 0 && this.#isOutOfBudget());
  }
}

/** Call → the loosest of the limits of its moments. It means nothing for a call that never completed. */
function loosest({ invoked, completed }: Spans, limits: Int32Array, looser: (a: number, b: number) => number): Int32Array {
  return invoked.map((from, call) =>
    completed[call] === NEVER ? 0 : limits.subarray(from, completed[call]).reduce((one, other) => looser(one, other)),
  );
}
