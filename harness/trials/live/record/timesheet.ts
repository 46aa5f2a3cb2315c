/** Says where the time of each trial went, and what takes it now. */
import type { SpentMs, TimeUse } from '../../../../core/evidence/exploration.ts';

const inWords: Partial<Record<TimeUse, string>> = { visit: 'journey', boot: 'starting a node', horizon: 'waiting' };

export class Timesheet {
  readonly #nowMs: () => number;
  readonly #doing: string[] = [];
  #spentMs: Partial<Record<TimeUse, number>> = {};
  #use: TimeUse = 'other';
  #sinceMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#sinceMs = nowMs();
  }

  /** What is happening now, such as `probe: settling`. */
  get doing(): string {
    return this.#doing.join(': ');
  }

  /** A boot and a control have visits and waits of their own, which count as theirs. */
  async during<Result>(use: TimeUse, work: () => Promise<Result>, doing = inWords[use] ?? use): Promise<Result> {
    const outer = this.#use;
    this.#turnTo(outer === 'boot' || outer === 'control' ? outer : use);
    this.#doing.push(doing);
    try {
      return await work();
    } finally {
      this.#doing.pop();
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
