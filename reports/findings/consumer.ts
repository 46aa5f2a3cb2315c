/** Reads from the order of a journey's seams whether a worker has dropped a message that the broker had delivered. */
import type { Seam } from '../../core/evidence/exploration.ts';
import { isSameSeam } from './causes.ts';
import { writes } from './writes.ts';

/** As the proxies name them for AMQP, NATS, Kafka and Redis streams. */
export const isDelivery = ({ request }: Seam): boolean => /^(?:deliver|pull|Fetch|XREADGROUP)\b/.test(request);
const isAck = ({ request }: Seam): boolean => /^(?:ack|OffsetCommit|XACK|XACKDEL)\b/.test(request);
export const bringsWork = (seam: Seam): boolean => isDelivery(seam) || seam.request.includes('(poll)');

/**
 * `undefined`: the failure has not hit a consumer at the message for which it writes `table`. `acknowledged`: it has,
 * between the acknowledgement and the moment at which that write is durable.
 */
export function messageAt(
  failed: Seam,
  table: string,
  seams: readonly Seam[],
): 'delivered' | 'acknowledged' | undefined {
  const job = jobAround(failed, seams);
  const writeAt = job.findLastIndex((seam) => writes(seam, table));
  const write = job[writeAt];
  if (write === undefined) return undefined;
  const commitAt = job.findIndex(
    ({ to, request, transaction }, at) =>
      at > writeAt && to === write.to && transaction === write.transaction && request.startsWith('COMMIT'),
  );
  const durableAt = Math.max(writeAt, commitAt);
  // With prefetching, an earlier acknowledgement may be that of another message.
  const ackAt = job.findLastIndex(isAck);
  const failedAt = job.findIndex((seam) => isSameSeam(seam, failed));
  if (ackAt !== -1 && ackAt <= failedAt && failedAt <= durableAt) return 'acknowledged';
  return job.some(isDelivery) ? 'delivered' : undefined;
}

/** The background requests of its sender, from the one that has brought the work until the next such. */
function jobAround(failed: Seam, seams: readonly Seam[]): readonly Seam[] {
  const own = seams.filter(({ from, during }) => from === failed.from && !during?.startsWith('while '));
  const failedAt = own.findIndex((seam) => isSameSeam(seam, failed));
  if (failedAt === -1) return [];
  const start = own.findLastIndex((seam, at) => at <= failedAt && bringsWork(seam));
  const end = own.findIndex((seam, at) => at > failedAt && bringsWork(seam));
  return own.slice(Math.max(0, start), end === -1 ? undefined : end);
}
