/** Finds the kinds of operations that the target served once, and is not known to serve at the end of the load. */
import type { FaultRecord } from '../../core/evidence/index.ts';
import { isServed } from '../../core/history/index.ts';
import { maxOf, minOf } from '../../core/util/extremes.ts';
import type { RecordedCall } from '../evidence/index.ts';

/** With fewer tries, bad luck could decide. */
export const leastTries = 5;
/** With fewer operations, a rare kind could be missing by chance. */
const leastWithoutKind = 100;

export interface UnservedKind {
  readonly f: string;
  readonly lastServed: RecordedCall;
}

/**
 * `calls` are those of the load. A kind is in doubt if none that began after the last fault was served, or if its last
 * tries all went unserved: a target may answer once more before it hangs for good.
 */
export function unservedKinds(calls: readonly RecordedCall[], faults: readonly FaultRecord[]): readonly UnservedKind[] {
  const firstFaultAt = minOf(faults.map(({ startedAt }) => startedAt));
  const healedAt = maxOf(faults.map(endOf));
  // Such as an operation that creates what the others use. To wait for it would cost every run the whole time.
  const askedSince = Math.min(firstFaultAt, calls.at(-leastWithoutKind)?.invocation.time ?? 0);
  return [...Map.groupBy(calls, ({ invocation }) => invocation.f)].flatMap(([f, ofKind]) => {
    const position = ofKind.findLastIndex(({ completion }) => isServed(completion));
    const lastServed = ofKind[position];
    if (lastServed === undefined || (ofKind.at(-1)?.invocation.time ?? 0) < askedSince) return [];
    const triesSince = ofKind.length - 1 - position;
    return lastServed.invocation.time < healedAt || triesSince >= leastTries ? [{ f, lastServed }] : [];
  });
}

export function endOf({ startedAt, healedAt }: FaultRecord): number {
  return healedAt ?? startedAt;
}
