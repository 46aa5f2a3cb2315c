/**
 * What the pauses between the tries of a request tell. One layer of retries never shortens its pauses, whatever its
 * jitter. Beneath another layer, it begins with its shortest pause again: 1, 2, 4 s, and then 1, 2, 4 s.
 */

import type { TrafficRecord } from '../../core/evidence/index.ts';
import { type Loops, oneLayerTriesMax } from '../../core/evidence/storm.ts';
import { defined } from '../../core/util/defined.ts';

export type Failed = Pick<TrafficRecord, 'from' | 'to' | 'receivedAt' | 'idempotencyKey' | 'journeys'> &
  Partial<Pick<TrafficRecord, 'name' | 'shape' | 'path' | 'requestDigest' | 'failedBodyDigest' | 'endedAt'>>;

export const jobOf = ({ idempotencyKey, journeys }: Failed): string | undefined => journeys?.[0] ?? idempotencyKey;

export interface Outage {
  /** The failed requests of customers. */
  readonly ofCustomers: readonly Failed[];
  readonly customers: number;
  readonly healedAt: number;
}

/** The tries of one request. */
interface Series {
  readonly last: Failed;
  /** Negative where tries overlap. */
  readonly pausesMs: readonly number[];
}

/** A caller on a slow machine needs so long to notice an error, and to send again. */
const noPauseMs = 50;
/** A caller that has paused so long is in no hurry. */
const longPauseMs = 1000;
/** Fewer requests with so many tries each don't show how their caller backs off. */
const least = { series: 5, tries: 6 };

/** `failed`: those of one link. */
export function triesIn(failed: readonly Failed[], outage: Outage): Pick<Loops, 'withoutPause' | 'backOff'> {
  const all = seriesIn(failed, outage);
  return defined({ withoutPause: withoutPauseIn(all, outage), backOff: backOffIn(all) });
}

function seriesIn(failed: readonly Failed[], { ofCustomers, customers }: Outage): readonly Series[] {
  const requests = [
    ...Map.groupBy(failed, (one) =>
      JSON.stringify([jobOf(one), one.path, one.requestDigest ?? one.failedBodyDigest]),
    ).values(),
  ];
  // A path or a body stands for a job if it differs from customer to customer.
  const withoutJob = requests.filter((tries) => tries.every((one) => jobOf(one) === undefined));
  const own = withoutJob.length < customers / 2 ? requests.filter((tries) => !withoutJob.includes(tries)) : requests;
  const firstSteps = new Set([...Map.groupBy(ofCustomers, jobOf).values()].map(([first]) => first));
  return own.flatMap((tries) => {
    const series: { last: Failed; pausesMs: number[] }[] = [];
    for (const one of tries.toSorted((a, b) => a.receivedAt - b.receivedAt)) {
      const open = series.at(-1);
      const endedAt = open?.last.endedAt ?? Number.NEGATIVE_INFINITY;
      // A service that only passes on its customer's retries has no loop.
      const isCause = (step: Failed): boolean =>
        step.receivedAt <= one.receivedAt &&
        step.receivedAt >= endedAt &&
        ((jobOf(step) ?? jobOf(one)) === jobOf(one) || (one.journeys === undefined && !firstSteps.has(step)));
      if (open === undefined || ofCustomers.some(isCause)) series.push({ last: one, pausesMs: [] });
      else {
        open.pausesMs.push((one.receivedAt - endedAt) / 1e6);
        open.last = one;
      }
    }
    return series;
  });
}

/** The request that was tried most often in a row without a pause. That doesn't depend on the load. */
function withoutPauseIn(all: readonly Series[], { healedAt }: Outage): Loops['withoutPause'] {
  // Without a digest, several different messages of one job would look alike.
  const counted = all
    .filter(({ last }) => last.requestDigest !== undefined)
    .map(({ last, pausesMs }) => {
      const runs = [1];
      for (const ms of pausesMs) runs.push(ms >= 0 && ms < noPauseMs ? (runs.pop() ?? 0) + 1 : 1);
      const [first = 1, ...later] = runs;
      // A back-off may begin with a few milliseconds.
      const mayBackOff = later.length > 0 || (healedAt - last.receivedAt) / 1e6 < longPauseMs;
      const inRow = Math.max(mayBackOff && first <= oneLayerTriesMax ? 1 : first, ...later);
      return { request: last.name ?? 'a request', inRow, tries: pausesMs.length + 1 };
    });
  const [most, next] = counted.sort((a, b) => b.inRow - a.inRow || b.tries - a.tries);
  // Among many jobs, jitter may give one a few short pauses in a row.
  const sure = next === undefined || (most?.inRow ?? 0) > oneLayerTriesMax ? most : next;
  return sure !== undefined && sure.inRow > 1 ? sure : undefined;
}

function backOffIn(all: readonly Series[]): Loops['backOff'] {
  const pauses = all.map(({ pausesMs }) => pausesMs).sort((a, b) => b.length - a.length);
  const { length = 0 } = pauses[least.series - 1] ?? {};
  if (length + 1 < least.tries) return undefined;
  const reaching = (at: number): typeof pauses => pauses.filter((one) => one.length > at);
  const pausesAt = (at: number, among = at): readonly number[] => reaching(among).map((one) => one[at] ?? 0);
  const innerTries = Array.from({ length: length - 1 }, (_, at) => at + 1).find((at) =>
    isShorter(pausesAt(at), pausesAt(at - 1, at)),
  );
  const lastMs = meanOf(pausesAt(length - 1));
  return {
    tries: length + 1,
    isNested: innerTries !== undefined,
    ...(lastMs < noPauseMs && { neverPauses: true as const }),
    hasSlowedDown: lastMs >= Math.max(longPauseMs, 2 * meanOf(pausesAt(0))),
  };
}

const meanOf = (all: readonly number[]): number => all.reduce((sum, one) => sum + one, 0) / all.length;

/** A paired t-test, with a threshold that jitter passes once in some thousand storms. */
function isShorter(later: readonly number[], earlier: readonly number[]): boolean {
  const drops = earlier.map((ms, at) => ms - (later[at] ?? 0));
  // Few pauses are enough if each has shrunk to a fraction.
  if (drops.every((one, at) => one > Math.max(noPauseMs / 2, 8 * (later[at] ?? 0)))) return true;
  const drop = meanOf(drops);
  const standardError = Math.sqrt(meanOf(drops.map((one) => (one - drop) ** 2)) / (drops.length - 1));
  return drop > Math.max(noPauseMs / 2, meanOf(earlier) / 4, (4.5 + 120 / drops.length ** 2) * standardError);
}
