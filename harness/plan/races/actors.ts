/** Cuts the requests of a fault-free run into *actors*: whatever causes requests, and could come at another moment. */

import type { Effect } from '../../../checkers/effects/index.ts';
import { isStatement, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { clients } from '../../../nemesis/index.ts';
import type { NodeCount } from '../failures.ts';
import { traitsOf } from '../seam-kinds.ts';
import { bringsWork, isDurableWork, objectsOf, type SeenSeam } from '../seams.ts';
import { type Trace, type Traced, traceIn } from './race.ts';

export interface Journey {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  /** What it leaves without faults. */
  readonly effects: readonly Effect[];
  /** The names of its GETs that write. */
  readonly writingReads: readonly string[];
  /** The names of the reads that the idle system repeats. */
  readonly polls: readonly string[];
  isBookkeeping(object: string, seam: SeenSeam): boolean;
}

export type Recorded = SeenSeam & { readonly record: TrafficRecord };

export interface Actor {
  /** A job is what a worker does after a poll or a delivery. */
  readonly is: 'step' | 'webhook' | 'job';
  /** Its first seam. A poll that only reads is none, so there it is the first write. */
  readonly seam: Recorded;
  /** The request that sets it off, and the role that has its work before that. */
  readonly start: TrafficRecord;
  readonly source: string;
  /** The writes by which its work may have come there. */
  readonly handOvers: readonly Recorded[];
  readonly trace: Trace;
  readonly isWrite: boolean;
}

export const changes = ({ record }: Pick<Traced, 'record'>): boolean => record.effect !== 'none';

export const recordedIn = (seams: readonly SeenSeam[]): readonly Recorded[] =>
  seams.filter((seam): seam is Recorded => seam.record !== undefined);

/** In the order of their beginnings. */
export function actorsIn({ seams: all, writingReads }: Journey, nodesOf: NodeCount): readonly Actor[] {
  const seams = recordedIn(all);
  const inner = seams.filter(({ from }) => nodesOf(from) > 0);
  const startOf = ({ poll, record }: Recorded): TrafficRecord => poll?.record ?? record;
  const jobs = inner.filter(bringsWork);
  return seams.flatMap((seam): Actor | [] => {
    const { from, to, record } = seam;
    const is = from === clients ? 'step' : nodesOf(from) === 0 ? 'webhook' : jobs.includes(seam) && 'job';
    if (!is) return [];
    const start = startOf(seam);
    const source = is === 'job' ? (seam.poll?.to ?? to) : from;
    const handOvers = seams.filter(
      (one) => one.to === source && isDurableWork(one) && one.record.receivedAt < start.endedAt,
    );
    const next = jobs.slice(jobs.indexOf(seam) + 1).find((one) => one.from === from);
    const ofWorker = inner.filter((one) => one.from === from);
    // A race that holds such a request would wait for it in vain.
    const own = is === 'step' ? inner.filter(({ isBesideStep }) => !isBesideStep) : inner;
    const trace =
      is === 'job'
        ? traceIn(ofWorker, start.endedAt, (next ? startOf(next) : (ofWorker.at(-1) ?? seam).record).endedAt)
        : traceIn(own, record.forwardedAt ?? record.receivedAt, record.respondedAt ?? record.endedAt);
    const mayWrite = is === 'job' || traitsOf(seam, all)[0] !== 'read' || writingReads.includes(seam.name);
    return { is, seam, start, source, handOvers, trace, isWrite: mayWrite && trace.requests.some(changes) };
  });
}

/** The tables and keys of a request. A name has only the first table of a join. */
export function objectsIn(record: TrafficRecord, name = record.name ?? ''): readonly string[] {
  if (!isStatement(record)) return [];
  const joined = changes({ record }) ? [] : [...record.path.matchAll(/\b(?:from|join)\s+([\w."`]+)/gi)];
  return [...objectsOf({ name }), ...joined.map(([, table = '']) => table.replace(/^.*\.|["`]/g, ''))];
}

export const requestsOf = ({ trace }: Actor): readonly Recorded[] => recordedIn(trace.requests.map(({ seam }) => seam));

/** Those that have written what its poll reads. */
export function handOversAtPoll({ start, handOvers }: Actor): readonly Recorded[] {
  const polled = objectsIn(start);
  return handOvers.filter(({ record }) => objectsIn(record).some((one) => polled.includes(one)));
}

/** The last step that has written where this job finds its work. */
export function causeOf(job: Actor, actors: readonly Actor[]): Actor | undefined {
  const hasSent = (some: readonly SeenSeam[]): Actor | undefined =>
    actors.findLast(({ is, trace }) => is === 'step' && trace.requests.some(({ seam }) => some.includes(seam)));
  return hasSent(handOversAtPoll(job)) ?? hasSent(job.handOvers);
}
