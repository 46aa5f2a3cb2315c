/** Runs at the same time as the load: warm-up, a clean window, the planned faults, and another clean window. */

import { randomPair } from '../../../core/evidence/facts.ts';
import { type FaultRecord, isFault } from '../../../core/evidence/index.ts';
import { isDrawn } from '../../../core/evidence/pairs.ts';
import { counted } from '../../../core/util/counted.ts';
import { abilitiesOf, type Calibration, type PlannedFault } from '../../../nemesis/index.ts';
import { defaults } from '../../config/index.ts';
import { createRandom } from '../../load/index.ts';
import {
  contextFor,
  type Deployment,
  entryNamed,
  type FaultRunnerOptions,
  limitsOf,
  type Run,
  runFaults,
} from '../../run/index.ts';
import type { Fit } from '../drive/fit.ts';
import {
  Injector,
  type Knowledge,
  PlannedFaults,
  planOf,
  remarksOnPatterns,
  replayOf,
  unaimedStep,
} from '../plan/index.ts';
import { pairTurns } from './pair-turns.ts';
import type { Learn } from './picks/index.ts';
import { awaitRareChange } from './rare-change.ts';
import { redrawPairs } from './redraw.ts';

/**
 * A fault takes longer when the target is slow. It hangs if it takes more than `unusualFactor` × its usual time +
 * `unusualMs`.
 */
const unusualFactor = 3;
const unusualMs = 60_000;

export type PlanState = 'none' | 'running' | 'done';

interface Extras {
  readonly known: Knowledge | undefined;
  /** Is told that there is no plan of faults, or that the load may end. */
  onPlan(state: PlanState): void;
  readonly calibration: Calibration | undefined;
  readonly fitLoad: Fit | undefined;
}

/**
 * Resolves with the injected faults. `signal` ends the load; if it aborts before the window of faults, this rejects.
 */
