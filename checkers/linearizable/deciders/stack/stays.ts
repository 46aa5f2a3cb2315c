/**
 * Constraint propagation with bipartite matching proves conflicts of a stack in which a value can be pushed several
 * times, however many calls overlap. It never finds a linearization.
 *
 * A value *stays* on the stack from a moment of its push to a moment of its pop. No pop in this time can remove an
 * older value, and every value that is pushed in this time is removed in it. If too few pushes are then left for the
 * pops, or too few pops for the pushes, no value can stay so long. That rules out some pairs of a push and a pop. With
 * fewer pairs, more stays are too long, and so on. If in the end a call lacks a partner, the history has no
 * linearization.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import type { PrefixVerdict } from '../repeated/bisection.ts';
import { type CollectionCalls, callsBefore } from '../repeated/collection-calls.ts';
import { type Spans, StackPartners } from './partners.ts';
import { type EmptyMoments, StackRemovers } from './removers.ts';

/** Time and memory grow with the square of the calls. These limits let about 20,000 calls with 20 values through. */
const MOST_PAIRS = 10_000_000;
const BYTES_PER_PAIR = 8;
const STEPS_PER_EVENT = 8_000;
/** The steps here are far smaller than those of a search. */
const STEPS_PER_SEARCH_STEP = 100;
const MOMENTS_PER_CHECK = 64;

/** Judges the events before position `end`. `isLinearizable` is never true. */
export function refuteByStays(all: CollectionCalls, end: number, budget: Budget): PrefixVerdict {
  const calls = callsBefore(all, end);
  const pairs = pairCount(calls);
  if (pairs > MOST_PAIRS || budget.exceeded(() => BYTES_PER_PAIR * pairs) !== undefined)
    return { isLinearizable: undefined, steps: 0 };
  const stays = new Stays(calls, end, () => budget.exceeded(() => BYTES_PER_PAIR * pairs) !== undefined);
  return {
    isLinearizable: stays.findsConflict() ? false : undefined,
    steps: Math.ceil(stays.steps / STEPS_PER_SEARCH_STEP),
  };
}

function lostPopsOf({ removals, unknownRemovals }: CollectionCalls): readonly number[] {
  return [...unknownRemovals, ...removals.flatMap(({ invoked, completed }) => (completed === NEVER ? [invoked] : []))];
}

function pairCount(calls: CollectionCalls): number {
  const { insertions, removals, valueCount } = calls;
  const pushes = new Int32Array(valueCount);
  for (const { value } of insertions) pushes[value] = (pushes[value] as number) + 1;
  return removals.reduce(
    (sum, { value }) => sum + (pushes[value] as number),
    insertions.length * lostPopsOf(calls).length,
  );
}

/** A moment lies between the position with its number and the next one. */
class Stays {
  readonly #partners: StackPartners;
  readonly #empties: CollectionCalls['empties'];
  /** The invocations of the pops that may have removed any value, or none. */
  readonly #lostPops: readonly number[];
  readonly #length: number;
  readonly #isOutOfBudget: () => boolean;
  /** Moment → a stay that begins then ends before this moment, and a stay that ends then begins after this one. */
  readonly #endsBefore: Int32Array;
  readonly #beginsAfter: Int32Array;
  /** Moment → 1 if the stack can't be empty then. */
  readonly #isFilled: Uint8Array;
  /** The completed pushes, the last one invoked first. */
  readonly #pushes: readonly number[];
  #removers: StackRemovers | undefined;
  #steps = 0;

  constructor(calls: CollectionCalls, length: number, isOutOfBudget: () => boolean) {
    this.#partners = new StackPartners(calls);
    this.#empties = calls.empties;
    this.#lostPops = lostPopsOf(calls);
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
    return this.#steps + this.#partners.matching.steps + (this.#removers?.steps ?? 0);
  }

