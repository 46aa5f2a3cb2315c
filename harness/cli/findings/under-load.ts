/** `harness test` with `--recheck`, or a flag that judges a stored run again. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { EffectsEvidence } from '../../../core/evidence/effects.ts';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { defaults, exitCodes, quoted, UsageError } from '../../config/index.ts';
import { readEffects, readRun, readRunSetup, runFiles } from '../../runs/index.ts';
import type { Arguments, CommandContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { budgetMsIn, journeyOptionsIn, listOf } from '../system/options.ts';
import { rediscover } from '../system/rediscover.ts';
import { ofStoredRun, refuseFlagsBut } from './flags.ts';
import { askAbout, recordAsKnown } from './review.ts';
import { configOfRecheck, runToRecheck, storedRuns } from './stored-runs.ts';

const choosingFlags = ['name', 'runs-directory', 'config'];

export function workOnFindings(args: Arguments, context: CommandContext): Promise<number> {
  if (args['recheck'] !== undefined) return recheck(args, context);
  return judgeAgain(ofStoredRun.find((one) => args[one] === true) ?? '', args, context);
}

/** Resolves with the exit code, which is that of the new verdict only for `--rejudge`. */
async function judgeAgain(flag: string, args: Arguments, context: CommandContext): Promise<number> {
  const { io, registry, workingDirectory } = context;
  refuseFlagsBut(
    [...ofStoredRun, ...choosingFlags, 'accept-file', 'allow-unknown'],
    args,
    `--${flag} works on a finished run and starts nothing`,
    `run the test without --${flag}, and then only: harness test --${flag}`,
  );
  const changed = journeyOptionsIn(args, 'test');
  const { quiet, verbose, json, reporters, allowUnknown, runsDirectory } = await configOf(args, context);
  const [last] = await loadsFor(flag, args, context);
  const { StoredLoad } = await import('../../commands/test/findings/index.ts');
  const load = await StoredLoad.open(await readRun(last, registry), args['accept-file']?.toString());
  if (!quiet) io.stderr(`judging ${path.relative(workingDirectory, last)} again\n`);
  if (args['review'] === true) await askAbout(() => load.judge().judged, load.acceptFile, io);
  if (args['record-known'] === true) recordAsKnown(load.judge().judged, io);
  const output = {
    quiet,
    verbose,
    json,
    reporters,
    allowUnknown,
    runsDirectory: path.resolve(workingDirectory, runsDirectory),
  };
  const { exitCode } = await load.publish({ ...changed, ...output }, registry, io);
  if (args['record-known'] === true && exitCode !== exitCodes.valid.code)
    io.stderr(`note: such a run still exits with ${exitCode}, because only findings and questions can be known\n`);
  return args['rejudge'] === true ? exitCode : exitCodes.valid.code;
}

async function recheck(args: Arguments, context: CommandContext): Promise<number> {
  const { io, registry, workingDirectory } = context;
  refuseFlagsBut(
    ['recheck', 'target-option', 'budget', ...choosingFlags],
    args,
    '--recheck uses the settings of the run that has the finding',
    `harness test --recheck ${quoted(listOf(args['recheck']).join(','))}`,
  );
  const runs = await loadsFor('recheck', args, context);
  const { directory, findings } = await runToRecheck(args, runs, async (run) => effectsOf(run)?.judged, 'test');
  const { judged: earlier, recording } = effectsOf(directory) as Required<EffectsEvidence>;
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  const setup = await readRunSetup(directory, registry, (stored, run) =>
    rediscover(stored, run, workingDirectory, runsDirectory),
  );
  const { narrowedTo } = await import('../../commands/test/findings/index.ts');
  // A budget was for that run alone.
  const { budgetMs: _, ...unlimited } = setup.config;
  const budgetMs = budgetMsIn(args);
  const config = await configOfRecheck(
    {
      ...narrowedTo(findings, unlimited, recording),
      ...defined({ budgetMs }),
      runsDirectory,
      thresholds: [],
      repeat: 1,
    },
    args,
    context,
  );
  const elsewhere = (await runInOwnNetworks([config], context)) ?? (await runWithOwnLoopback(config, context));
  if (elsewhere !== undefined) return elsewhere;
  if (Number(args['repeat']) > 1) io.stderr('note: --repeat has no effect: a recheck runs once\n');
  if (Number(args['lanes']) > 1) io.stderr('note: --lanes has no effect: a recheck has one lane\n');
  const ids = findings.map(({ id }) => id);
  if (!config.quiet) io.stderr(`rechecking ${ids.join(', ')} of ${path.relative(workingDirectory, directory)}\n`);
  const { runTest } = await import('../../commands/test/run-test.ts');
  return exitCodeAfter(
    (await runTest(config, registry, io, undefined, { recheck: { earlier, ids } })).exitCode,
    io.signal,
  );
}

/** From the newest one that can be judged. A shrink or a recheck has made only some faults, so it must be named. */
async function loadsFor(
  flag: string,
  args: Arguments,
  context: CommandContext,
): Promise<readonly [string, ...string[]]> {
  const isNamed = args['resume'] !== undefined;
  const runs = (await storedRuns(args, context, [runFiles.run, runFiles.effects])).filter(
    (run) => isNamed || args['name'] !== undefined || !path.dirname(run).endsWith('-shrink'),
  );
  for (const [at, run] of runs.entries()) {
    const { recording, judged } = effectsOf(run) ?? {};
    const isWhole = isNamed || flag === 'recheck' || judged?.rechecked === undefined;
    // A recheck needs only the names of the faults.
    const hasEnough = recording !== undefined && (flag === 'recheck' || existsSync(path.join(run, runFiles.attempts)));
    if (hasEnough && isWhole) return [run, ...runs.slice(at + 1)];
  }
  const [newest] = runs;
  const has = (file: string): boolean => newest !== undefined && existsSync(path.join(newest, file));
  throw new UsageError({
    code: 'run-not-found',
    happened: has(runFiles.effects)
      ? `${newest} has not stored all that the judge needs`
      : `${newest ?? 'there'} is no finished load of a command, or of journeys without checks`,
    advice: has(runFiles.exploration) ? `harness explore --${flag}` : `run the test first, without --${flag}`,
  });
}

function effectsOf(run: string): EffectsEvidence | undefined {
  const file = path.join(run, runFiles.effects);
  try {
    return readEffects(run);
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(
      { code: 'run-unreadable', happened: `${file} cannot be read: ${messageOf(cause)}` },
      { cause },
    );
  }
}
