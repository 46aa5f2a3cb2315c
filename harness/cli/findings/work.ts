/** `--recheck`, and the flags that judge a stored run again. */
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { isInside } from '../../../drivers/networks/enter.ts';
import { defaults, exitCodes, quoted, type ResolvedConfig } from '../../config/index.ts';
import { readEffects, readRun, readStoredConfig } from '../../runs/index.ts';
import type { Arguments, CommandContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { lanesWanted } from '../lanes/command.ts';
import { budgetMsIn, listOf } from '../system/options.ts';
import { rediscover } from '../system/rediscover.ts';
import { ofStoredRun, outputOf, refuseFlagsBut } from './flags.ts';
import { askAbout, recordAsKnown } from './review.ts';
import { runsWithFindings, runToRecheck } from './stored-runs.ts';

const choosingFlags = ['name', 'runs-directory', 'config'];

/** Resolves with the exit code, which is that of the new verdict only for `--rejudge`. */
export async function judgeAgain(args: Arguments, context: CommandContext, plan?: string): Promise<number> {
  const { io, registry, workingDirectory } = context;
  const flag = ofStoredRun.find((one) => args[one] === true) ?? '';
  refuseFlagsBut(
    [...ofStoredRun, ...choosingFlags, 'accept-file', 'allow-unknown'],
    args,
    `--${flag} works on a finished run and starts nothing`,
    `run it without --${flag}, and then only: harness ${plan ?? 'test'} --${flag}`,
  );
  // `--review` creates the file.
  const changed = defined({ acceptFile: args['accept-file']?.toString() });
  const { quiet, allowUnknown, runsDirectory } = await configOf(args, context);
  const [last] = await runsWithFindings(flag, args, context, plan);
  const { StoredRun } = await import('../../commands/test/findings/index.ts');
  const run = await StoredRun.open(await readRun(last, registry), changed.acceptFile);
  if (!quiet) io.stderr(`judging ${path.relative(workingDirectory, last)} again\n`);
  if (args['review'] === true) await askAbout(() => run.judge().judged, run.acceptFile, io);
  if (args['record-known'] === true) recordAsKnown(run.judge().judged, io);
  const output = {
    ...(await outputOf(args, context)),
    allowUnknown,
    runsDirectory: path.resolve(workingDirectory, runsDirectory),
  };
  const { exitCode } = await run.publish({ ...changed, ...output }, registry, io);
  if (args['record-known'] === true && exitCode !== exitCodes.valid.code)
    io.stderr(`note: such a run still exits with ${exitCode}, because only findings and questions can be known\n`);
  return args['rejudge'] === true ? exitCode : exitCodes.valid.code;
}

/** The settings of the run that has the findings, narrowed to their trials. */
export async function recheckConfigOf(
  args: Arguments,
  context: CommandContext,
  plan?: string,
): Promise<ResolvedConfig> {
  const { io, workingDirectory } = context;
  refuseFlagsBut(
    ['recheck', 'target-option', 'budget', ...choosingFlags],
    args,
    '--recheck uses the settings of the run that has the finding',
    `harness ${plan ?? 'test'} --recheck ${quoted(listOf(args['recheck']).join(','))}`,
  );
  const { directory, findings } = runToRecheck(args, await runsWithFindings('recheck', args, context, plan));
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  // These have chosen the trials of that run alone.
  const { budgetMs, shard, changed, since, ...stored } = await readStoredConfig(directory, (one, run) =>
    rediscover(one, run, workingDirectory, runsDirectory),
  );
  const { narrowedTo } = await import('../../commands/test/findings/index.ts');
  const output = await outputOf(args, context);
  const options = args['target-option'] && { target: stored.target, 'target-option': args['target-option'] };
  const { targetOptions = {} } = options ? await configOf(options as Arguments, context) : {};
  const ids = findings.map(({ id }) => id);
  if (Number(args['repeat']) > 1) io.stderr('note: --repeat has no effect: a recheck runs once\n');
  // Inside, the command runs for the second time.
  if (!output.quiet && !isInside(context.environment))
    io.stderr(`rechecking ${ids.join(', ')} of ${path.relative(workingDirectory, directory)}\n`);
  return {
    ...narrowedTo(findings, stored, readEffects(directory)?.recording),
    ...defined({ budgetMs: budgetMsIn(args), lanes: lanesWanted(args) }),
    ...output,
    ...{ runsDirectory, thresholds: [], repeat: 1, failFast: false, allowUnknown: false },
    targetOptions: { ...stored.targetOptions, ...targetOptions },
    recheck: { run: directory, ids },
  };
}
