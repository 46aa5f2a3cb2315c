/**
 * `harness test` starts the target, sends it load, injects faults and judges the result. Its flags are in
 * `harness/config/settings.ts`.
 */
import path from 'node:path';
import { isInside } from '../../../drivers/networks/enter.ts';
import type { Wishes } from '../../commands/test/index.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import type { PreparedRun } from '../../runs/index.ts';
import type { Arguments, Command, CommandContext } from '../command.ts';
import { settingFlags } from '../config-of.ts';
import { findingFlags, ofStoredRun } from '../findings/flags.ts';
import { endWithFirstLane, withBeginning } from '../lanes/command.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { runRepeatedly } from '../run-repeatedly.ts';
import { announce } from '../system/announce.ts';
import { commandFlags } from '../system/flags.ts';
import { testConfigOf } from '../system/options.ts';
import { printPlan } from '../system/print-plan.ts';
import { firstCommand } from '../way-in.ts';

export const testCommand: Command = {
  name: 'test',
  positionals: '',
  takesCommand: true,
  summary: 'Start a target, send it load, inject faults, and check whether it still works correctly',
  flags: [
    ...commandFlags,
    ...findingFlags,
    ...settingFlags,
    {
      name: 'dry-run',
      group: 'Faults',
      kind: 'switch',
      description:
        'Print the schedule, and inject nothing. For a plan of faults, the system is started and learned first',
    },
    {
      name: 'live',
      group: 'Results',
      kind: 'switch',
      description: 'Show the run in a browser while it is under way, then its report',
    },
  ],
  mainFlags: [
    'nemesis',
    'time',
    'budget',
    'rate',
    'horizon',
    'fail-fast',
    'start',
    'prepare',
    'without',
    'scale',
    'driver',
    'recheck',
  ],
  examples: [
    {
      line: firstCommand(),
      explanation: 'test the system in this folder; each run of the command is one customer',
    },
    {
      line: 'harness test --nemesis pause-leader --time 300',
      explanation: 'pause the leader of the reference pipeline again and again, for five minutes',
    },
    {
      line: 'harness test --nemesis pause-leader:hold=8s --seed 42',
      explanation: 'set an option of a fault; the seed makes the schedule repeatable',
    },
    {
      line: 'harness test --workload registers --rate 500 --json',
      explanation: 'test quorum registers instead of orders, and print JSON',
    },
    {
      line: 'harness test --nemesis kill,latency --seed 42 --dry-run',
      explanation: 'print when each fault would start; add --json to get a schedule file',
    },
    {
      line: 'harness test --nemesis random-pair --seed 7 --repeat 20 --keep-going',
      explanation: 'run one schedule 20 times, to see how often it fails',
    },
    {
      line: 'SEAMPROOF_TIME=5m harness test',
      explanation: 'each setting can also be an environment variable or a key in harness.config.ts; flags win',
    },
  ],
  ownsNodes: true,
  run: (args, context) => runCommand(args, context),
};

/** `plan`: that of a new run without `--nemesis`, if the command has one of its own. */
export async function runCommand(args: Arguments, given: CommandContext, plan?: string): Promise<number> {
  const context = withBeginning(given);
  if (args['recheck'] === undefined && ofStoredRun.some((flag) => args[flag] === true))
    return (await import('../findings/work.ts')).judgeAgain(args, context, plan);
  const { config, wishes } = await settingsOf(args, context, plan);
  if (wishes?.lane !== undefined) return runAsLane(config, wishes, context);
  if (args['dry-run'] === true) return dryRun(args, config, context);
  const conclude = await announce(config, args, context);
  await printPlan(config, context);
  const run = async (): Promise<number> => {
    const exitCode = await runWhereItFits(args, config, { beganAt: context.beganAt, ...wishes }, context);
    conclude();
    return exitCode;
  };
  // Where the command runs again to give nodes networks of their own, a browser could not reach it.
  if (args['live'] !== true || isInside(context.environment)) return run();
  const { withLivePage } = await import('../serve/live-page.ts');
  return withLivePage(path.resolve(context.workingDirectory, config.runsDirectory), context, run);
}

