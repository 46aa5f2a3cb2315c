/** Default values of the settings. `settings.ts` repeats them as text for the help; a test compares the two. */
export const defaults = {
  target: 'reference',
  workload: 'orders',
  nemesis: ['none'],
  timeMs: 60_000,
  recoverWithinMs: 30_000,
  budgetMs: 600_000,
  horizonMs: 25_000,
  /** Two minutes and a bit. That covers cron's minute, and the usual circuit breakers. */
  timersMs: 130_000,
  driver: 'local',
  sshPort: 22,
  sshNetwork: 'tunnel',
  sshNode: 'node',
  replicas: 3,
  leaseMs: 2_000,
  nodeMemoryMb: 512,
  nodeCpus: 1,
  inventoryConsistency: 'linearizable',
  reporters: ['list', 'junit', 'html'],
  runsDirectory: 'runs',
} as const;

/** How long the system gets at least to repair a loss or an outage. A time that the user has stated replaces ours. */
export const timersMsOf = (horizonMs: number | undefined, recoverWithinMs: number | undefined): number =>
  horizonMs ?? recoverWithinMs ?? defaults.timersMs;

/** How long after a storm customers must be served again. */
export const recoveryMsOf = (horizonMs: number | undefined, recoverWithinMs: number | undefined): number =>
  recoverWithinMs ?? Math.max(defaults.recoverWithinMs, horizonMs ?? defaults.timersMs);

/**
 * The smallest quorum size for which any two quorums share a replica. Used for reads and for writes, it makes R + W >
 * N.
 */
export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}
