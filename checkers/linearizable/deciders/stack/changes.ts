/**
 * The moves of the local search: random changes to a guess of pairs. Each keeps the values of a pair equal, and its
 * push invoked before its pop completed. Each may also change nothing.
 */

import { firstFrom, OWED, type StackPairs, UNPAIRED } from './pairs.ts';
import type { Xorshift } from './xorshift.ts';

export class StackChanges {
  readonly #pairs: StackPairs;
  readonly #xorshift: Xorshift;
  /** Value → its pushes, in the order of their completions. */
  readonly #pushesOf: readonly Int32Array[];
  readonly #candidates: Int32Array;

  constructor(pairs: StackPairs, xorshift: Xorshift) {
    this.#pairs = pairs;
    this.#xorshift = xorshift;
    const pushesOf = Array.from({ length: pairs.valueCount }, (): number[] => []);
    for (const [push, value] of pairs.pushes.values.entries()) pushesOf[value]?.push(push);
    this.#pushesOf = pushesOf.map((pushes) => Int32Array.from(pushes));
    this.#candidates = new Int32Array(pairs.popOf.length);
  }

  /** Changes a call that may have taken effect at about this position. */
  near(position: number): void {
    const { pushes, pops, firstPush, firstLostPop, span } = this.#pairs;
    const middle = position + span * this.#xorshift.between(-1, 1);
    if (this.#xorshift.happens(0.5))
      this.ofPush(firstFrom(pushes.completed, middle + span / 2, firstPush, pushes.completed.length - 1));
    else if (firstLostPop > 0) this.ofPop(firstFrom(pops.invoked, middle - span / 2, 0, firstLostPop - 1));
  }

  /** `push` is no floor. */
  ofPush(push: number): void {
    const pairs = this.#pairs;
    const xorshift = this.#xorshift;
    const pop = pairs.popOf[push];
    if (pop === undefined) return;
    if (pairs.isKnown(pop)) {
      if (xorshift.happens(0.1)) this.#giveOtherEnd(push);
      else this.ofPop(pop);
    } else if (pairs.isLostPush(push) || xorshift.happens(0.6)) this.#takeKnownPop(push);
    else if (pairs.firstLostPop === pairs.pushOf.length || xorshift.happens(0.5)) this.#giveOtherEnd(push);
    else this.#takeLostPop(push);
  }

  /** The pop takes another push. If a pop loses that, it gets the former push of this one, or is left without. */
  ofPop(pop: number): void {
    const pairs = this.#pairs;
    const spare = pairs.pushOf[pop] as number;
    const taken = this.#otherPush(pop, spare);
    if (taken === UNPAIRED) return;
    const loser = pairs.popOf[taken] as number;
    if (spare !== UNPAIRED) pairs.join(spare, UNPAIRED);
    pairs.join(taken, pop);
    if (spare === UNPAIRED) return;
    if (pairs.isKnown(loser)) pairs.join(spare, loser);
    else this.#passEnd(taken, loser, spare);
  }

  /** A push that this pop could take. If there is a `spare` one, the pop that loses it must be able to take that. */
  #otherPush(pop: number, spare: number): number {
    const pairs = this.#pairs;
    const { pushes, pops, reachEnds } = pairs;
    const invoked = pops.invoked[pop] as number;
    const completed = pops.completed[pop] as number;
    // Without a spare push, it mostly takes one that was needed a short while ago.
    const neededSince =
      spare === UNPAIRED
        ? invoked - pairs.span * (1 / this.#xorshift.between(0.02, 1) - 1)
        : (pushes.invoked[spare] as number);
    let count = 0;
    for (const push of this.#pushesOf[pops.values[pop] as number] as Int32Array) {
      if ((pushes.invoked[push] as number) < completed && (reachEnds[push] as number) >= neededSince && push !== spare)
        this.#candidates[count++] = push;
    }
    return count === 0 ? UNPAIRED : (this.#candidates[count - 1 - this.#mostlyFew(count)] as number);
  }

  /** For a push whose pop is not known. */
  #takeKnownPop(push: number): void {
    const pairs = this.#pairs;
    const { pushes, popOf, reachEnds } = pairs;
    const invoked = pushes.invoked[push] as number;
    const until = this.#xorshift.happens(0.4) ? pairs.length : (pushes.completed[push] as number) + pairs.span;
    let count = 0;
    for (const other of this.#pushesOf[pushes.values[push] as number] as Int32Array) {
      if (
        (reachEnds[other] as number) > invoked &&
        (pushes.invoked[other] as number) < until &&
        pairs.isKnown(popOf[other] as number)
      )
        this.#candidates[count++] = other;
    }
    if (count === 0) return;
    const loser = this.#candidates[this.#mostlyFew(count)] as number;
    const end = popOf[push] as number;
    const pop = popOf[loser] as number;
    pairs.join(loser, UNPAIRED);
    pairs.join(push, pop);
    this.#passEnd(push, end, loser);
  }

  /** For a push whose pop is not known. */
  #takeLostPop(push: number): void {
    const pairs = this.#pairs;
    const pop = pairs.firstLostPop + this.#xorshift.below(pairs.pushOf.length - pairs.firstLostPop);
    const loser = pairs.pushOf[pop] as number;
    if (loser === push) return;
    const end = pairs.popOf[push] as number;
    pairs.join(push, UNPAIRED);
    if (loser !== UNPAIRED) pairs.join(loser, end);
    pairs.join(push, pop);
  }

  /**
   * The value of `giver` had this `end`: a lost pop, `UNPAIRED` or `OWED`. Mostly, that of `heir` can end in the same
   * way.
   */
  #passEnd(giver: number, end: number, heir: number): void {
    const pairs = this.#pairs;
    if (pairs.isLostPush(heir) || pairs.isLostPush(giver) || this.#xorshift.happens(0.2)) this.#giveOtherEnd(heir);
    else pairs.join(heir, end);
  }

  /** Lets the value stay, or leave without a known pop. A lost push without a pop had no effect. */
  #giveOtherEnd(push: number): void {
    const pairs = this.#pairs;
    pairs.join(push, UNPAIRED);
    if (pairs.isLostPush(push) || this.#xorshift.happens(0.3)) return;
    pairs.join(push, this.#xorshift.happens(0.8) ? this.#spareLostPop(pairs.pushes.completed[push] as number) : OWED);
  }

  /** Mostly the last one that was invoked before this position, or else the first. `OWED` if none is left. */
  #spareLostPop(position: number): number {
    const { pops, pushOf, firstLostPop } = this.#pairs;
    let found = OWED;
    for (let pop = firstLostPop; pop < pushOf.length; pop++) {
      if (pushOf[pop] !== UNPAIRED) continue;
      if (found !== OWED && (pops.invoked[pop] as number) > position && this.#xorshift.happens(0.7)) break;
      found = pop;
    }
    return found;
  }

  /** A number below `bound`. Half of them are small. */
  #mostlyFew(bound: number): number {
    if (this.#xorshift.happens(0.5)) return this.#xorshift.below(bound);
    let number = 0;
    while (number < bound - 1 && this.#xorshift.happens(0.6)) number++;
    return number;
  }
}