async function settingsOf(
  args: Arguments,
  context: CommandContext,
  plan: string | undefined,
): Promise<{ readonly config: ResolvedConfig; readonly wishes?: Wishes }> {
  if (args['recheck'] !== undefined)
    return { config: await (await import('../findings/work.ts')).recheckConfigOf(args, context, plan) };
  if (args['resume'] !== undefined) return (await import('../test/resume.ts')).resumedIn(args, context);
  const nemesis = args['nemesis'] ?? (args['schedule'] === undefined ? plan : undefined);
  return { config: await testConfigOf({ ...args, nemesis }, context) };
}

/** Resolves with the exit code if the command has run again in namespaces. */
const runElsewhere = async (config: ResolvedConfig, context: CommandContext): Promise<number | undefined> =>
  (await runInOwnNetworks([config], context)) ?? (await runWithOwnLoopback(config, context));

async function runWhereItFits(
  args: Arguments,
  config: ResolvedConfig,
  wishes: Wishes,
  context: CommandContext,
): Promise<number> {
  const wanted = config.lanes;
  const elsewhere = await runElsewhere(config, context);
  if (elsewhere !== undefined) return elsewhere;
  const prepared = await prepareAndNote(args, config, context);
  const { mayHavePlan } = await import('../../runs/prepare/observed.ts');
  const hasCustomers = prepared.workload.journeys !== undefined;
  const hasTrials =
    hasCustomers && config.repeat === 1 && (prepared.isReplay || mayHavePlan(config, prepared.registry));
  if (!hasTrials && wanted !== undefined && wanted > 1)
    context.io.stderr(
      'note: --lanes has no effect: only a single run with a plan, of a command or journeys, has lanes\n',
    );
  const lanes =
    hasTrials && wanted !== 1 ? (await import('../lanes/lanes.ts')).lanesFor(config, wanted, context) : undefined;
  if (!config.quiet && !config.isExploration) context.io.stderr(`seed ${config.seed}\n`);
  return runRepeatedly(config, context, undefined, { ...wishes, lanes });
}

async function runAsLane(config: ResolvedConfig, wishes: Wishes, context: CommandContext): Promise<number> {
  const elsewhere = await runInOwnNetworks([config], context);
  if (elsewhere !== undefined) return elsewhere;
  endWithFirstLane(context);
  return runRepeatedly(config, context, undefined, wishes);
}

async function dryRun(args: Arguments, config: ResolvedConfig, context: CommandContext): Promise<number> {
  const { needsSystem, printSchedule, printTrials } = await import('../test/dry-run.ts');
  const { partsWithoutEffect } = await import('../../runs/prepare/without-effect.ts');
  // Inside, the command runs for the second time.
  const prepared = await prepareAndNote(isInside(context.environment) ? {} : args, config, context);
  if (await needsSystem(prepared)) return (await runElsewhere(config, context)) ?? printTrials(config, context);
  printNotes(partsWithoutEffect(prepared), context);
  return printSchedule(prepared, context);
}

async function prepareAndNote(args: Arguments, config: ResolvedConfig, context: CommandContext): Promise<PreparedRun> {
  const { prepare } = await import('../../runs/prepare/index.ts');
  const { flagsWithoutEffect } = await import('../../runs/prepare/without-effect.ts');
  const prepared = await prepare(config, context.registry);
  printNotes(flagsWithoutEffect(flagsIn(args), prepared), context);
  return prepared;
}

function flagsIn(args: Arguments): readonly string[] {
  return Object.keys(args).filter((flag) => args[flag] !== undefined && args[flag] !== false);
}

function printNotes(notes: readonly string[], { io }: CommandContext): void {
  for (const note of notes) io.stderr(`note: ${note}\n`);
}
