/**
 * Penalties of the local search, for each *flaw* of a guess and each lost pop that it spends. A flaw that lasts weighs
 * more, until the search trades it for others that may be easier to mend (Morris, "The breakout method for escaping
 * from local minima", 1993).
 */
import { OWED, type StackPairs } from './pairs.ts';

export interface Flaws {
  /** Pops that returned a value, and have no push. */
  readonly strays: readonly number[];
  /** Pushes whose pop is owed. */
  readonly missingCalls: readonly number[];
  /** Pushes and floors whose stay does not fit among the others. */
  readonly misfits: readonly number[];
}

/**
 * An unmatched pop (a *stray*) weighs most, because repairing it usually delays several other values. That must pay at
 * once, because those can then be repaired one by one.
 */
const STRAY = 6;
const MISSING_CALL_PENALTY = 1.2;
const MISFIT = 0.4;
/**
 * A flaw elsewhere may need a lost pop more. An early one can serve in more places than a late one, so it costs up to
 * `EARLY_POP` more.
 */
const LOST_POP = 0.4;
const EARLY_POP = 0.2;
/**
 * With each `raise`, a flaw adds `rise` to its surcharge, and all surcharges fade. That of a value follows a flaw that
 * wanders among its calls.
 */
const OF_CALL = { rise: 0.4, fading: 0.99 };
const OF_MISFIT = { rise: 1, fading: 0.99 };
const OF_VALUE = { rise: 0.1, fading: 0.95 };

class Surcharges {
  readonly #shares: Float64Array;
  readonly #pace: typeof OF_CALL;

  constructor(count: number, pace: typeof OF_CALL) {
    this.#shares = new Float64Array(count);
    this.#pace = pace;
  }

  of(number: number): number {
    return this.#shares[number] as number;
  }

  raise(numbers: readonly number[]): void {
    const shares = this.#shares;
    for (let number = 0; number < shares.length; number++)
      shares[number] = (shares[number] as number) * this.#pace.fading;
    for (const number of numbers) shares[number] = (shares[number] as number) + this.#pace.rise;
  }
}

export class Penalties {
  readonly #pairs: StackPairs;
  readonly #strays: Surcharges;
  readonly #strayValues: Surcharges;
  readonly #missingCalls: Surcharges;
  readonly #missingValues: Surcharges;
  readonly #misfits: Surcharges;

  constructor(pairs: StackPairs) {
    this.#pairs = pairs;
    this.#strays = new Surcharges(pairs.firstLostPop, OF_CALL);
    this.#strayValues = new Surcharges(pairs.valueCount, OF_VALUE);
    this.#missingCalls = new Surcharges(pairs.popOf.length, OF_CALL);
    this.#missingValues = new Surcharges(pairs.valueCount, OF_VALUE);
    this.#misfits = new Surcharges(pairs.popOf.length, OF_MISFIT);
  }

  /** What the change that is being tried adds to the penalty, misfits aside. */
  ofChange(): number {
    let added = 0;
    for (const { push, pop } of this.#pairs.changes)
      added += this.#ofPair(push, this.#pairs.popOf[push] as number) - this.#ofPair(push, pop);
    return added;
  }

  /** The reach of this push is too short by `missing` events. */
  ofMisfit(push: number, missing: number): number {
    return MISFIT * (1 + this.#misfits.of(push)) * (1 + Math.log(1 + (4 * missing) / this.#pairs.span));
  }

  /** The value of this push has no pop, but lies above one that has. */
  ofBuried(push: number): number {
    return MISSING_CALL_PENALTY * (1 + this.#misfits.of(push));
  }

  raise({ strays, missingCalls, misfits }: Flaws): void {
    const { pushes, pops } = this.#pairs;
    this.#strays.raise(strays);
    this.#strayValues.raise(strays.map((pop) => pops.values[pop] as number));
    this.#missingCalls.raise(missingCalls);
    this.#missingValues.raise(missingCalls.map((push) => pushes.values[push] as number));
    this.#misfits.raise(misfits);
  }

  /** A pop with a push is no stray, so such a pair has a negative penalty. */
  #ofPair(push: number, pop: number): number {
    const pairs = this.#pairs;
    const value = pairs.pushes.values[push] as number;
    if (pop === OWED) return MISSING_CALL_PENALTY * (1 + this.#missingCalls.of(push) + this.#missingValues.of(value));
    if (pop >= pairs.firstLostPop)
      return LOST_POP + EARLY_POP * (1 - (pairs.pops.invoked[pop] as number) / pairs.length);
    if (pop < 0) return 0;
    return -STRAY * (1 + this.#strays.of(pop) + this.#strayValues.of(value));
  }
}
