/**
 * Symbolic forward search, on decision diagrams, for stacks in which a value can be pushed several times.
 *
 * The search passes the completions in their order, and keeps every stack that the calls so far may have left. The set
 * of these stacks takes little room (see `sets.ts`). So the search need not decide early in which order concurrent
 * pushes took effect, or which of two equal values a pop removed.
 *
 * A call gets its place in the order when it completes: the end, or just before the push of a value that lies on the
 * stack. The second is possible if this call was invoked before any call from that push on completed. The first of
 * these completions is the *bound* of the value. Nothing else about the order matters, because values that were pushed
 * and popped again leave no trace.
 *
 * A call takes effect *early*, before it completes, only if the completion of another call needs it:
 * - A pop can remove the value of a push that has not completed. The two are neighbours in the order.
 * - Other pops can remove the values above the one that a pop removes.
 * Calls that may have had no effect only take effect so.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls } from '../repeated/collection-calls.ts';
import { EMPTY, POP, PUSH, StackCalls } from './calls.ts';
import { ANY_VALUE, EMPTY_STACK, NO_STACK, type Removal, StackSets } from './sets.ts';

export interface StackLimits {
  /** How many configurations the search keeps after a completion. */
  readonly width: number;
  /** How many pops can take effect early for the completion of another one. */
  readonly early: number;
  /** How many values may stay above one that is pushed or removed below them. */
  readonly above: number;
  /** The search leaves out most of what a pop can do if the value that it returned can be removed at once. */
  readonly isHasty: boolean;
  /**
   * Of several open pops with the same value, the search tries each. That is slow among many clients, but a conflict is
   * then certain.
   */
  readonly triesEachPop?: boolean;
  readonly steps: number;
}

/**
 * `undefined`: not decided within the limits. -1: an order explains all calls. Otherwise the first completion that
 * can't be explained.
 */
type StackConflict = number | undefined;

interface Configuration {
  /** The calls that took effect early and can still matter, in ascending order. */
  readonly early: readonly number[];
  readonly stacks: number;
}

const FIRST_SWEEP = 1 << 17;
const STEPS_PER_REMOVAL = 20;
/** The sets can grow many times over within a few calls, so the steps count too. */
const CALLS_PER_CHECK = 256;
const STEPS_PER_CHECK = 50_000;

export class StackForward {
  readonly #calls: StackCalls;
  readonly #limits: StackLimits;
  readonly #budget: Budget;
  readonly #sets: StackSets;
  #configurations: readonly Configuration[] = [{ early: [], stacks: EMPTY_STACK }];
  #following = new Map<string, Configuration>();
  /**
   * Calls that have not completed yet, and pops with an unknown result that were invoked after one of them. In order of
   * their invocations.
   */
  #open: number[] = [];
  /** The other pops with an unknown result. They are interchangeable, so the first ones take effect first. */
  readonly #lostPops: number[] = [];
  /** Value → its pushes that never completed. */
  readonly #lostPushes = new Map<number, number[]>();
  #sweepAt = FIRST_SWEEP;
  /** Leaves out the calls that may have had no effect. */
  #isSparing = false;
  /** The search has left out some possibilities. */
  #isNarrowed = false;
  #isStopped = false;
  #tried = 0;
  #checks = 0;
  #checkedSteps = 0;
  mostHeld = 1;

  constructor(calls: CollectionCalls, limits: StackLimits, budget: Budget) {
    this.#calls = new StackCalls(calls);
    this.#limits = limits;
    this.#sets = new StackSets(limits.above);
    this.#isNarrowed = limits.isHasty;
    this.#budget = budget;
  }

  get steps(): number {
    return this.#sets.steps + STEPS_PER_REMOVAL * this.#tried;
  }

