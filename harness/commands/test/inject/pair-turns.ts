/**
 * Keeps random pairs apart if nobody knows how long their faults take. Otherwise the next pair could kill the successor
 * for which a paused leader waits, or come while a storm watches the recovery.
 */
import { isDrawn, pairOf } from '../../../../core/evidence/pairs.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import type { FaultTurns } from '../../../runs/index.ts';

/** For the backlog of the pair before. */
const restMs = 2000;

/** `nowMs` counts from the beginning of the fault window. */
export function pairTurns(faults: readonly PlannedFault[], nowMs: () => number): FaultTurns {
  const drawn = faults.filter(isDrawn).map((fault) => ({ fault, end: Promise.withResolvers<number>() }));
  return {
    async dueMs(fault) {
      const at = drawn.findIndex((one) => pairOf(one.fault) === pairOf(fault));
      const first = drawn[at]?.fault;
      if (first === undefined || at === 0) return fault.atMs;
      const endsMs = await Promise.all(drawn.slice(0, at).map(({ end }) => end.promise));
      return fault.atMs + Math.max(0, maxOf(endsMs) + restMs - first.atMs);
    },
    end: (fault) => drawn.find((one) => one.fault === fault)?.end.resolve(nowMs()),
  };
}
