/** How the run fared on the CPUs of the harness's machine, for about a second. Shares are from 0 to 1. */
export interface CpuSample {
  readonly from: number;
  readonly to: number;
  /** The share of all CPUs that processes outside the run used. */
  readonly others: number;
  /** The share of all CPUs that the hypervisor withheld. */
  readonly steal: number;
  /** The largest share of the time that a thread of the run was ready, but waited for a CPU. */
  readonly waited: number;
  /** The share of the time in which the harness, and so every proxy, stood still. */
  readonly stalled: number;
}
