import { clockSkew } from '../../core/evidence/facts.ts';
import { type FaultRecord, isFault } from '../../core/evidence/index.ts';

/** How much the rates of two monotonic clocks may differ. Leases allow for this much, and nothing else is affected. */
const driftAllowed = 0.01;

/**
 * Can the fault have changed the rate of monotonic clocks? Then the nodes can't be held to promises about durations. A
 * fault that broke off did not record what it had done, so it counts too.
 */
export function mayHaveChangedClockRate(fault: FaultRecord): boolean {
  return isFault(fault, clockSkew)
    ? Math.abs(fault.facts.monotonicRate - 1) > driftAllowed
    : fault.nemesis === clockSkew.nemesis;
}
