/**
 * The lanes and shards of a run. Each has a clock of its own, so a figure of the whole is counted in each, and summed.
 */
import type { FaultRecord } from './faults.ts';
import type { PartHistory, RunEvidence } from './run.ts';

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
