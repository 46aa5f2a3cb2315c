/**
 * Decrease and conquer gives stays to cores, by the rule of `../monitors/lifo.ts`: where cores overlap, one of their
 * values must be able to lie below all others. Unlike the monitor, this goes on after a conflict. It lets one value lie
 * lowest all the same, and adds up the penalties of such *misfits*.
 */
import type { StackPairs } from './pairs.ts';
import type { Penalties } from './penalties.ts';

/** The steps grow with the cores times the depth of the stack, so a single run can outlast a time limit. */
const STEPS_PER_CHECK = 2_000_000;

/** By push. */
export interface Stays {
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** 0 if the stay lies within its reach. */
  readonly penalties: Float64Array;
}

export const staysFor = (count: number): Stays => ({
  begins: new Int32Array(count),
  ends: new Int32Array(count),
  penalties: new Float64Array(count),
});

export class StackPeeling {
  /** The caller says here what each stay must cover at least. `run` writes the result over it. */
  readonly stays: Stays;
  steps = 0;
  readonly #pairs: StackPairs;
  readonly #penalties: Penalties;
  /** The pushes that have no stay yet. */
  readonly #left: Int32Array;
  /** The beginnings and ends of the sections of `#left` that wait. */
  readonly #sections: Int32Array;
  readonly #isOver: () => boolean;
  #penalty = 0;
  #checkedSteps = 0;

  constructor(pairs: StackPairs, penalties: Penalties, isOver: () => boolean) {
    this.#isOver = isOver;
    this.stays = staysFor(pairs.popOf.length);
    this.#pairs = pairs;
    this.#penalties = penalties;
    this.#left = new Int32Array(pairs.popOf.length);
    this.#sections = new Int32Array(2 * pairs.popOf.length + 2);
  }

  /**
   * Takes the first `count` pushes, which are in ascending order. Returns the penalty of the misfits. It stops as soon
   * as that is above `limit`, and with an infinite penalty if the search is over.
   */
  run(pushes: Int32Array, count: number, limit: number): number {
    const left = this.#left;
    const sections = this.#sections;
    const { begins, ends } = this.stays;
    for (let at = 0; at < count; at++) left[at] = pushes[at] as number;
    this.#penalty = 0;
    sections[0] = 0;
    sections[1] = count;
    for (let waiting = 2; waiting > 0;) {
      const last = sections[--waiting] as number;
      for (let from = sections[--waiting] as number, to = from; from < last; from = to) {
        let end = ends[left[to++] as number] as number;
        for (; to < last && (begins[left[to] as number] as number) < end; to++)
          end = Math.max(end, ends[left[to] as number] as number);
        const kept = this.#takeLowest(from, to, end);
        if (this.#penalty > limit) return this.#penalty;
        if (this.steps > this.#checkedSteps + STEPS_PER_CHECK && this.#asksIfOver()) return Number.POSITIVE_INFINITY;
        if (kept === from) continue;
        sections[waiting++] = from;
        sections[waiting++] = kept;
      }
    }
    return this.#penalty;
  }

  #asksIfOver(): boolean {
    this.#checkedSteps = this.steps;
    return this.#isOver();
  }

  /**
   * The cores from `from` to before `to` overlap until `end`. Moves those that can't lie lowest to the front, and
   * returns where they end.
   */
  #takeLowest(from: number, to: number, end: number): number {
    const left = this.#left;
    const { invoked } = this.#pairs.pushes;
    const { reachEnds } = this.#pairs;
    const begin = this.stays.begins[left[from] as number] as number;
    this.steps += to - from;
    let kept = from;
    for (let at = from; at < to; at++) {
      const push = left[at] as number;
      if ((invoked[push] as number) > begin || (reachEnds[push] as number) < end) left[kept++] = push;
      else this.#settle(push, begin, end, 0);
    }
    if (kept < to) return kept;
    const misfit = end === this.#pairs.length ? this.#takeBuried(from, begin) : this.#takeClosest(from, to, begin, end);
    left.copyWithin(misfit, misfit + 1, to);
    return to - 1;
  }

  /** The first value without a pop is to blame. Otherwise it would make a misfit of each value below it. */
  #takeBuried(from: number, begin: number): number {
    const { length } = this.#pairs;
    let at = from;
    while (this.stays.ends[this.#left[at] as number] !== length) at++;
    const push = this.#left[at] as number;
    this.#settle(push, begin, length, this.#penalties.ofBuried(push));
    return at;
  }

  #takeClosest(from: number, to: number, begin: number, end: number): number {
    const { pushes, reachEnds } = this.#pairs;
    let closest = from;
    let least = Number.POSITIVE_INFINITY;
    for (let at = from; at < to; at++) {
      const push = this.#left[at] as number;
      const missing =
        Math.max(0, (pushes.invoked[push] as number) - begin) + Math.max(0, end - (reachEnds[push] as number));
      if (missing >= least) continue;
      least = missing;
      closest = at;
    }
    const push = this.#left[closest] as number;
    this.#settle(push, begin, end, this.#penalties.ofMisfit(push, least));
    return closest;
  }

  #settle(push: number, begin: number, end: number, penalty: number): void {
    const { begins, ends, penalties } = this.stays;
    begins[push] = begin;
    ends[push] = end;
    penalties[push] = penalty;
    this.#penalty += penalty;
  }
}
