/**
 * Local search (Metropolis) for the pairs of pushes and pops that linearize a stack in which a value can be pushed
 * several times. It never proves a violation.
 *
 * It changes a guess at random until no flaw is left. It keeps each change that does not raise the penalty, and now and
 * then one that does. Most changes are far from any flaw: what is missing in one place is often a lost call that was
 * spent in another, without need.
 */
import type { Budget } from '../../budget.ts';
import { StackChanges } from './changes.ts';
import type { Pair } from './confirm.ts';
import { StackNesting } from './nesting.ts';
import { OWED, type StackPairs, UNPAIRED } from './pairs.ts';
import { type Flaws, Penalties } from './penalties.ts';
import { Xorshift } from './xorshift.ts';

/** How much a change may typically raise the penalty. */
const TEMPERATURE = 0.17;
/** The share of the changes that are made near a flaw. */
const AIMED = 0.3;
const CHANGES_PER_RAISE = 1_000;
/**
 * All stays are made anew when the changes have taken this many times the steps of that; sooner if a flaw may be gone.
 */
const STEPS_PER_RENEWAL = 10;
/** What a change takes besides its stays, in the steps of those. */
const STEPS_PER_CHANGE = 100;
const CHANGES_PER_CHECK = 512;
const BYTES_PER_CALL = 150;

export class LocalSearch {
  /** How many changes were tried. */
  steps = 0;
  readonly #pairs: StackPairs;
  readonly #xorshift: Xorshift;
  readonly #penalties: Penalties;
  readonly #nesting: StackNesting;
  readonly #changes: StackChanges;
  readonly #budget: Budget;
  #isOver = false;
  #flaws: Flaws = { strays: [], missingCalls: [], misfits: [] };
  /** Value → how often it took part in a flaw. */
  readonly #suspicion = new Map<number, number>();

  /** `pairs`: the first guess. `seed`: any whole number except 0. */
  constructor(pairs: StackPairs, seed: number, budget: Budget) {
    this.#budget = budget;
    this.#pairs = pairs;
    this.#xorshift = new Xorshift(seed);
    this.#penalties = new Penalties(pairs);
    this.#nesting = new StackNesting(pairs, this.#penalties, () => this.#asksIfOver());
    this.#changes = new StackChanges(pairs, this.#xorshift);
  }

  /** Gives up after this many changes. It can be called again, and then goes on from there. */
  run(mostChanges: number): readonly Pair[] | undefined {
    const last = this.steps + mostChanges;
    for (let raiseAt = this.steps + CHANGES_PER_RAISE; ;) {
      if (this.steps >= raiseAt) {
        raiseAt = this.steps + CHANGES_PER_RAISE;
        this.#penalties.raise(this.#flaws);
        this.#suspect();
      }
      const before = this.#work;
      const flaws = this.#renew();
      if (flaws === 0 && !this.#isOver) return this.#pairs.list();
      if (this.steps >= last || this.#asksIfOver()) return undefined;
      const renewed = this.#work;
      for (
        let share = STEPS_PER_RENEWAL;
        this.steps < last && !this.#isOver && this.#work - renewed <= share * (renewed - before);
      ) {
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
    const [strays, missingCalls, misfits]: [number[], number[], number[]] = [[], [], []];
    for (let pop = 0; pop < pairs.firstLostPop; pop++) if (pairs.pushOf[pop] === UNPAIRED) strays.push(pop);
    for (let push = 0; push < pairs.popOf.length; push++) {
      if ((this.#nesting.stays.penalties[push] as number) > 0) misfits.push(push);
      else if (pairs.popOf[push] === OWED) missingCalls.push(push);
    }
    this.#flaws = { strays, missingCalls, misfits };
    return strays.length + missingCalls.length + misfits.length;
  }

  /** True if a flaw may be gone. */
  #triesChange(): boolean {
    const pairs = this.#pairs;
    this.steps++;
    const misfit = this.#change();
    if (pairs.changes.length === 0) return false;
    const added = this.#penalties.ofChange();
    const penaltyOfMisfits = this.#nesting.penalty;
    if (!this.#nesting.follows(this.#xorshift.allowance(TEMPERATURE) - added, misfit)) {
      pairs.undo();
      return false;
    }
    pairs.keep();
    return added + this.#nesting.penalty - penaltyOfMisfits < -2 * TEMPERATURE;
  }

  /** Returns the misfit that the change is meant to fix, or `UNPAIRED`. */
  #change(): number {
    const { firstPush, popOf, pushes, pops } = this.#pairs;
    const xorshift = this.#xorshift;
    if (!xorshift.happens(AIMED)) {
      this.#changes.ofPush(firstPush + xorshift.below(popOf.length - firstPush));
      return UNPAIRED;
    }
    const { strays, missingCalls, misfits } = this.#flaws;
    const number = xorshift.below(strays.length + missingCalls.length + misfits.length);
    const misfit = misfits[number];
    const stray = strays[number - misfits.length];
    const missingCall = missingCalls[number - misfits.length - strays.length] as number;
    if (misfit !== undefined) this.#changeAtMisfit(misfit);
    else if (xorshift.happens(0.5))
      this.#changes.near((stray === undefined ? pushes.completed[missingCall] : pops.invoked[stray]) as number);
    else if (stray === undefined) this.#changes.ofPush(missingCall);
    else this.#changes.ofPop(stray);
    return misfit ?? UNPAIRED;
  }

  #changeAtMisfit(misfit: number): void {
    const { pushes, coreEnds, firstPush } = this.#pairs;
    const xorshift = this.#xorshift;
    const [begin, end] = [this.#nesting.stays.begins[misfit] as number, this.#nesting.stays.ends[misfit] as number];
    if (misfit >= firstPush && xorshift.happens(0.2)) this.#changes.ofPush(misfit);
    else if (xorshift.happens(0.4)) this.#changes.ofPush(xorshift.pick(this.#inTheWayOf(misfit)) ?? firstPush);
    else {
      const places = [begin, begin, end, end, pushes.completed[misfit] as number, coreEnds[misfit] as number];
      this.#changes.near(xorshift.happens(0.75) ? (xorshift.pick(places) as number) : xorshift.between(begin, end));
    }
  }

  /** Some of the pushes that make the stay of this one too long. */
  #inTheWayOf(misfit: number): readonly number[] {
    const { coreEnds, reachEnds, firstPush } = this.#pairs;
    const { begins, ends } = this.#nesting.stays;
    if (misfit < firstPush)
      return this.#nesting.heldAt(
        this.#xorshift.between(coreEnds[misfit] as number, reachEnds[misfit] as number),
        misfit,
      );
    return this.#nesting.heldAt(
      this.#xorshift.happens(0.5) ? (begins[misfit] as number) + 1 : (ends[misfit] as number) - 1,
      misfit,
    );
  }

  #suspect(): void {
    const { pushes, pops, firstPush } = this.#pairs;
    const { strays, missingCalls, misfits } = this.#flaws;
    const suspects = [...missingCalls, ...misfits.flatMap((misfit) => [misfit, ...this.#inTheWayOf(misfit).slice(-1)])];
    const values = suspects.flatMap((push) => (push < firstPush ? [] : [pushes.values[push] as number]));
    for (const value of [...values, ...strays.map((pop) => pops.values[pop] as number)])
      this.#suspicion.set(value, (this.#suspicion.get(value) ?? 0) + 1);
  }

  #asksIfOver(): boolean {
    this.#isOver ||=
      this.#budget.exceeded(() => BYTES_PER_CALL * (this.#pairs.popOf.length + this.#pairs.pushOf.length)) !==
      undefined;
    return this.#isOver;
  }
}
