/**
 * The timing of a lease of length T. Each node uses only its own monotonic clock; the clocks of two nodes are never
 * compared.
 * - A candidate takes the lease only after it has seen no renewal for T·(1+ρ).
 * - The holder stops leading T/(1+ρ) − margin after it sent its last successful renewal.
 *
 * So the holder stops before a candidate takes over. If a node still acts as leader too long, the fencing tokens
 * protect the data.
 */
export interface LeaseTiming {
  /** T, milliseconds. */
  readonly leaseMs: number;
  /** ρ: the largest allowed difference between the speeds of two monotonic clocks. */
  readonly driftRate: number;
  /** The holder stops this much earlier, to allow for its own scheduling delays, milliseconds. */
  readonly marginMs: number;
}

export function leaseTiming(leaseMs: number): LeaseTiming {
  return { leaseMs, driftRate: 0.01, marginMs: Math.max(20, leaseMs * 0.05) };
}

/** The time at which the holder must stop leading. `renewalSentAtMs` is when it sent its last successful renewal. */
export function holderStopsAtMs(timing: LeaseTiming, renewalSentAtMs: number): number {
  return renewalSentAtMs + timing.leaseMs / (1 + timing.driftRate) - timing.marginMs;
}

/**
 * The time from which a candidate may take the lease. `observedAtMs` is when the candidate first saw the lease in its
 * current state.
 */
export function candidateMayTakeAtMs(timing: LeaseTiming, observedAtMs: number): number {
  return observedAtMs + timing.leaseMs * (1 + timing.driftRate);
}

/** The value of `lease/<scope>`. */
export interface LeaseRecord {
  readonly token: number;
  readonly holder: string;
  /** Increases with each renewal, so that candidates can see that the holder is alive. */
  readonly renewals: number;
  /** True if the holder gave the lease back, so that a candidate can take it at once. */
  readonly released: boolean;
}

export function sameLease(a: LeaseRecord | null, b: LeaseRecord | null): boolean {
  return a?.token === b?.token && a?.renewals === b?.renewals && a?.released === b?.released;
}
