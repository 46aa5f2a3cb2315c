/** The story of one run, from the configuration to the exit status. */
import { renameSync } from 'node:fs';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import type { Hooks } from '../../../core/contracts/hooks.ts';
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
import { underLoad } from './under-load.ts';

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
  const hasCustomers = (config.command ?? prepared.workload.journeys) !== undefined;
  if (config.shard !== undefined && !hasCustomers)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--shard splits the trials of a command or of journeys, but this workload has operations',
      advice: 'give each job a --nemesis of its own',
    });
  const share = hasCustomers
    ? await (await import('./parts/index.ts')).Share.open(prepared, wishes, io, stopping)
    : undefined;
  const use = await underLoad(prepared, share);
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
  let run = begin(prepared, io, share, hooks);
  try {
    await share?.begin(run);
    let hasStarted = false;
    try {
      await exercise(run, (_, deployment) => {
        hasStarted = true;
        return use(run, deployment);
      });
    } catch (error) {
      if (hasStarted || !(await mayRetryWithoutHooks(run, error))) throw error;
      const failed = run;
      await share?.end(failed, true);
      failed.observer.stop();
      await maskOutput(failed.directory, failed.secrets);
      run = begin(prepared, io, share);
      renameSync(failed.directory, path.join(run.directory, 'with-hooks'));
      await share?.begin(run);
      await exercise(run, use);
    }
    const lanes = (await share?.end(run)) ?? [];
    if (config.control && !io.signal.aborted) await exerciseControl({ ...run, hooks: undefined }, use);
    run.observer.phase('check');
    if (run.seen.effects === undefined) remarkOnPlanFlags(run);
    const evidence = await gather(run);
    // The heap is at its largest now, and a pause can't disturb the load any more.
    limitGarbage(config, 5);
    const judgement = await judge(run, evidence);
    const results = share ? await share.judge(run, evidence, judgement, lanes) : { evidence, judgement };
    run.observer.phase('report');
    return await report(run, results.evidence, results.judgement, io);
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

/** Creates the run's directory, and writes the planned faults into it. */
function begin(prepared: PreparedRun, io: RunIo, share: Share | undefined, hooks?: Hooks): Run {
  const { config, plan } = prepared;
  io.maskWith?.(prepared.secrets);
  const clock = startRunClock();
  const directory = createRunDirectory(share?.folderOfLane ?? config.runsDirectory, config.name, clock.startedAtIso);
  io.announceRunDirectory(directory);
  writeSchedule(path.join(directory, runFiles.schedule), { seed: config.seed, plan }, prepared.secrets);
  writeBeginning(directory, prepared, clock.startedAtIso);
  expectOutput(directory, prepared.secrets);
  const run = openRun(prepared, {
    directory,
    clock,
    signal: io.signal,
    observer: io.observe(config, clock.now),
    limits: runLimits,
    hooks,
    ...(share && { ports: share.ports }),
  });
  for (const text of partsWithoutEffect(prepared)) run.remarks.add({ text, preventsValid: false });
  return run;
}
