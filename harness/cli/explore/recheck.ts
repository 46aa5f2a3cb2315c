/** `--recheck`: finds the exploration that has the finding, and repeats its trials with the settings of that run. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { findingsOf, findingsWithIds } from '../../../core/evidence/findings/index.ts';
import type { ExploreSettings } from '../../baseline/index.ts';
import { defaults, flagOf, UsageError } from '../../config/index.ts';
import { readEarlier, readJournal } from '../../explore/index.ts';
import { runFiles } from '../../run/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { outputFlags, refuseFlagsBut } from './settings.ts';

export async function recheckSettingsOf(args: Arguments, context: RegistryContext): Promise<ExploreSettings> {
  const own = ['recheck', 'target-option', flagOf('runsDirectory')];
  refuseFlagsBut(own, args, '--recheck uses the settings of the run that has the finding');
  const wanted = [args['recheck']].flat().flatMap((ids) => String(ids).split(','));
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  const runs =
    args['resume'] === undefined
      ? explorationsIn(path.resolve(context.workingDirectory, runsDirectory))
      : [path.resolve(context.workingDirectory, String(args['resume']))];
  const { directory, findings } = await runWith(wanted, runs);
  const { config, options } = await readJournal(directory, 'resumed');
  const output = Object.fromEntries(outputFlags.map((flag) => [flag, args[flag]]));
  const changed = args['target-option'] && { target: config.target, 'target-option': args['target-option'] };
  const { quiet, verbose, json, reporters, targetOptions } = await configOf(
    { ...output, ...(changed as object) },
    context,
  );
  const { budgetMs, shard, since, changed: _, lane, claims, ...shaping } = options;
  return {
    config: {
      ...config,
      ...{ quiet, verbose, json, reporters, failFast: false, allowUnknown: false },
      targetOptions: { ...config.targetOptions, ...(changed ? targetOptions : {}) },
    },
    options: {
      ...shaping,
      only: [...new Set(findings.flatMap(({ trials }) => trials.map(({ name }) => name)))],
      recheck: { run: directory, ids: findings.map(({ id }) => id) },
    },
    done: [],
  };
}

/** The newest first. The name of a run's directory begins with its time. */
function explorationsIn(runsDirectory: string): readonly string[] {
  const foldersIn = (folder: string): readonly string[] =>
    (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []).flatMap((entry) =>
      entry.isDirectory() ? path.join(folder, entry.name) : [],
    );
  return foldersIn(runsDirectory)
    .flatMap(foldersIn)
    .filter((run) => [runFiles.exploration, runFiles.trials].every((file) => existsSync(path.join(run, file))))
    .sort((a, b) => path.basename(b).localeCompare(path.basename(a), 'en'));
}

/**
 * A recheck has made only some trials, and after a wrong fix it has fewer of this finding. So it counts only for a
 * finding that no other run has.
 */
async function runWith(
  wanted: readonly string[],
  runs: readonly string[],
): Promise<{ readonly directory: string; readonly findings: ReturnType<typeof findingsOf> }> {
  const isAll = wanted.includes('all');
  let known: readonly string[] | undefined;
  for (const mayBeRecheck of [false, true])
    for (const run of runs) {
      const exploration = await readEarlier(run);
      if (exploration.rechecked !== undefined && !mayBeRecheck) continue;
      const all = findingsOf(exploration).filter(({ trials }) => trials.length > 0);
      const findings = isAll
        ? all.filter(({ verdict, crash }) => verdict !== 'valid' || crash)
        : findingsWithIds(exploration, wanted).filter(({ trials }) => trials.length > 0);
      if (isAll && findings.length === 0) throw notFound(`${run} has no finding to recheck`);
      if (isAll || findings.length === new Set(wanted).size) return { directory: realpathSync(run), findings };
      known ??= all.map(({ id }) => id);
    }
  if (known === undefined) throw notFound('there is no exploration to recheck');
  throw new UsageError({
    code: 'unknown-name',
    happened: `no exploration has the finding ${wanted.join(' and ')}`,
    expected: `all${known.length === 0 ? '' : `, or an id of the last one: ${known.join(', ')}`}`,
  });
}

const notFound = (happened: string): UsageError =>
  new UsageError({ code: 'run-not-found', happened, advice: 'explore first, without --recheck' });
