/** The plan of faults of a run under load, and what became of each. */
import { z } from 'zod';
import { type FaultRecord, faultKind } from './faults.ts';

/** What a loss or a kill of the plan records, under the name of its nemesis. */
export const atSeam = faultKind(
  'at-seam',
  z.object({
    /** Such as `the response to INSERT orders (api → db) is lost`. */
    inWords: z.string(),
    /** Whose request it has hit. Empty if the request has no id. */
    customers: z.array(z.string()),
    /** The `receivedAt` of that request. Absent on a link that can't be read. */
    request: z.number().optional(),
  }),
);

export interface CoverageEntry {
  /** What `--only` and `--skip` match, such as `order: lost-response api>db INSERT orders`. */
  readonly name: string;
  /** Its column in the table. */
  readonly nemesis: string;
  /** Its row, such as `INSERT orders (api → db)`. Several entries may share a cell, as a reset and a close do. */
  readonly seam: string;
  /** Only `not hit` keeps the run from being valid. `left out`: by a flag or an option. */
  readonly state: 'hit' | 'not hit' | 'left out' | 'does not apply';
  /** A clause. Absent if it was hit. */
  readonly why?: string;
  /** The ids of the faults that hit it. */
  readonly faults: readonly string[];
  /** It is left out because it belongs to another one. Once all are joined, no entry has this. */
  readonly elsewhere?: 'lane' | 'shard';
}

/** The content of `coverage.json`. */
export interface Coverage {
  /** By nemesis, in the order of the journeys. */
  readonly entries: readonly CoverageEntry[];
  /** The run had `--nemesis all`. */
  readonly isAll: boolean;
  /** The flags and options that have narrowed the plan, such as `--skip kill` or `lost-response:to=db`. */
  readonly scope: readonly string[];
  /**
   * Those of other lanes and shards, and of the run that this one continues. Their ids begin with the name of that
   * part, as in `lane-2/kill-3`, and their times are those of its clock.
   */
  readonly faultsOfParts?: readonly FaultRecord[];
}

/** For what asks which faults there were, and not when. */
export const faultsOfWhole = (evidence: {
  readonly faults: readonly FaultRecord[];
  readonly coverage?: Coverage | undefined;
}): readonly FaultRecord[] => [...evidence.faults, ...(evidence.coverage?.faultsOfParts ?? [])];

/** Has the plan made no fault of this nemesis? Then the coverage says why, and no checker need miss them. */
export function isOmitted(nemesis: string, coverage: Coverage | undefined): boolean {
  const own = coverage?.entries.filter((entry) => entry.nemesis === nemesis) ?? [];
  return own.length > 0 && own.every(({ state }) => state !== 'hit');
}