export async function inject(
  run: Run,
  deployment: Deployment,
  learn: Learn,
  signal: AbortSignal,
  { calibration, fitLoad, known, onPlan }: Extras,
): Promise<readonly FaultRecord[]> {
  const { plan, clock, limits, observer, remarks, recorder } = run;
  const beganAt = clock.now();
  const plannedNowMs = (): number => (clock.now() - beganAt) / 1e6 - (run.seen.fitted?.addedMs ?? 0);
  const until = (atMs: number, stop: AbortSignal): Promise<void> => clock.sleep(atMs - plannedNowMs(), stop);
  const pick = learn();
  run.enter('warm-up');
  await fitLoad?.(signal);
  await until(plan.warmUpMs - (run.seen.fitted?.addedCleanMs ?? 0), signal);
  run.enter('clean-before');
  const faultsAtMs = plan.warmUpMs + plan.cleanBeforeMs;
  await until(faultsAtMs, signal);
  if (plan.faults.length === 0) return [];
  run.enter('faults');
  const setting = {
    run,
    known,
    relapses: deployment.relapses,
    contextFor: (fault: Pick<PlannedFault, 'id'>) => contextFor(run, fault, deployment, calibration),
  };
  const steps = (run.isReplay ? replayOf : planOf)(pick(), setting);
  const hasPlan = steps.entries.length > 0;
  const experiments = known?.experiments;
  const endsLoad = hasPlan || experiments !== undefined;
  if (!endsLoad && !plan.faults.some(isDrawn)) onPlan('none');
  if (!run.isReplay) for (const remark of remarksOnPatterns(steps.entries, run.config)) remarks.add(remark);
  const planned = steps.timed.flatMap(
    (fault) =>
      entryNamed(run.registry.nemeses, 'nemesis', fault.nemesis).expand?.(
        fault,
        contextFor(run, fault, deployment),
        plan.faultsMs,
      ) ?? fault,
  );
  const patienceMsOf = ({ nemesis }: PlannedFault): number =>
    entryNamed(run.registry.nemeses, 'nemesis', nemesis).needs?.patienceMs ?? 0;
  const mayOverrun = planned.some((fault) => isDrawn(fault) && patienceMsOf(fault) > 0);
  const runner: FaultRunnerOptions = {
    turns: mayOverrun ? pairTurns(planned, () => plannedNowMs() - faultsAtMs) : undefined,
    faults: planned,
    nemeses: run.registry.nemeses,
    contextFor: setting.contextFor,
    recorder,
    waitUntil: (atMs, stop) => until(faultsAtMs + atMs, stop),
    awaitMoment: ({ id }, stop) => {
      const random = createRandom(run.config.seed, `moment/${id}`);
      const isPure = (f: string): boolean => run.workload.functions[f]?.pure === true;
      return awaitRareChange(
        { operations: recorder.operations, isPure, random: () => random.float(), sleep: clock.sleep },
        stop,
      );
    },
    hasTimeFor: (fault) => plannedNowMs() + usualMs(run, fault) <= faultsAtMs + plan.faultsMs + plan.cleanAfterMs,
    limitsOf: (fault) => limitsOf(run, usualMs(run, fault) * unusualFactor + unusualMs + patienceMsOf(fault)),
    healthy: (stop) => deployment.healthy(stop, limits.healthyMs),
    onUnhealthy: (fault, reason) => run.doubt(`after ${fault} was healed, ${reason}`),
    active: run.activeFaults,
    signal,
  };
  const injector = new Injector(setting, runner, [...(run.isReplay ? plan.faults : []), ...planned]);
  const ofPlan = hasPlan ? new PlannedFaults(steps, setting, injector, signal) : undefined;
  const canCure = hasPlan && experiments !== undefined && planned.length === 0 && run.config.attach === undefined;
  const { recoverWithinMs = defaults.recoverWithinMs } = run.config;
  // It must end before the wait for all nodes does. The experiment then grants the whole time to recover.
  if (canCure) deployment.relapses.patienceMs = Math.min(recoverWithinMs, limits.healthyMs / 2);
  const [scheduled] = await Promise.all([runFaults({ ...runner, signal: ofPlan?.signal ?? signal }), ofPlan?.inject()]);
  const timed = [...scheduled];
  const redrawn: PlannedFault[] = [];
  await redrawPairs(planned, timed, async (faults) => {
    if (signal.aborted || isCutShort(run, timed)) return;
    const fromMs = plannedNowMs();
    const waitUntil = (atMs: number, stop: AbortSignal): Promise<void> => until(fromMs + atMs, stop);
    redrawn.push(...faults);
    timed.push(...(await runFaults({ ...runner, turns: undefined, faults, waitUntil })));
  });
  if (!endsLoad && redrawn.length === 0) onPlan('none');
  observer.note(counted`${timed.length + injector.records.length} fault[s] injected`);
  remarkOnTimed(run, planned, scheduled);
  // A target that has not recovered yet must not be measured as clean.
  const isHealthy = await deployment.healthy(signal, limits.healthyMs).then(
    () => deployment.relapses.nodes.length === 0,
    () => false,
  );
  if (isHealthy) run.enter('clean-after');
  if (endsLoad || redrawn.length > 0) {
    const endMs = ofPlan && (run.config.isTimeOpen || ofPlan.signal.aborted) ? 0 : faultsAtMs + plan.faultsMs;
    await until(Math.max(endMs, plannedNowMs()) + plan.cleanAfterMs, signal).catch(() => undefined);
    for (const record of timed) {
      const fault = [...planned, ...redrawn].find(({ id }) => id === record.id);
      experiments?.faults.add(record, fault && unaimedStep(fault, setting));
    }
    // A repeated fault must not fall into a clean window.
    if (experiments !== undefined) run.windows.end();
    if (!signal.aborted) await experiments?.finish(injector.repeat);
    deployment.relapses.patienceMs = Number.POSITIVE_INFINITY;
    onPlan('done');
  }
  return [...timed, ...injector.records].sort((a, b) => a.startedAt - b.startedAt);
}

const isCutShort = ({ registry }: Run, faults: readonly FaultRecord[]): boolean =>
  faults.some((one) => entryNamed(registry.nemeses, 'nemesis', one.nemesis).isLast?.(one));

function remarkOnTimed(run: Run, planned: readonly PlannedFault[], faults: readonly FaultRecord[]): void {
  const { remarks } = run;
  if (faults.length < planned.length) {
    const text = `${faults.length} of ${planned.length} planned faults were injected; ${isCutShort(run, faults) ? 'the system had not recovered' : 'there was no time'} for the others`;
    remarks.add({ text, preventsValid: false });
  }
  for (const fault of faults) {
    if (!isFault(fault, randomPair) || fault.facts.hits > 0) continue;
    const { request, from, to } = fault.facts;
    remarks.add({ text: `${fault.id} met no ${request} (${from} → ${to})`, preventsValid: false });
  }
}

function usualMs({ registry, config, driver }: Run, { nemesis, options }: PlannedFault): number {
  const entry = entryNamed(registry.nemeses, 'nemesis', nemesis);
  const backOffMs = abilitiesOf(entry, options).includes('kill') ? (driver.restartsNodes?.expectedMs ?? 0) : 0;
  return entry.typicalDurationMs({ leaseMs: config.leaseMs }, options) + backOffMs;
}
