/** A leader that a fault replaced on purpose, and its successor. */

import { pauseLeader } from '../../core/evidence/fencing.ts';
import { type FaultRecord, factsOf, type RunEvidence } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';

export interface LeaderChange {
  readonly faultId: string;
  readonly scope: string;
  readonly oldLeader: string;
  readonly oldToken: number;
  /** Absent when no node took over. */
  readonly newLeader?: string;
  readonly newToken?: number;
}

export function leaderChangeOf(fault: FaultRecord): LeaderChange | undefined {
  const facts = factsOf(fault, pauseLeader);
  if (facts === undefined) return undefined;
  const { scope, oldLeader, oldToken, newLeader, newToken } = facts;
  return {
    faultId: fault.id,
    scope,
    oldLeader,
    oldToken,
    ...defined({ newLeader, newToken }),
  };
}

/** Was the run meant to replace a leader? Any nemesis counts that recorded the facts of a leader change. */
export function deposesLeaders({ nemeses, faults, journeys, workload }: RunEvidence): boolean {
  const { nemesis } = pauseLeader;
  if (faults.some((fault) => leaderChangeOf(fault) !== undefined)) return true;
  // A leader that the target doesn't describe has no tokens. Its stale write is judged by the customers' effects.
  if (journeys !== undefined || workload === 'command') return false;
  if (nemeses.some((name) => name === nemesis || name.startsWith(`${nemesis}:`))) return true;
  return faults.some((fault) => fault.nemesis === nemesis);
}
