/** The delayed messages that every customer leaves, such as a reminder. No fault has caused those. */
import { rowOf } from '../../../../learn/index.ts';
import type { Held } from '../../../../system/index.ts';

/** A usual delay may have jitter, or end at a time of day. A retry may take the same route with quite another. */
const factorMax = 2;

export class UsualDelays {
  /** By route. 0: its broker doesn't tell. */
  readonly #delaysMs = new Map<string, Set<number>>();
  #hadFaults = false;

  /** `held`: before an attempt. */
  learn(held: readonly Held[], hasFaults: boolean): void {
    for (const one of this.#hadFaults ? [] : held)
      if (one.isDelay)
        this.#delaysMs.set(rowOf(one), (this.#delaysMs.get(rowOf(one)) ?? new Set()).add(one.delayMs ?? 0));
    this.#hadFaults ||= hasFaults;
  }

  has(one: Held): boolean {
    const { delayMs = 0 } = one;
    return [...(this.#delaysMs.get(rowOf(one)) ?? [])].some(
      (usualMs) => Math.max(usualMs, delayMs) <= factorMax * Math.min(usualMs, delayMs),
    );
  }
}
