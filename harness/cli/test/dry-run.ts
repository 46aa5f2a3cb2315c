/** `--dry-run`. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { exitCodes, type ResolvedConfig } from '../../config/index.ts';
import type { PreparedRun } from '../../runs/index.ts';
import type { CommandContext } from '../command.ts';
import { describeSchedule } from '../describe-schedule.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';

/** Does it have trials, which only its running system can tell? With `--json` the result must be a schedule file. */
export async function needsSystem({ config, registry, workload, isReplay }: PreparedRun): Promise<boolean> {
  const { mayHavePlan } = await import('../../runs/prepare/observed.ts');
  return !config.json && !isReplay && workload.journeys !== undefined && mayHavePlan(config, registry);
}

export async function printSchedule(
  { config, plan, registry, isReplay }: PreparedRun,
  { io }: CommandContext,
): Promise<number> {
  const [{ scheduleText }, { mayHavePlan }] = await Promise.all([
    import('../../runs/stored/schedule-file.ts'),
    import('../../runs/prepare/observed.ts'),
  ]);
  if (!isReplay && mayHavePlan(config, registry))
    io.stderr('note: a real run follows a plan of faults instead, which it makes once the system runs\n');
  io.stdout(config.json ? scheduleText({ seed: config.seed, plan }) : describeSchedule(plan, config.seed));
  return exitCodes.valid.code;
}

/** Starts the system and learns it, but injects nothing. It leaves no run behind unless that has gone wrong. */
export async function printTrials(config: ResolvedConfig, { io, registry }: CommandContext): Promise<number> {
  const { runTest } = await import('../../commands/test/run-test.ts');
  const runsDirectory = path.join(config.runsDirectory, `.dry-run-${process.pid}`);
  let plan: string | undefined;
  let learned = '';
  const onLearned = (text: string): void => {
    learned = text && `${text}\n\n`;
  };
  const onPlanned = (text: string): void => {
    plan = text;
  };
  const { exitCode, report } = await runTest({ ...config, runsDirectory, reporters: [] }, registry, io, undefined, {
    onPlanned,
    onLearned,
  });
  if (exitCode === exitCodes.leftovers.code) return exitCode;
  if (plan === undefined) {
    io.stderr(`there is no plan. ${report.verdict.summary}\n`);
    return exitCodeAfter(exitCodes.unknown.code, io.signal);
  }
  rmSync(runsDirectory, { recursive: true, force: true });
  io.stdout(learned + plan);
  return exitCodes.valid.code;
}
