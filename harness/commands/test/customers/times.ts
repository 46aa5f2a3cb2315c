/** The times that bound the trials of a run, by its own clock. */
import { maxOf } from '../../../../core/util/extremes.ts';
import type { Learned } from '../../../learn/index.ts';
import type { Run } from '../../../runs/index.ts';
import type { Wiring } from '../../../trials/index.ts';
import { deadlineMsOf } from '../budget/index.ts';

/** The last customers, who show whether the system is as it was. */
const lastCustomersMs = 10_000;
/** A gate has five minutes for what it doesn't need. Once it has a finding, it needs nothing more. */
const gateWithFindingMs = 4 * 60_000;

export interface Times {
  /** Then the checks after the trials still fit into the budget. */
  readonly trialsUntilMs: number | undefined;
  readonly options: Pick<Wiring['options'], 'budgetMs' | 'spentMs' | 'failFastAfterMs'>;
}

export function timesOf(run: Run, horizonMs: number, beganAt: number | undefined): Times {
  const { clock, plan, config } = run;
  const spentMs = beganAt === undefined ? 0 : Date.parse(clock.startedAtIso) - beganAt;
  if (config.isExploration) return { trialsUntilMs: config.budgetMs, options: { budgetMs: config.budgetMs, spentMs } };
  const deadlineMs = deadlineMsOf(run);
  const budgetMs = deadlineMs && deadlineMs - horizonMs - plan.cleanAfterMs - lastCustomersMs;
  return {
    trialsUntilMs: budgetMs && budgetMs - spentMs,
    options: { budgetMs, spentMs, failFastAfterMs: config.changed ? gateWithFindingMs - spentMs : undefined },
  };
}

/** Signals need five readings of the usual load, and each poller must come round several times. */
const usualLeast = { ms: 6000, rounds: 4 };

/**
 * How long customers come before the first fault. Without `--time` that is only as long as the system needs: the
 * runs without faults have warmed it up, so the first customers must only be through. `backgroundMs`: the system's
 * slowest period.
 */
export function usualLoadOf(
  { plan, config }: Pick<Run, 'plan' | 'config'>,
  journeys: readonly Pick<Learned, 'seams'>[],
  backgroundMs: number,
): { readonly warmUpMs: number; readonly cleanMs: number } {
  const { warmUpMs, cleanBeforeMs, faultsMs, cleanAfterMs, faults } = plan;
  if (faults.length === 0) return { warmUpMs, cleanMs: cleanBeforeMs + faultsMs + cleanAfterMs };
  if (!config.isTimeOpen) return { warmUpMs, cleanMs: cleanBeforeMs };
  const lastRequestMs = maxOf([0, ...journeys.flatMap(({ seams }) => seams.map(({ atMs }) => atMs))]);
  return {
    warmUpMs: Math.min(warmUpMs, lastRequestMs),
    cleanMs: Math.min(cleanBeforeMs, Math.max(usualLeast.ms, usualLeast.rounds * backgroundMs)),
  };
}
