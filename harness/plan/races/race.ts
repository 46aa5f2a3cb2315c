/** Two actors whose steps overlap, and the schedules of their requests. See docs/guides/explore.md#races. */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import { isDurable, type SeenSeam, seamName } from '../seams.ts';

export type Side = 0 | 1;

export interface Race {
  readonly journey: string;
  readonly actors: readonly [string, string];
  /** The request of the first actor, which is taken from its link: a step, or a webhook. Absent: it is a `t.race`. */
  readonly repeated?: SeenSeam;
  /** Its label by the aliases of its steps. */
  readonly alias?: string;
  /** That of the second, unless it is a copy. */
  readonly second?: { readonly step: SeenSeam; readonly by: 'the same customer' | 'another customer' };
  readonly traces: readonly [Trace, Trace];
  /** The second customer comes after this step of the first. In the serial orders, each makes all its steps in turn. */
  readonly after?: SeenSeam;
  /** Each actor lasts until the job that its step hands over is done. */
  readonly isOfJobs?: true;
  /** By side: without a budget, an actor is held only behind this request. Absent: before each durable write. */
  readonly focus?: readonly (Traced | undefined)[];
  /** Likelier pairs stand for it, unless there is a budget. */
  readonly isSpare?: true;
}

/** What the services do for an actor that goes first, until it has its answer. */
export interface Trace {
  readonly requests: readonly Traced[];
  readonly durationMs: number;
  /** The longest time in which no request began or ended. */
  readonly gapMs: number;
}

export interface Traced extends Point {
  readonly seam: SeenSeam;
  readonly record: TrafficRecord;
}

/** The response after which an actor is held. Occurrences count among the requests of that actor. */
export interface Point {
  readonly key: string;
  readonly occurrence: number;
}

export interface Schedule {
  readonly race: Race;
  /** Who acts, in the order in which they begin. */
  readonly order: readonly Side[];
  /** By position in `order`. Without any, one acts after the other. */
  readonly points: readonly Point[];
  /** Of a race with `after`: both have made their earlier steps before either acts. */
  readonly isBetweenSteps?: true;
}

export const isSentTwice = ({ repeated, second }: Race): boolean => repeated !== undefined && second === undefined;

/** What stands for its actors in the names of its trials. */
export function labelOf(
  { repeated, second, isOfJobs }: Race,
  nameOf = (step: SeenSeam): string => step.request,
): string {
  const rival = second?.by === 'another customer' ? ' of two customers' : second && ` and ${nameOf(second.step)}`;
  return `${isOfJobs ? 'the jobs of ' : ''}${repeated ? nameOf(repeated) : ''}${rival ?? ''}`;
}

export const otherSide = (side: Side): Side => (side === 0 ? 1 : 0);

export const keyOf = (from: string, to: string, name: string): string => seamName({ from, to, request: name });

/** Two copies of one request have only one order. */
export function serialSchedulesOf(race: Race): readonly Schedule[] {
  const firsts: readonly Side[] = isSentTwice(race) ? [0] : [0, 1];
  return firsts.map((first) => ({ race, order: [first, otherSide(first)], points: [] }));
}

/** `from` and `to`: when the actor began and ended. */
export function traceIn(seams: readonly SeenSeam[], from: number, to: number): Trace {
  const requests: Traced[] = [];
  for (const seam of seams) {
    const { record, isPoll } = seam;
    if (record === undefined || isPoll || seam.from === clients || record.receivedAt <= from || record.receivedAt > to)
      continue;
    const key = keyOf(seam.from, seam.to, seam.name);
    requests.push({ key, seam, record, occurrence: 1 + requests.filter((one) => one.key === key).length });
  }
  const times = [from, to, ...requests.flatMap(({ record }) => [record.receivedAt, Math.min(record.endedAt, to)])].sort(
    (a, b) => a - b,
  );
  return { requests, durationMs: msOf(to - from), gapMs: msOf(maxOf(times.map((at, n) => at - (times[n - 1] ?? at)))) };
}

/**
 * The responses after which a hold can matter: those before a write. `isMain`: that write is durable. A transaction
 * that is held before its COMMIT has made all its reads, and shows none of its writes, so the other actor meets the
 * same as at its earlier points, unless the two lock in different orders or one of them writes without reading.
 */
export function pointsIn({ requests }: Trace): readonly (Traced & { readonly isMain: boolean })[] {
  const answered = requests
    .filter(({ seam }) => seam.view?.isOneWay !== true)
    .sort((a, b) => a.record.endedAt - b.record.endedAt);
  const points = new Map<Traced, boolean>();
  for (const { record } of requests) {
    const before =
      record.effect === 'none' ? undefined : answered.findLast((one) => one.record.endedAt <= record.receivedAt);
    if (before !== undefined) points.set(before, points.get(before) === true || isDurable(record));
  }
  // What it keeps in memory after its only request can still be stale.
  const [only] = answered;
  if (![...points.values()].includes(true) && only !== undefined) points.set([...points.keys()].at(-1) ?? only, true);
  return [...points].map(([point, isMain]) => ({ ...point, isMain }));
}

/** As the subject of a sentence. */
export function raceInWords(race: Race): string {
  if (isSentTwice(race)) return `${labelOf(race)} of ${race.journey}, sent twice,`;
  return race.repeated === undefined
    ? `the race of ${race.journey}`
    : `the race of ${labelOf(race)} in ${race.journey}`;
}
