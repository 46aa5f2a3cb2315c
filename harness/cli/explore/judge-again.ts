/** The flags that work on a stored exploration, and start no system. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { defaults, exitCodes, UsageError } from '../../config/index.ts';
import { readRulings } from '../../rulings/index.ts';
import { readRun, runFiles } from '../../runs/index.ts';
import { canRejudge, explorationOf, type Log, readJournal, rejudge } from '../../trials/index.ts';
import type { Arguments, CommandContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { ofStoredRun } from '../findings/flags.ts';
import { askAbout, recordAsKnown } from '../findings/review.ts';
import { publishAgain } from './publish.ts';

/** The new verdict is a new run. Resolves with the exit code, which is that verdict's only for `--rejudge`. */
export async function judgeAgain(args: Arguments, context: CommandContext): Promise<number> {
  const { io, registry, workingDirectory } = context;
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  const folder = path.resolve(workingDirectory, runsDirectory, String(args['name'] ?? 'explore'));
  const runs = (existsSync(folder) ? readdirSync(folder) : []).sort().map((name) => path.join(folder, name));
  const last = args['resume']?.toString() ?? runs.findLast((run) => existsSync(path.join(run, runFiles.run)));
  const report = last === undefined ? undefined : (await readRun(last, registry)).report;
  const stored = report?.evidence.exploration;
  if (last === undefined || report === undefined || stored === undefined)
    throw new UsageError({
      code: 'run-not-found',
      happened: `there is no exploration in ${last ?? folder}`,
      advice: `explore first, without --${ofStoredRun.find((flag) => args[flag] === true)}`,
    });
  const acceptFile = String(args['accept-file'] ?? stored.acceptFile);
  // `runs/latest` is about to lead elsewhere.
  const directory = realpathSync(last);
  const earlier = await readJournal(directory);
  if (!canRejudge(stored)) {
    const happened = `${last} has not stored all that the judge needs`;
    throw new UsageError({ code: 'run-not-found', happened, advice: 'explore again' });
  }
  const judged = (): Log => rejudge(earlier.log, readRulings(acceptFile), acceptFile);
  if (args['review'] === true) await askAbout(() => explorationOf(judged()), acceptFile, io);
  const log = judged();
  if (args['record-known'] === true) recordAsKnown(explorationOf(log), io);
  const { quiet, verbose, json, reporters, allowUnknown } = await configOf(args, context);
  const config = {
    ...earlier.config,
    ...{ quiet, verbose, json, reporters, allowUnknown },
    runsDirectory: path.resolve(workingDirectory, runsDirectory),
  };
  const options = { ...earlier.options, acceptFile };
  const exitCode = await publishAgain({ config, options, log }, { ...report.run, settingsFrom: directory }, context);
  return args['rejudge'] === true ? exitCode : exitCodes.valid.code;
}
