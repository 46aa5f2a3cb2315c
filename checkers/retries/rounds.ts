/**
 * Splits the attempts of one request into rounds, as the proxy saw them. Where it is unclear whether two attempts are
 * of one round, they are not: a count may be too low, but never too high.
 */
import { partition } from '../../core/evidence/facts.ts';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { AttemptLimit } from '../../core/evidence/retries.ts';
import { hasFailed, type Series } from './same-request.ts';

/** A caller that closes sooner after the arrival had sent the request long before, or has cancelled it. */
const closedAtOnceNs = 100e6;

export function roundsOf(
  series: Series,
  { timeoutMs, longestBackoffMs }: AttemptLimit,
  faults: readonly FaultRecord[],
): readonly Series[] {
  const timeoutNs = timeoutMs * 1e6;

  const continues = (last: TrafficRecord, next: TrafficRecord): boolean => {
    const tookNs = Math.min(last.endedAt - last.receivedAt, timeoutNs);
    const pauseNs = next.receivedAt - last.receivedAt - tookNs;
    return (
      hasFailed(last, timeoutNs) &&
      last.round === next.round &&
      last.fencingToken === next.fencingToken &&
      pauseNs <= timeoutNs + longestBackoffMs * 1e6 &&
      // A retry may overtake the close of the attempt before it. A much earlier request was sent beside that attempt.
      pauseNs >= -tookNs / 2 &&
      !(last.outcome === 'caller-closed' && tookNs < Math.min(closedAtOnceNs, timeoutNs / 2)) &&
      !faults.some((fault) => hidesRounds(fault, last, next, timeoutNs))
    );
  };

  const rounds: TrafficRecord[][] = [];
  for (const record of series) {
    const round = rounds.at(-1);
    const last = round?.at(-1);
    if (last !== undefined && continues(last, record)) round?.push(record);
    else rounds.push([record]);
  }
  return rounds;
}

/**
 * A fault of the caller may restart it, or make its clock and so its pauses run fast. A partition of the link holds the
 * requests of several rounds, and delivers them together when it heals.
 */
function hidesRounds(
  { nemesis, targets, startedAt, healedAt = Number.POSITIVE_INFINITY }: FaultRecord,
  last: TrafficRecord,
  next: TrafficRecord,
  timeoutNs: number,
): boolean {
  if (next.receivedAt < startedAt || last.receivedAt > healedAt + timeoutNs) return false;
  return targets.includes(last.from) || (nemesis === partition.nemesis && targets.includes(last.edge));
}
