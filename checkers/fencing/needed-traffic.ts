/**
 * Leaves out the prepare requests that prove nothing new. They can be half of the traffic with a token, and a run
 * of an hour would fill the memory with them.
 *
 * A prepare request shows only when a token arrived at a replica and when the replica acknowledged it. So the earliest
 * of each are enough, and those under a token that may have been too low.
 */
import { requestKinds, type TrafficRecord } from '../../core/evidence/index.ts';
import { accepted, fencedCall } from './replica-traffic.ts';

/** When a token arrived at one replica for the first time, and when the replica acknowledged it for the first time. */
interface FirstUse {
  receivedAt: number;
  respondedAt: number;
}

/** Returns a function that says of each record of a run, in their order, if the fencing checker needs it. */
export function neededTraffic(): (record: TrafficRecord) => boolean {
  const firstUses = new Map<string, FirstUse>();
  const highestTokens = new Map<string, number>();
  return (record) => {
    const call = fencedCall(record);
    // Writes without a token are read repairs. They explain what replicas hold.
    if (call === undefined) return record.kind === requestKinds.replicaWrite;
    const { scope, replica, token } = call;
    const highest = highestTokens.get(scope) ?? token;
    highestTokens.set(scope, Math.max(highest, token));
    if (record.kind !== requestKinds.replicaPrepare || !accepted(record) || token < highest) return true;
    const { receivedAt, respondedAt = Number.POSITIVE_INFINITY } = record;
    const id = `${scope} ${token} ${replica}`;
    const first = firstUses.get(id);
    if (first !== undefined && first.receivedAt <= receivedAt && first.respondedAt <= respondedAt) return false;
    firstUses.set(id, {
      receivedAt: Math.min(first?.receivedAt ?? receivedAt, receivedAt),
      respondedAt: Math.min(first?.respondedAt ?? respondedAt, respondedAt),
    });
    return true;
  };
}
