/**
 * The lanes and shards of a run. Each has a clock of its own, so a figure of the whole is counted in each, and summed.
 */
import type { Operation } from '../history/index.ts';
import type { FaultRecord } from './faults.ts';
import type { RunEvidence, RunWindow } from './run.ts';

/** What clients saw in a further lane or shard. Its operations have no keys and no values. */
export interface PartHistory {
  /** Such as `lane-2`, or `shard-2/lane-3`. */
  readonly part: string;
  readonly history: readonly Operation[];
  readonly windows: readonly RunWindow[];
}

export interface Timeline extends Omit<PartHistory, 'part'> {
  /** Absent for the run itself. */
  readonly part?: string;
  readonly faults: readonly FaultRecord[];
}

/** The part of one of `faultsOfParts`: `lane-2` for `lane-2/kill-3`. */
export const partOfFault = ({ id }: FaultRecord): string => id.slice(0, id.lastIndexOf('/'));

/** The run's own comes first. */
export function timelinesOf({ history, windows, faults, coverage, parts = [] }: RunEvidence): readonly Timeline[] {
  const byPart = Map.groupBy(coverage?.faultsOfParts ?? [], partOfFault);
  return [{ history, windows, faults }, ...parts.map((one) => ({ ...one, faults: byPart.get(one.part) ?? [] }))];
}
