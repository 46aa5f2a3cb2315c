/** What the harness did to see whether the target serves its clients again. */
export interface RecoveryEvidence {
  /** How long the target had for it after the load. */
  readonly withinMs: number;
  /** The time in which the workload went on at a low rate. Absent: there was no need, or the run was stopped. */
  readonly overtime?: {
    readonly from: number;
    readonly to: number;
    /** The target got all of `withinMs`. */
    readonly isUsedUp: boolean;
  };
}
