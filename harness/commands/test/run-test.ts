/** The story of one run, from the configuration to the exit status. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import type { Hooks } from '../../../core/contracts/hooks.ts';
import { judgedIn } from '../../../core/evidence/run.ts';
import type { SchedulePlan } from '../../../nemesis/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import {
  createRunDirectory,
  exercise,
  expectOutput,
  gather,
  isLongRun,
  judge,
  maskOutput,
  openRun,
  type PreparedRun,
  partsWithoutEffect,
  prepare,
  type Registry,
  type Run,
  type RunIo,
  type RunPlace,
  type RunResult,
  report,
  reportError,
  runFiles,
  runLimits,
  startRunClock,
  type Use,
  writeBeginning,
  writeSchedule,
} from '../../runs/index.ts';
import { setDeadline } from './budget/index.ts';
import { exerciseControl } from './control.ts';
import { hooksFor, mayRetryWithoutHooks } from './hooks.ts';
import type { Share, Wishes } from './parts/index.ts';
import { useOf } from './use.ts';

/**
 * `given` replaces the faults that the configuration asks for. Throws an `InfrastructureError` when the target can't be
 * deployed. Everything that the run started is stopped before this function returns or throws.
 */
export async function runTest(
  config: ResolvedConfig,
  registry: Registry,
  io: RunIo,
  given?: SchedulePlan,
  wishes: Wishes = {},
): Promise<RunResult> {
  const prepared = await prepare(config, registry, given);
  const stopping = new AbortController();
  const hasCustomers = prepared.workload.journeys !== undefined;
  if (config.shard !== undefined && !hasCustomers)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--shard splits the trials of a command or of journeys, but this workload has operations',
      advice: 'give each job a --nemesis of its own',
    });
  if (config.invariants !== undefined && !hasCustomers)
    throw new UsageError({
      code: 'conflicting-settings',
      happened:
        '--invariants are checked after the trials of a command or of journeys, but this workload has operations',
      advice: 'add a customer, as in -- sh order.sh',
    });
  const share = hasCustomers
    ? await (await import('./parts/index.ts')).Share.open(prepared, wishes, io, stopping)
    : undefined;
  const use = await useOf(prepared, share);
  const lift = setDeadline(prepared, wishes.beganAt ?? Date.now(), stopping);
  const signal = AbortSignal.any([io.signal, stopping.signal]);
  return carryOut(prepared, { ...io, signal }, use, {
    hooks: wishes.lane ? undefined : await hooksFor(prepared),
    share,
  }).finally(lift);
}

interface Extras {
  readonly hooks?: Hooks | undefined;
  readonly share?: Share | undefined;
}

/** The same for a run that is prepared, with `use` as its load. */
export async function carryOut(
  prepared: PreparedRun,
  io: RunIo,
  use: Use,
  { hooks, share }: Extras = {},
): Promise<RunResult> {
  const { config } = prepared;
  limitGarbage(config, 15);
  let { run, copy } = begin(prepared, io, share, hooks);
  try {
    await share?.begin(run);
    let hasStarted = false;
    try {
      await exercise(copy, (_, deployment) => {
        hasStarted = true;
        return use(copy, deployment);
      });
    } catch (error) {
      if (hasStarted || !(await mayRetryWithoutHooks(run, error))) throw error;
      const [failed, hadLanes] = [run, share?.others?.areAskedFor];
      await share?.end(failed, true);
      failed.observer.stop();
      await maskOutput(failed.directory, failed.secrets);
      ({ run, copy } = begin(prepared, io, share));
      renameSync(failed.directory, path.join(run.directory, 'with-hooks'));
      if (hadLanes)
        run.remarks.add({ text: 'it has started again with one lane; for more, add --no-lines', preventsValid: false });
      await share?.begin(run);
      await exercise(copy, use);
    }
    const lanes = (await share?.end(run)) ?? [];
    if (config.control && !io.signal.aborted)
      await exerciseControl({ ...run, hooks: undefined }, async (control, deployment) => {
        // It has a journal and findings of its own.
        await share?.begin(control);
        await use(control, deployment);
      });
    run.observer.phase('check');
    const evidence = share && config.isExploration ? await share.endExploration() : await gather(run);
    if (judgedIn(evidence) === undefined) remarkOnPlanFlags(run);
    // The heap is at its largest now, and a pause can't disturb the load any more.
    limitGarbage(config, 5);
    const judgement = await judge(run, evidence);
    const results = share ? await share.judge(run, evidence, judgement, lanes) : { evidence, judgement };
    const withLines = (await share?.withDumpedLines(run, results.evidence)) ?? results.evidence;
    run.observer.phase('report');
    return await report(run, withLines, results.judgement, io);
  } catch (error) {
    await share?.end(run, true);
    await reportError(run, error, io);
    throw error;
  } finally {
    run.observer.stop();
  }
}

function remarkOnPlanFlags({ config, remarks, signal }: Run): void {
  for (const flag of ['shard', 'changed', 'since'] as const)
    if (config[flag] !== undefined && !signal.aborted)
      remarks.add({ text: `--${flag} has had no effect, because this run has made no trials`, preventsValid: false });
}

/** V8 would let the heap grow to four times what is in use, which is gigabytes with the evidence of an hour. */
function limitGarbage(config: ResolvedConfig, percent: number): void {
  if (isLongRun(config)) setFlagsFromString(`--heap-growing-percent=${percent}`);
}

/** Creates the run's directory. `copy` has the first copy of the system, and under load it is the run itself. */
function begin(prepared: PreparedRun, io: RunIo, share: Share | undefined, hooks?: Hooks): Record<'run' | 'copy', Run> {
  const { config, plan, secrets } = prepared;
  io.maskWith?.(secrets);
  const clock = startRunClock();
  const directory = createRunDirectory(share?.folderOfLane ?? config.runsDirectory, config.name, clock.startedAtIso);
  io.announceRunDirectory(directory);
  if (!config.isExploration)
    writeSchedule(path.join(directory, runFiles.schedule), { seed: config.seed, plan }, secrets);
  writeBeginning(directory, prepared, clock.startedAtIso);
  expectOutput(directory, secrets);
  const observer = io.observe(config, clock.now);
  const place = {
    directory,
    clock,
    signal: io.signal,
    observer,
    limits: runLimits,
    hooks,
    ...(share && { ports: share.ports }),
  };
  // Each trial would print its fault.
  const isTalking = (): boolean => config.verbose || (share?.phases?.current ?? 'deploy') === 'deploy';
  const copy = openRun(prepared, config.isExploration ? placeOfFirstCopy(place, isTalking) : place);
  for (const text of partsWithoutEffect(prepared)) copy.remarks.add({ text, preventsValid: false });
  return { copy, run: config.isExploration ? { ...copy, ...place } : copy };
}

/** Each copy of an exploration has a history and traffic of its own. The exploration shows its phases by itself. */
function placeOfFirstCopy(place: RunPlace, isTalking: () => boolean): RunPlace {
  const { directory, observer } = place;
  for (const file of [runFiles.history, runFiles.trials]) writeFileSync(path.join(directory, file), '');
  mkdirSync(path.join(directory, 'copy-1'));
  observer.phase('deploy');
  const note = (text: string): void => void (isTalking() && observer.note(text));
  return {
    ...place,
    directory: path.join(directory, 'copy-1'),
    observer: { ...observer, phase: () => undefined, note },
  };
}
