/**
 * Looks for the pairs of pushes and pops that explain a stack in which a value can be pushed several times. It never proves a violation.
 *
 * It explains the history up to a *horizon*, which moves on in small steps. After each step, it changes the pairs at random until they fit again
 * (simulated annealing). It keeps each change that does no harm, and now and then one that does, because some conflicts disappear only after a
 * detour. If the pairs can't be made to fit, it takes some steps back: the more often that happens, the more steps.
 */
import type { Budget } from '../budget.ts';
import { NEVER } from '../problem.ts';
import { Chance } from './chance.ts';
import type { CollectionCalls } from './collection-calls.ts';
import { StackChanges } from './stack-changes.ts';
import { type Misfit, StackMisfit } from './stack-misfit.ts';
import { StackPairs } from './stack-pairs.ts';

/** How many events one step adds. */
const STEP = 200;
/** How many changes in a row may fail to bring a new best guess: with the pops of unknown result that are spent, and with more of them. */
const THRIFTY_CHANGES = 200;
const CHANGES = 1_000;
/** The same for an attempt to do without such a pop. */
const SAVING_CHANGES = 300;
/** The same for pairs that come from a draft. */
const REPAIRING_CHANGES = 3_000;
/** What a spent pop counts beside conflicts. A later conflict may need it more. */
const PRICE = 0.5;
/** The harm that a change may typically do: at first, and when the search is about to give up. */
const COLD = 0.25;
const HOT = 0.8;
/** With each failure in a row, the most steps back grow by this factor. After some failures, they start with one again. */
const BACK_FACTOR = 1.5;
const BACK_FAILURES = 9;

/** A push, and the call that removed its value. */
export interface Pair {
  readonly push: number;
  readonly pop: number;
}

export class StackSearch {
  readonly pairs: StackPairs;
  steps = 0;
  readonly #misfit: StackMisfit;
  readonly #chance = new Chance(1);
  readonly #changes: StackChanges;
  readonly #length: number;
  readonly #budget: Budget;
  /** For each step that the horizon has made, the state before it. */
  readonly #before: { readonly mark: number; readonly calls: number }[] = [];
  /** How many calls were invoked before the horizon. */
  #calls = 0;
  #isOver = false;
  /** Value → how often it took part in conflicts since the horizon last got farther than before. */
  readonly #suspicion = new Map<number, number>();

  /** `length`: the number of events. */
  constructor(calls: CollectionCalls, length: number, budget: Budget) {
    this.pairs = new StackPairs(calls);
    this.#misfit = new StackMisfit(this.pairs, calls.empties);
    this.#changes = new StackChanges(this.pairs, this.#chance);
    this.#length = length;
    this.#budget = budget;
  }

  /** Gives up after this many failures at the same place. It can be called again, and then goes on from there. */
  run(mostFailures: number): readonly Pair[] | undefined {
    let farthest = this.#before.length;
    let failures = 0;
    while (this.#horizon < this.#length) {
      if (this.#isOver || failures === mostFailures) return undefined;
      if (!this.#stepOn()) this.#stepBack(1 + this.#chance.below(Math.ceil(BACK_FACTOR ** (++failures % BACK_FAILURES))));
      else if (this.#before.length > farthest) {
        [farthest, failures] = [this.#before.length, 0];
        this.#suspicion.clear();
      }
    }
    return this.#found();
  }

  /** Begins with pairs for the whole history, which `place` chooses, and repairs them. Only for a search that has not run. */
  repair(place: (pairs: StackPairs) => void): readonly Pair[] | undefined {
    place(this.pairs);
    while (this.#horizon < this.#length) this.#before.push({ mark: 0, calls: 0 });
    this.#calls = this.pairs.count;
    return this.#anneal(REPAIRING_CHANGES, true) ? this.#found() : undefined;
  }

  /** After the search has given up: the values in its conflicts, the most frequent first. */
  suspectedValues(): readonly number[] {
    return [...this.#suspicion].sort(([, a], [, b]) => b - a).map(([value]) => value);
  }

  get #horizon(): number {
    return STEP * this.#before.length;
  }

  #stepOn(): boolean {
    const { pairs } = this;
    const spentBefore = new Set(this.#measure().spent);
    this.#before.push({ mark: pairs.mark, calls: this.#calls });
    for (; this.#calls < pairs.count && (pairs.invoked[this.#calls] as number) < this.#horizon; this.#calls++) {
      const [invoked, completed] = [pairs.invoked[this.#calls] as number, pairs.completed[this.#calls] as number];
      if (!pairs.isUnknownPop(this.#calls))
        pairs.place(this.#calls, invoked + (completed === NEVER ? pairs.span : completed - invoked) / 2);
    }
    if (!this.#anneal(THRIFTY_CHANGES, false) && !this.#anneal(CHANGES, true)) return false;
    for (const pop of this.#measure().spent) {
      if (spentBefore.has(pop)) continue;
      const { mark } = pairs;
      pairs.takeOut(pop);
      if (!this.#anneal(SAVING_CHANGES, false)) pairs.undoTo(mark);
    }
    return true;
  }

  #stepBack(steps: number): void {
    const [earliest] = this.#before.splice(-steps);
    this.pairs.undoTo(earliest?.mark ?? 0);
    this.#calls = earliest?.calls ?? 0;
  }

  /** True if the pairs fit in the end. */
  #anneal(mostChanges: number, maySpend: boolean): boolean {
    const { pairs } = this;
    const calls = this.#calls;
    const scope = { horizon: this.#horizon, calls, unknownPops: this.#misfit.unknownPops.filter((pop) => pop < calls), maySpend };
    // A short history has few guesses.
    const patience = Math.min(mostChanges, 10 * calls);
    let now = this.#measure();
    let best = now.size;
    for (let idle = 0; now.size > 0; idle++) {
      if (idle >= patience || this.#isOver) return false;
      const { mark } = pairs;
      const suspect = this.#chance.pick(now.suspects) as number;
      const value = pairs.values[suspect] as number;
      if (maySpend) this.#suspicion.set(value, (this.#suspicion.get(value) ?? 0) + 1);
      this.#changes.make(suspect, scope);
      if (pairs.mark === mark) continue;
      const next = this.#measure();
      const harm = next.size - now.size + PRICE * (next.spent.length - now.spent.length);
      if (next.size === 0 || harm <= this.#chance.allowance(COLD + ((HOT - COLD) * idle) / patience)) now = next;
      else {
        pairs.undoTo(mark);
        pairs.pairUp();
      }
      if (now.size < best - 0.05) [best, idle] = [now.size, 0];
    }
    return true;
  }

  #measure(): Misfit {
    if (++this.steps % 64 === 0) this.#isOver ||= this.#budget.exceeded(() => this.pairs.bytes()) !== undefined;
    return this.#misfit.measure(this.#horizon);
  }

  #found(): readonly Pair[] {
    const { spent } = this.#measure();
    const { partners, count } = this.pairs;
    const pair = (pop: number, as: number): Pair => ({ push: partners[pop] as number, pop: as });
    const known = Array.from({ length: count }, (_, call) => call).filter(
      (call) => !this.pairs.isPush[call] && !this.pairs.isUnknownPop(call),
    );
    return [...known.map((pop) => pair(pop, pop)), ...spent.map((pop, rank) => pair(pop, this.#misfit.unknownPops[rank] as number))];
  }
}