  run(): StackConflict {
    const { count, invoked, completed } = this.#calls;
    const completions = Array.from({ length: count }, (_, call) => call)
      .filter((call) => completed[call] !== NEVER)
      .sort((a, b) => (completed[a] as number) - (completed[b] as number));
    let next = 0;
    for (const call of completions) {
      for (; next < count && (invoked[next] as number) < (completed[call] as number); next++) this.#invoke(next);
      this.#complete(call);
      if (this.#isStopped || this.#sets.isTooDeep) return undefined;
      if (this.#following.size === 0) return this.#isNarrowed || this.#sets.isNarrowed ? undefined : completed[call];
      this.#close(call);
    }
    return -1;
  }

  #invoke(call: number): void {
    const { kinds, values, completed } = this.#calls;
    const value = values[call] as number;
    if (kinds[call] !== PUSH || completed[call] !== NEVER) this.#open.push(call);
    else this.#lostPushes.set(value, [...(this.#lostPushes.get(value) ?? []), call]);
  }

  #complete(call: number): void {
    const { kinds, values, invoked } = this.#calls;
    this.#following = new Map();
    for (const { early, stacks } of this.#configurations) {
      if (early.includes(call)) {
        this.#add(
          early.filter((other) => other !== call),
          stacks,
        );
      } else if (kinds[call] === PUSH) {
        this.#add(early, this.#sets.withPushed(stacks, values[call] as number, invoked[call] as number, NEVER));
      } else {
        this.#isSparing = this.#limits.isHasty;
        const isLinearizable = this.#remove(call, { early, stacks });
        this.#isSparing = false;
        if (!isLinearizable && this.#limits.isHasty) this.#remove(call, { early, stacks });
      }
      if (this.#isLimitReached()) return;
    }
  }

  /** Lets the completing pop take effect. False if there is no way. */
  #remove(call: number, from: Configuration): boolean {
    const { kinds, values, invoked } = this.#calls;
    const { early, stacks } = from;
    if (kinds[call] === EMPTY) return this.#removeAfter(call, stacks, [], early);
    const isPushed = this.#removeUnpushed(call, from);
    if (!this.#limits.isHasty) return this.#removeAfter(call, stacks, [], early) || isPushed;
    const direct = this.#sets.without(stacks, this.#removalOf(call, []));
    this.#add(early, direct);
    const others = this.#sets.withoutOnTop(stacks, values[call] as number, invoked[call] as number);
    return this.#removeAfter(call, others, [], early) || isPushed || direct !== NO_STACK;
  }

  /**
   * Lets a pop remove the value of a push that has not completed. That is pointless if the pop can remove the same
   * value from the stack, and the push can put it there again.
   */
  #removeUnpushed(pop: number, { early, stacks }: Configuration): boolean {
    const { values, invoked } = this.#calls;
    let isPossible = false;
    for (const push of this.#pushesFor(pop, early)) {
      const bound = Math.max(invoked[pop] as number, invoked[push] as number);
      const left = this.#sets.withoutOnTop(stacks, values[pop] as number, bound);
      this.#add(withCall(early, push), left);
      isPossible ||= left !== NO_STACK;
    }
    return isPossible;
  }

  /** Lets the completing pop take effect after other pops, which remove the values `above` its own. */
  #removeAfter(call: number, stacks: number, above: readonly number[], early: readonly number[]): boolean {
    if (stacks === NO_STACK) return false;
    this.#tried++;
    const left = this.#sets.without(stacks, this.#removalOf(call, above));
    this.#add(early, left);
    let isPossible = left !== NO_STACK;
    if (this.#isLimitReached()) return isPossible;
    for (const pop of this.#popsFor(call, early)) {
      const all = [...above, pop];
      const { values, ...removal } = this.#removalOf(call, all);
      const rest = this.#sets.without(stacks, { ...removal, values: values.slice(0, all.length), empties: false });
      if (rest === NO_STACK) continue;
      if (above.length === this.#limits.early && this.#calls.kinds[call] === POP) this.#isNarrowed = true;
      else isPossible = this.#removeAfter(call, stacks, all, withCall(early, pop)) || isPossible;
      if (this.#isStopped) break;
    }
    return isPossible;
  }

  #removalOf(call: number, above: readonly number[]): Removal {
    const { kinds, values, invoked } = this.#calls;
    const isPop = kinds[call] === POP;
    const others = above.map((pop) => values[pop] as number);
    const own = values[call] as number;
    return {
      values: isPop ? [...others, own] : others,
      except: isPop ? own : ANY_VALUE,
      empties: !isPop,
      bound: above.reduce((latest, pop) => Math.max(latest, invoked[pop] as number), invoked[call] as number),
      isHasty: this.#limits.isHasty,
    };
  }

  /** The pushes whose value this pop can remove before they complete. */
  #pushesFor(pop: number, early: readonly number[]): readonly number[] {
    const { kinds, values } = this.#calls;
    const value = values[pop] as number;
    const lost = this.#isSparing ? undefined : this.#lostPushes.get(value)?.find((push) => !early.includes(push));
    const open = this.#open.filter((call) => kinds[call] === PUSH && values[call] === value && !early.includes(call));
    return [...this.#leastUseful(open), ...(lost === undefined ? [] : [lost])];
  }

  /** The pops that can remove values above the one that this call removes. */
  #popsFor(call: number, early: readonly number[]): readonly number[] {
    const { kinds, values } = this.#calls;
    const isPossible = (pop: number): boolean =>
      kinds[pop] === POP &&
      pop !== call &&
      (kinds[call] === EMPTY || values[pop] !== values[call]) &&
      !early.includes(pop);
    const lost = this.#isSparing ? undefined : this.#lostPops.find((pop) => !early.includes(pop));
    const open = this.#open.filter(isPossible);
    const rather = this.#limits.triesEachPop === true ? open : this.#leastUseful(open);
    // A pop that was invoked later may be too late for a place below other values.
    if (rather.length < open.length) this.#isNarrowed = true;
    return [...rather, ...(lost === undefined ? [] : [lost])];
  }

