/**
 * Watches for background jobs during the whole run, beside the trials. The watch of the idle system lasts only one
 * horizon, so it can't know the period of a job that runs once a minute.
 */
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { RunningSystem } from './running-system.ts';

interface Series {
  readonly signature: string;
  lastAt: number;
  gapMs: number;
  periodMs: number;
}

/** Requests that follow each other more closely belong to one run of a job. */
const roundMs = 1000;
/** Two gaps of a timer differ by at most this share. A request that faults cause is hardly ever so regular. */
const jitter = 0.05;

export class Periods {
  readonly #series = new Map<string, Series>();

  constructor({ plane, settler, ends }: RunningSystem) {
    plane.onTraffic((record) => {
      const { from, journeys, purpose, receivedAt } = record;
      if (journeys !== undefined || from === clients || purpose !== 'work') return;
      const signature = settler.activity.background.signatureOf(record);
      // A timer begins anew with its process.
      const key = `${from} ${ends.findLast(({ node }) => node === from)?.at} ${signature}`;
      const series = this.#series.get(key) ?? { signature, lastAt: receivedAt, gapMs: 0, periodMs: 0 };
      const gapMs = msOf(receivedAt - series.lastAt);
      if (gapMs >= roundMs && Math.abs(gapMs - series.gapMs) <= jitter * gapMs) series.periodMs = gapMs;
      if (gapMs >= roundMs) series.gapMs = gapMs;
      series.lastAt = receivedAt;
      this.#series.set(key, series);
    });
  }

  /** `ofCustomers`: the signatures of the requests that come for each customer, and so at the pace of the trials. */
  longestMs(ofCustomers: ReadonlySet<string>): number {
    return maxOf([
      0,
      ...this.#series.values().map(({ signature, periodMs }) => (ofCustomers.has(signature) ? 0 : periodMs)),
    ]);
  }
}
