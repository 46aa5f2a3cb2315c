/** The plan of faults of a run under load, and what became of each. */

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
}

/** The content of `coverage.json`. */
export interface Coverage {
  /** In the order of the plan. */
  readonly entries: readonly CoverageEntry[];
  /** The run had `--nemesis all`. */
  readonly isAll: boolean;
  /** The flags and options that have narrowed the plan, such as `--skip kill` or `lost-response:to=db`. */
  readonly scope: readonly string[];
}