  /**
   * Without the calls that should rather wait, because another one does the same, was invoked later and completes
   * earlier.
   */
  #leastUseful(calls: readonly number[]): readonly number[] {
    const { values, completed } = this.#calls;
    return calls.filter(
      (call, at) =>
        completed[call] === NEVER ||
        !calls.some(
          (other, otherAt) =>
            otherAt > at &&
            values[other] === values[call] &&
            (completed[other] as number) < (completed[call] as number),
        ),
    );
  }

  #add(early: readonly number[], stacks: number): void {
    if (stacks === NO_STACK) return;
    const name = early.join();
    const same = this.#following.get(name);
    this.#following.set(name, { early, stacks: same === undefined ? stacks : this.#sets.union(same.stacks, stacks) });
  }

  /**
   * Ends a completion. Bounds only have to tell which open calls were invoked before them. So more sets become equal.
   */
  #close(call: number): void {
    const { invoked, completed } = this.#calls;
    let kept = [...this.#following.values()];
    if (kept.length > this.#limits.width) {
      this.#isNarrowed = true;
      kept = kept.sort((a, b) => a.early.length - b.early.length).slice(0, this.#limits.width);
    }
    this.mostHeld = Math.max(this.mostHeld, kept.length);
    this.#open.splice(this.#open.indexOf(call), 1);
    const settled = this.#open.findIndex((other) => completed[other] !== NEVER);
    const lost = this.#open.splice(0, settled === -1 ? this.#open.length : settled);
    for (const pop of lost) this.#lostPops.push(pop);
    const bounds = this.#open.map((other) => invoked[other] as number);
    const boundOf = (bound: number): number => bounds.findLast((position) => position <= bound) ?? -1;
    const least = invoked[call] as number;
    this.#configurations = kept.map(({ early, stacks }) => ({
      early: lost.length === 0 ? early : this.#renamed(early),
      stacks: this.#sets.rebound(stacks, least, boundOf),
    }));
    if (this.#sets.count > this.#sweepAt) this.#sweep();
  }

  /** Replaces pops with an unknown result by the first ones of those that are interchangeable. */
  #renamed(early: readonly number[]): readonly number[] {
    const lost = new Set(this.#lostPops);
    const others = early.filter((call) => !lost.has(call));
    return [...others, ...this.#lostPops.slice(0, early.length - others.length)].sort((a, b) => a - b);
  }

  #sweep(): void {
    const stacks = this.#sets.keep(this.#configurations.map((configuration) => configuration.stacks));
    this.#configurations = this.#configurations.map(({ early }, at) => ({ early, stacks: stacks[at] as number }));
    this.#sweepAt = Math.max(FIRST_SWEEP, 2 * this.#sets.count);
  }

  #isLimitReached(): boolean {
    if (this.#checks++ % CALLS_PER_CHECK !== 0 && this.steps < this.#checkedSteps + STEPS_PER_CHECK)
      return this.#isStopped;
    this.#checkedSteps = this.steps;
    this.#isStopped ||= this.steps > this.#limits.steps || this.#budget.exceeded(() => this.#sets.bytes) !== undefined;
    return this.#isStopped;
  }
}

function withCall(early: readonly number[], call: number): readonly number[] {
  return [...early, call].sort((a, b) => a - b);
}
