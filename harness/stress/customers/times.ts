/** The times that bound the trials of a run, by its own clock. */
import type { Run } from '../../run/index.ts';
import type { Wiring } from '../../scheduler/index.ts';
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
  const deadlineMs = deadlineMsOf(run);
  const budgetMs = deadlineMs && deadlineMs - horizonMs - plan.cleanAfterMs - lastCustomersMs;
  return {
    trialsUntilMs: budgetMs && budgetMs - spentMs,
    options: { budgetMs, spentMs, failFastAfterMs: config.changed ? gateWithFindingMs - spentMs : undefined },
  };
}
