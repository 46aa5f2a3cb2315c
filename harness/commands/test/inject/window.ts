/** One window of faults: those of the schedule at their times, and beside them those of `in-turn.ts`. */
import { randomPair } from '../../../../core/evidence/facts.ts';
import { type FaultRecord, isFault } from '../../../../core/evidence/index.ts';
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { abilitiesOf, type Calibration, type PlannedFault } from '../../../../nemesis/index.ts';
import {
  contextFor,
  type Deployment,
  entryNamed,
  type FaultRunnerOptions,
  limitsOf,
  type Run,
  runFaults,
} from '../../../runs/index.ts';
import { createRandom } from '../../../workloads/index.ts';
import { type InTurn, injectInTurn, type Turns } from './in-turn.ts';
import { pairTurns } from './pair-turns.ts';
import { awaitRareChange } from './rare-change.ts';
import { redrawPairs } from './redraw.ts';

/**
 * A fault takes longer when the target is slow. It hangs if it takes more than `unusualFactor` × its usual time +
 * `unusualMs`.
 */
const unusualFactor = 3;
const unusualMs = 60_000;

interface FaultWindow extends Partial<Turns> {
  readonly timed: readonly PlannedFault[];
  readonly faultsMs: number;
  readonly calibration?: Calibration | undefined;
  /** Its faults have been made once, and are neither multiplied nor drawn again. */
  readonly isRepeat?: true;
  /** The caller has a finding for such a node. That can be known or accepted, and a doubt about its health can't. */
  readonly hasNodeDied?: () => boolean;
}

export interface Injected extends InTurn {
  /** All that were made, with their times. */
  readonly made: readonly PlannedFault[];
  /** Some pairs were drawn again, beyond the planned time. */
  readonly isOverrun: boolean;
}

/** It begins now. `signal` ends it. */
export async function injectFaults(
  run: Run,
  deployment: Deployment,
  window: FaultWindow,
  signal: AbortSignal,
): Promise<Injected> {
  const { plan, clock, limits, recorder, registry } = run;
  const { faultsMs, calibration, isRepeat, steps = [], spare = [] } = window;
  const beganAt = clock.now();
  const nowMs = (): number => msOf(clock.now() - beganAt);
  const until = (atMs: number, stop: AbortSignal): Promise<void> => clock.sleep(atMs - nowMs(), stop);
  const nemesisOf = ({ nemesis }: PlannedFault): (typeof registry.nemeses)[number] =>
    entryNamed(registry.nemeses, 'nemesis', nemesis);
  const planned = window.timed.flatMap(
    (fault) => (!isRepeat && nemesisOf(fault).expand?.(fault, contextFor(run, fault, deployment), faultsMs)) || fault,
  );
  const patienceMsOf = (fault: PlannedFault): number => nemesisOf(fault).needs?.patienceMs ?? 0;
  const mayOverrun = planned.some((fault) => isDrawn(fault) && patienceMsOf(fault) > 0);
  const runner: FaultRunnerOptions = {
    turns: mayOverrun ? pairTurns(planned, nowMs) : undefined,
    faults: planned,
    nemeses: registry.nemeses,
    contextFor: (fault) => contextFor(run, fault, deployment, calibration),
    recorder,
    waitUntil: until,
    awaitMoment: ({ id }, stop) => {
      const random = createRandom(run.config.seed, `moment/${id}`);
      const isPure = (f: string): boolean => run.workload.functions[f]?.pure === true;
      return awaitRareChange(
        { operations: recorder.operations, isPure, random: () => random.float(), sleep: clock.sleep },
        stop,
      );
    },
    hasTimeFor: (fault) => isRepeat || nowMs() + usualMsOf(run, fault) <= faultsMs + plan.cleanAfterMs,
    limitsOf: (fault) => limitsOf(run, usualMsOf(run, fault) * unusualFactor + unusualMs + patienceMsOf(fault)),
    healthy: (stop) => deployment.healthy(stop, limits.healthyMs),
    onUnhealthy(fault, reason) {
      if (!window.hasNodeDied?.()) run.doubt(`after ${fault} was healed, ${reason}`);
    },
    active: run.activeFaults,
    signal,
  };
  const [scheduled, inTurn] = await Promise.all([
    runFaults(runner),
    injectInTurn(run, runner, { steps, spare, faultsMs, nowMs }),
  ]);
  const timed = [...scheduled];
  const redrawn: PlannedFault[] = [];
  await redrawPairs(isRepeat ? [] : planned, timed, async (faults) => {
    if (signal.aborted || isCutShort(run, timed)) return;
    const fromMs = nowMs();
    const waitUntil = (atMs: number, stop: AbortSignal): Promise<void> => until(fromMs + atMs, stop);
    redrawn.push(...faults.map((fault) => ({ ...fault, atMs: fromMs + fault.atMs })));
    timed.push(...(await runFaults({ ...runner, turns: undefined, faults, waitUntil })));
  });
  if (!isRepeat) remarkOnTimed(run, planned, scheduled);
  const records = [...timed, ...inTurn.records].sort((a, b) => a.startedAt - b.startedAt);
  const made = [...planned, ...redrawn, ...inTurn.schedule].filter(({ id }) => records.some((one) => one.id === id));
  return { ...inTurn, records, made, isOverrun: redrawn.length > 0 };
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

function usualMsOf({ registry, config, driver }: Run, { nemesis, options }: PlannedFault): number {
  const entry = entryNamed(registry.nemeses, 'nemesis', nemesis);
  const backOffMs = abilitiesOf(entry, options).includes('kill') ? (driver.restartsNodes?.expectedMs ?? 0) : 0;
  return entry.typicalDurationMs({ leaseMs: config.leaseMs }, options) + backOffMs;
}
