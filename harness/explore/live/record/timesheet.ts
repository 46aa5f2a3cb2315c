/** Says where the time of each trial went. */
import type { SpentMs, TimeUse } from '../../../../core/evidence/exploration.ts';

export class Timesheet {
  readonly #nowMs: () => number;
  #spentMs: Partial<Record<TimeUse, number>> = {};
  #use: TimeUse = 'other';
  #sinceMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#sinceMs = nowMs();
  }

  /** A boot and a control have visits and waits of their own, which count as theirs. */
  async during<Result>(use: TimeUse, work: () => Promise<Result>): Promise<Result> {
    const outer = this.#use;
    if (outer === 'boot' || outer === 'control') return work();
    this.#turnTo(use);
    try {
      return await work();
    } finally {
      this.#turnTo(outer);
    }
  }

  /** Since it was last taken. */
  take(): SpentMs {
    this.#turnTo(this.#use);
    const rounded = Object.entries(this.#spentMs).map(([use, ms]) => [use, Math.round(ms)] as const);
    this.#spentMs = {};
    return Object.fromEntries(rounded.filter(([, ms]) => ms > 0));
  }

  #turnTo(use: TimeUse): void {
    const nowMs = this.#nowMs();
    this.#spentMs[this.#use] = (this.#spentMs[this.#use] ?? 0) + nowMs - this.#sinceMs;
    this.#use = use;
    this.#sinceMs = nowMs;
  }
}