  findsConflict(): boolean {
    for (let round = 0; ; round++) {
      const empties = this.#emptyMoments();
      if (empties === undefined) return true;
      this.#endAt(empties);
      let forgotten = this.#forgetLongStays();
      if (!this.#partners.findAll()) return true;
      if (round > 0) forgotten += this.#partners.matching.keepOnlyExchangeable();
      if ((round > 1 && forgotten === 0) || this.#isOver(0)) return false;
      // At first, a push has too many pops to choose from.
      if (round > 0 && !this.#findRemovers(empties)) return true;
      this.#limitEnds();
      this.#limitBeginnings();
    }
  }

  /** False if there are too few pops for the values that certainly leave the stack. */
  #findRemovers(empties: readonly EmptyMoments[]): boolean {
    this.#steps += this.#removers?.steps ?? 0;
    this.#removers = new StackRemovers(this.#partners, this.#lostPops, empties);
    return this.#removers.findAll();
  }

  /** When can the pops that returned nothing have found the stack empty? `undefined`: one of them never. */
  #emptyMoments(): readonly EmptyMoments[] | undefined {
    const found: EmptyMoments[] = [];
    for (const { invoked, completed } of this.#empties) {
      const moments = this.#isFilled.subarray(invoked, completed);
      if (!moments.includes(0)) return undefined;
      found.push({ first: invoked + moments.indexOf(0), last: invoked + moments.lastIndexOf(0) });
    }
    return found;
  }

  /** No stay covers all moments at which a pop can have found the stack empty. */
  #endAt(empties: readonly EmptyMoments[]): void {
    /** Moment → the earliest one by which the stack has been empty again. */
    const emptyBy = new Int32Array(this.#length).fill(this.#length);
    for (const { first, last } of empties)
      if (first > 0) emptyBy[first - 1] = Math.min(emptyBy[first - 1] as number, last);
    for (let moment = this.#length - 1, last = this.#length; moment >= 0; moment--) {
      last = Math.min(last, emptyBy[moment] as number);
      // The pop that ends the stay can come just before the one that finds nothing.
      this.#endsBefore[moment] = Math.min(this.#endsBefore[moment] as number, last + 1);
    }
  }

  /**
   * Returns the number of pairs that are no longer possible. A push and a pop that overlap need no time on the stack.
   */
  #forgetLongStays(): number {
    const { pushes, pops } = this.#partners;
    const endsBefore = loosest(pushes, this.#endsBefore, Math.max);
    const beginsAfter = loosest(pops, this.#beginsAfter, Math.min);
    return this.#partners.matching.keepOnly((pop, push) => {
      const [latestBeginning, earliestEnd] = [(pushes.completed[push] as number) - 1, pops.invoked[pop] as number];
      return (
        latestBeginning >= earliestEnd ||
        (earliestEnd < (endsBefore[push] as number) && latestBeginning > (beginsAfter[pop] as number))
      );
    });
  }

  /** For each moment: how long can the pops after it do without the values that were pushed before it? */
  #limitEnds(): void {
    const partners = this.#partners;
    const { pushes, pops, matching } = partners;
    for (let at = 0, first = 0; at < this.#length && !this.#isOver(at); at++) {
      while ((pops.completed[first] ?? NEVER) <= at) first++;
      for (let pop = first; (pops.completed[pop] ?? NEVER) < (this.#endsBefore[at] as number); pop++) {
        this.#steps++;
        if ((pops.invoked[pop] as number) <= at || (pushes.completed[matching.partnerOf[pop] as number] as number) > at)
          continue;
        const to = pops.completed[pop] as number;
        if (matching.find(pop, partners.barrier(-1, at, to))) continue;
        this.#endsBefore[at] = to;
        this.#isFilled[at] = 1;
      }
    }
  }

  /** For each moment: how many of the last pushes before it can be undone by then, without being missed later? */
  #limitBeginnings(): void {
    const partners = this.#partners;
    const { pushes, pops, matching } = partners;
    const invocationOf = (rank: number): number =>
      rank < this.#pushes.length ? (pushes.invoked[this.#pushes[rank] as number] as number) : -1;
    for (let at = this.#length - 1, first = 0; at >= 0 && !this.#isOver(at); at--) {
      while (invocationOf(first) > at) first++;
      for (let rank = first; invocationOf(rank) - 1 > (this.#beginsAfter[at] as number); rank++) {
        this.#steps++;
        const push = this.#pushes[rank] as number;
        if ((pushes.completed[push] as number) > at) continue;
        const from = invocationOf(rank) - 1;
        const pop = matching.seekerOf[push] as number;
        const isMissed = (pops.invoked[pop] ?? -1) > at && !matching.find(pop, partners.barrier(from, at, NEVER));
        if (!isMissed && this.#removers?.find(push, from, at) !== false) continue;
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
function loosest(
  { invoked, completed }: Spans,
  limits: Int32Array,
  looser: (a: number, b: number) => number,
): Int32Array {
  return invoked.map((from, call) =>
    completed[call] === NEVER ? 0 : limits.subarray(from, completed[call]).reduce((one, other) => looser(one, other)),
  );
}
