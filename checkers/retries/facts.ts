/** The storms of a run, with the figures that their faults recorded. */
import type { FaultRecord } from '../../core/evidence/index.ts';
import { type RetryStormFacts, retryStorm } from '../../core/evidence/retries.ts';

export interface Storm {
  readonly faultId: string;
  readonly facts: RetryStormFacts;
}

/** Returns a message if the fault did not record what the checker needs. */
export function stormOf({ id, facts }: FaultRecord): Storm | string {
  const { data, error } = retryStorm.facts.safeParse(facts);
  if (data === undefined)
    return `${id} does not say ${[...new Set(error.issues.map(({ path }) => path.join('.')))].join(', ')}`;
  const { capacityPerSecond, offeredPerSecond } = data;
  if (capacityPerSecond === undefined || offeredPerSecond === undefined)
    return `${id} does not say ${capacityPerSecond === undefined ? 'capacityPerSecond' : 'offeredPerSecond'}`;
  if (data.stallEndedAt <= data.stallStartedAt) return `${id} ended before it began`;
  return { faultId: id, facts: { ...data, capacityPerSecond, offeredPerSecond } };
}

/** λ' = λ(1+β) + n·m: the callee's load when all callers retry as much as their budgets allow. */
export function budgetedLoadPerSecond({
  offeredPerSecond,
  budgetShare,
  clientProcesses,
  budgetFloorPerSecond,
}: RetryStormFacts): number {
  return offeredPerSecond * (1 + budgetShare) + clientProcesses * budgetFloorPerSecond;
}

/**
 * T_max = 2·pause·λ'/(μ − λ') + timeout + longest back-off: the time to work off what a pause left, with the spare
 * capacity, doubled for safety. `undefined` when there is no spare capacity. The pause is the storm's own stall unless
 * the caller gives a longer one.
 */
export function longestRecoveryMs(
  facts: RetryStormFacts,
  pauseMs = (facts.stallEndedAt - facts.stallStartedAt) / 1e6,
): number | undefined {
  const load = budgetedLoadPerSecond(facts);
  const spare = facts.capacityPerSecond - load;
  if (spare <= 0) return undefined;
  return (2 * pauseMs * load) / spare + facts.timeoutMs + facts.longestBackoffMs;
}
