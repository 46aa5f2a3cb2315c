/** Collects the writes that replicas received after the watch began, with their responses. */
import type { TrafficRecord } from '../core/evidence/index.ts';
import { requestKinds } from '../core/evidence/index.ts';
import type { NemesisContext } from './nemesis.ts';

/** Kinds of requests that a replica may acknowledge only once the data is on its disk. */
const durableKinds: ReadonlySet<string> = new Set([requestKinds.replicaWrite, requestKinds.replicaPrepare]);

export interface WriteWatch {
  /** Requests that were forwarded to one of the replicas, and got a response, during the watch. */
  readonly ended: readonly TrafficRecord[];
  stop(): void;
}

export function watchWrites(
  { plane, now }: Pick<NemesisContext, 'plane' | 'now'>,
  replicas: readonly string[],
): WriteWatch {
  const startedAt = now();
  const ended: TrafficRecord[] = [];
  const stop = plane.onTraffic((record) => {
    const { kind, to, forwardedAt, respondedAt } = record;
    if (!durableKinds.has(kind ?? '') || !replicas.includes(to) || respondedAt === undefined) return;
    if (forwardedAt !== undefined && forwardedAt > startedAt) ended.push(record);
  });
  return { ended, stop };
}
