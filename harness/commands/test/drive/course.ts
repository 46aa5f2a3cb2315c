/** Runs at the same time as the load: warm-up, a clean window, the planned faults, and another clean window. */
import type { FaultRecord } from '../../../../core/evidence/index.ts';
import { counted } from '../../../../core/util/counted.ts';
import type { Calibration } from '../../../../nemesis/index.ts';
import type { Deployment, Run } from '../../../runs/index.ts';
import { planOf, storeCoverage } from '../coverage/index.ts';
import { injectFaults, type Learn } from '../inject/index.ts';
import type { Fit } from './fit.ts';

export type PlanState = 'none' | 'running' | 'done';

interface Extras {
  /** Is told that there is no plan of faults, or that the load may end. */
  onPlan(state: PlanState): void;
  readonly calibration: Calibration | undefined;
  readonly fitLoad: Fit | undefined;
}

/**
 * Resolves with the injected faults. `signal` ends the load; if it aborts before the window of faults, this rejects.
 */
export async function followCourse(
  run: Run,
  deployment: Deployment,
  learn: Learn,
  signal: AbortSignal,
  { calibration, fitLoad, onPlan }: Extras,
): Promise<readonly FaultRecord[]> {
  const { plan, clock, limits, observer, config } = run;
  const beganAt = clock.now();
  const plannedNowMs = (): number => (clock.now() - beganAt) / 1e6 - (run.seen.fitted?.addedMs ?? 0);
  const until = (atMs: number): Promise<void> => clock.sleep(atMs - plannedNowMs(), signal);
  const pick = learn();
  run.enter('warm-up');
  await fitLoad?.(signal);
  await until(plan.warmUpMs);
  run.enter('clean-before');
  const faultsAtMs = plan.warmUpMs + plan.cleanBeforeMs;
  await until(faultsAtMs);
  if (plan.faults.length === 0) return [];
  run.enter('faults');
  const planned = planOf(run, pick());
  const { entries, steps, timed } = planned;
  if (steps.length > 0) observer.note(counted`the plan: ${steps.length} trial[s]`);
  const window = { timed, steps, spare: steps, faultsMs: plan.faultsMs, calibration };
  const injected = await injectFaults(run, deployment, window, signal);
  storeCoverage(run, planned, injected.madeOf, injected);
  const endsLoad = entries.length > 0 || injected.isOverrun;
  if (!endsLoad) onPlan('none');
  observer.note(counted`${injected.records.length} fault[s] injected`);
  // A target that has not recovered yet must not be measured as clean.
  await deployment.healthy(signal, limits.healthyMs).then(
    () => run.enter('clean-after'),
    () => undefined,
  );
  if (endsLoad) {
    const endMs = entries.length > 0 && config.isTimeOpen ? 0 : faultsAtMs + plan.faultsMs;
    await until(Math.max(endMs, plannedNowMs()) + plan.cleanAfterMs).catch(() => undefined);
    onPlan('done');
  }
  return injected.records;
}
