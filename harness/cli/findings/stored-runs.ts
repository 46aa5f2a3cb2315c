/** Finds the stored run that a flag speaks of, and the settings that recheck its findings. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { findingsOf, findingsWithIds } from '../../../reports/findings/index.ts';
import { defaults, type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { outputFlags } from './flags.ts';

/** That of `--resume`, or else all that have these files. */
export async function storedRuns(
  args: Arguments,
  context: RegistryContext,
  files: readonly string[],
): Promise<readonly string[]> {
  if (args['resume'] !== undefined) return [path.resolve(context.workingDirectory, String(args['resume']))];
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  return runsIn(path.resolve(context.workingDirectory, runsDirectory), files).filter(
    (run) => args['name'] === undefined || path.basename(path.dirname(run)) === args['name'],
  );
}

/** The newest first. The name of a run's directory begins with its time. */
function runsIn(runsDirectory: string, files: readonly string[]): readonly string[] {
  const foldersIn = (folder: string): readonly string[] =>
    (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []).flatMap((entry) =>
      entry.isDirectory() ? path.join(folder, entry.name) : [],
    );
  return foldersIn(runsDirectory)
    .flatMap(foldersIn)
    .filter((run) => files.every((file) => existsSync(path.join(run, file))))
    .sort((a, b) => path.basename(b).localeCompare(path.basename(a), 'en'));
}

/**
 * A recheck has made only some trials, and after a wrong fix it has fewer of this finding. So it counts only for a
 * finding that no other run has.
 */
export async function runToRecheck(
  args: Arguments,
  runs: readonly string[],
  read: (run: string) => Promise<Exploration | undefined>,
  command: 'explore' | 'test',
): Promise<{ readonly directory: string; readonly findings: ReturnType<typeof findingsOf> }> {
  const noun = command === 'explore' ? 'exploration' : 'run under load';
  const notFound = (happened: string): UsageError =>
    new UsageError({ code: 'run-not-found', happened, advice: `${command} first, without --recheck` });
  const wanted = [args['recheck']].flat().flatMap((ids) => String(ids).split(','));
  const isAll = wanted.includes('all');
  let known: readonly string[] | undefined;
  for (const mayBeRecheck of [false, true])
    for (const run of runs) {
      const exploration = await read(run);
      if (exploration === undefined) continue;
      if (exploration.rechecked !== undefined && !mayBeRecheck) continue;
      const all = findingsOf(exploration).filter(({ trials }) => trials.length > 0);
      const findings = isAll
        ? all.filter(({ verdict, crash }) => verdict !== 'valid' || crash)
        : findingsWithIds(exploration, wanted).filter(({ trials }) => trials.length > 0);
      if (isAll && findings.length === 0) throw notFound(`${run} has no finding to recheck`);
      if (isAll || findings.length === new Set(wanted).size) return { directory: realpathSync(run), findings };
      known ??= all.map(({ id }) => id);
    }
  if (known === undefined) throw notFound(`there is no ${noun} to recheck`);
  throw new UsageError({
    code: 'unknown-name',
    happened: `no ${noun} has the finding ${wanted.join(' and ')}`,
    expected: `all${known.length === 0 ? '' : `, or an id of the last one: ${known.join(', ')}`}`,
  });
}

export async function configOfRecheck(
  config: ResolvedConfig,
  args: Arguments,
  context: RegistryContext,
): Promise<ResolvedConfig> {
  const output = Object.fromEntries(outputFlags.map((flag) => [flag, args[flag]]));
  const changed = args['target-option'] && { target: config.target, 'target-option': args['target-option'] };
  const { quiet, verbose, json, reporters, targetOptions } = await configOf(
    { ...output, ...(changed as object) },
    context,
  );
  return {
    ...config,
    ...{ quiet, verbose, json, reporters, failFast: false, allowUnknown: false },
    targetOptions: { ...config.targetOptions, ...(changed ? targetOptions : {}) },
  };
}
