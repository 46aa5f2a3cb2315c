/**
 * Looks for the pairs of pushes and pops that explain a stack in which a value can be pushed several times. It never proves a violation.
 *
 * It changes a guess at random until no flaw is left. It keeps each change that does not raise the price, and now and then one that does. Most
 * changes are far from any flaw: what is missing in one place is often a lost call that was spent in another, without need.
 */
import type { Budget } from '../../budget.ts';
import { StackChanges } from './changes.ts';
import type { Pair } from './confirm.ts';
import { StackNesting } from './nesting.ts';
import { OWED, type StackPairs, UNPAIRED } from './pairs.ts';
import { type Flaws, StackPrices } from './penalties.ts';
import { Chance } from './xorshift.ts';

/** How much a change may typically raise the price. */
const TEMPERATURE = 0.17;
/** The share of the changes that are made near a flaw. */
const AIMED = 0.3;
const CHANGES_PER_RAISE = 1_000;
/** All stays are made anew when the changes have taken this many times the steps of that; sooner if a flaw may be gone. */
const STEPS_PER_RENEWAL = 10;
/** What a change takes besides its stays, in the steps of those. */
const STEPS_PER_CHANGE = 100;
const CHANGES_PER_CHECK = 512;
const BYTES_PER_CALL = 150;

export class StackSearch {
  /** How many changes were tried. */
  steps = 0;
  readonly #pairs: StackPairs;
  readonly #chance: Chance;
  readonly #prices: StackPrices;
  readonly #nesting: StackNesting;
  readonly #changes: StackChanges;
  readonly #budget: Budget;
  #isOver = false;
  #flaws: Flaws = { strays: [], debts: [], misfits: [] };
  /** Value → how often it took part in a flaw. */
  readonly #suspicion = new Map<number, number>();

  /** `pairs`: the first guess. `seed`: any whole number except 0. */
  constructor(pairs: StackPairs, seed: number, budget: Budget) {
    this.#budget = budget;
    this.#pairs = pairs;
    this.#chance = new Chance(seed);
    this.#prices = new StackPrices(pairs);
    this.#nesting = new StackNesting(pairs, this.#prices, () => this.#asksIfOver());
    this.#changes = new StackChanges(pairs, this.#chance);
  }

