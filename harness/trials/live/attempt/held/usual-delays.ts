/** The queues in which every customer leaves a delayed message, such as a reminder. No fault has caused those. */
import { rowOf } from '../../../../learn/index.ts';
import type { Held } from '../../../../system/index.ts';

export class UsualDelays {
  readonly #rows = new Set<string>();
  #hadFaults = false;

  /** `held`: before an attempt. */
  learn(held: readonly Held[], hasFaults: boolean): void {
    for (const one of this.#hadFaults ? [] : held) if (one.isDelay) this.#rows.add(rowOf(one));
    this.#hadFaults ||= hasFaults;
  }

  has(one: Held): boolean {
    return this.#rows.has(rowOf(one));
  }
}
