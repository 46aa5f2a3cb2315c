/** What `efficacy` makes of the pauses of a leader that the target doesn't describe. */
import { type FaultRecord, factsOf } from '../core/evidence/index.ts';
import { isDrawn } from '../core/evidence/pairs.ts';
import { outlastedLease, pausesIn, takeover } from '../core/evidence/takeover.ts';
import { maxOf } from '../core/util/extremes.ts';

/**
 * At some points no node can take over, as behind a row lock with SKIP LOCKED. That takes nothing from a pause that had
 * a takeover. But one before the claim doesn't show that the pauses outlast a lease.
 */
export function isExcusedPause(fault: FaultRecord, faults: readonly FaultRecord[]): boolean {
  if (fault.nemesis !== takeover.nemesis || factsOf(fault, takeover)?.successor !== undefined) return false;
  if (fault.proofs.filter(({ holds }) => !holds).length > 1) return false;
  // A random pair promises only the fault of a node, and the node was paused. The summary says that none took over.
  if (isDrawn(fault) && factsOf(fault, takeover) !== undefined) return true;
  const proven = faults.filter(({ proofs }) => proofs.every(({ holds }) => holds));
  return pausesIn(proven).some(outlastedLease);
}

/** Why the run proves nothing, if nodes were paused and none had a successor. */
export function lackOfTakeover(faults: readonly FaultRecord[]): string | undefined {
  const pauses = pausesIn(faults.filter((fault) => !isDrawn(fault)));
  if (pauses.length === 0 || pauses.some(({ successor }) => successor !== undefined)) return undefined;
  const seconds = Math.round(maxOf(pauses.map(({ pausedAt, resumedAt }) => resumedAt - pausedAt)) / 1e9);
  return `No node took over from a paused one within ${seconds} s; if a lease lasts longer, raise --horizon.`;
}