  /** Gives up after this many changes. It can be called again, and then goes on from there. */
  run(mostChanges: number): readonly Pair[] | undefined {
    const last = this.steps + mostChanges;
    for (let raiseAt = this.steps + CHANGES_PER_RAISE; ; ) {
      if (this.steps >= raiseAt) {
        raiseAt = this.steps + CHANGES_PER_RAISE;
        this.#prices.raise(this.#flaws);
        this.#suspect();
      }
      const before = this.#work;
      const flaws = this.#renew();
      if (flaws === 0 && !this.#isOver) return this.#pairs.list();
      if (this.steps >= last || this.#asksIfOver()) return undefined;
      const renewed = this.#work;
      for (let share = STEPS_PER_RENEWAL; this.steps < last && !this.#isOver && this.#work - renewed <= share * (renewed - before); ) {
        if (this.#triesChange()) share = 1;
        if (this.steps % CHANGES_PER_CHECK === 0) this.#asksIfOver();
      }
    }
  }

  /** The values in the flaws that lasted, the most frequent first. */
  suspectedValues(): readonly number[] {
    return [...this.#suspicion].sort(([, a], [, b]) => b - a).map(([value]) => value);
  }

  get #work(): number {
    return this.#nesting.steps + STEPS_PER_CHANGE * this.steps;
  }

  /** Returns the number of flaws. */
  #renew(): number {
    const pairs = this.#pairs;
    this.#nesting.renew();
    const [strays, debts, misfits]: [number[], number[], number[]] = [[], [], []];
    for (let pop = 0; pop < pairs.firstLostPop; pop++) if (pairs.pushOf[pop] === UNPAIRED) strays.push(pop);
    for (let push = 0; push < pairs.popOf.length; push++) {
      if ((this.#nesting.stays.prices[push] as number) > 0) misfits.push(push);
      else if (pairs.popOf[push] === OWED) debts.push(push);
    }
    this.#flaws = { strays, debts, misfits };
    return strays.length + debts.length + misfits.length;
  }

  /** True if a flaw may be gone. */
  #triesChange(): boolean {
    const pairs = this.#pairs;
    this.steps++;
    const misfit = this.#change();
    if (pairs.changes.length === 0) return false;
    const added = this.#prices.ofChange();
    const priceOfMisfits = this.#nesting.price;
    if (!this.#nesting.follows(this.#chance.allowance(TEMPERATURE) - added, misfit)) {
      pairs.undo();
      return false;
    }
    pairs.keep();
    return added + this.#nesting.price - priceOfMisfits < -2 * TEMPERATURE;
  }

  /** Returns the misfit that the change is meant to mend, or `UNPAIRED`. */
  #change(): number {
    const { firstPush, popOf, pushes, pops } = this.#pairs;
    const chance = this.#chance;
    if (!chance.happens(AIMED)) {
      this.#changes.ofPush(firstPush + chance.below(popOf.length - firstPush));
      return UNPAIRED;
    }
    const { strays, debts, misfits } = this.#flaws;
    const number = chance.below(strays.length + debts.length + misfits.length);
    const misfit = misfits[number];
    const stray = strays[number - misfits.length];
    const debt = debts[number - misfits.length - strays.length] as number;
    if (misfit !== undefined) this.#changeAtMisfit(misfit);
    else if (chance.happens(0.5)) this.#changes.near((stray === undefined ? pushes.completed[debt] : pops.invoked[stray]) as number);
    else if (stray === undefined) this.#changes.ofPush(debt);
    else this.#changes.ofPop(stray);
    return misfit ?? UNPAIRED;
  }

  #changeAtMisfit(misfit: number): void {
    const { pushes, coreEnds, firstPush } = this.#pairs;
    const chance = this.#chance;
    const [begin, end] = [this.#nesting.stays.begins[misfit] as number, this.#nesting.stays.ends[misfit] as number];
    if (misfit >= firstPush && chance.happens(0.2)) this.#changes.ofPush(misfit);
    else if (chance.happens(0.4)) this.#changes.ofPush(chance.pick(this.#inTheWayOf(misfit)) ?? firstPush);
    else {
      const places = [begin, begin, end, end, pushes.completed[misfit] as number, coreEnds[misfit] as number];
      this.#changes.near(chance.happens(0.75) ? (chance.pick(places) as number) : chance.between(begin, end));
    }
  }

  /** Some of the pushes that make the stay of this one too long. */
  #inTheWayOf(misfit: number): readonly number[] {
    const { coreEnds, reachEnds, firstPush } = this.#pairs;
    const { begins, ends } = this.#nesting.stays;
    if (misfit < firstPush)
      return this.#nesting.heldAt(this.#chance.between(coreEnds[misfit] as number, reachEnds[misfit] as number), misfit);
    return this.#nesting.heldAt(this.#chance.happens(0.5) ? (begins[misfit] as number) + 1 : (ends[misfit] as number) - 1, misfit);
  }

  #suspect(): void {
    const { pushes, pops, firstPush } = this.#pairs;
    const { strays, debts, misfits } = this.#flaws;
    const suspects = [...debts, ...misfits.flatMap((misfit) => [misfit, ...this.#inTheWayOf(misfit).slice(-1)])];
    const values = suspects.flatMap((push) => (push < firstPush ? [] : [pushes.values[push] as number]));
    for (const value of [...values, ...strays.map((pop) => pops.values[pop] as number)])
      this.#suspicion.set(value, (this.#suspicion.get(value) ?? 0) + 1);
  }

  #asksIfOver(): boolean {
    this.#isOver ||= this.#budget.exceeded(() => BYTES_PER_CALL * (this.#pairs.popOf.length + this.#pairs.pushOf.length)) !== undefined;
    return this.#isOver;
  }
}
