/** Finds the stored run that a flag speaks of. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { findingsOf, findingsWithIds } from '../../../reports/findings/index.ts';
import { defaults, UsageError } from '../../config/index.ts';
import { readEffects, readExploration, runFiles } from '../../runs/index.ts';
import { canRejudge, journalIn } from '../../trials/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { settingsIn } from '../config-of.ts';

/**
 * That of `--resume`, or else all from the newest one that can be judged. A shrink or a recheck has made only some
 * faults, so it must be named. Runs with the command's own kind of plan come first: explorations, if it has `plan`.
 */
export async function runsWithFindings(
  flag: string,
  args: Arguments,
  context: RegistryContext,
  plan: string | undefined,
): Promise<readonly [string, ...string[]]> {
  const { name, resume } = args;
  const { runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  const has = (run: string, file: string): boolean => existsSync(path.join(run, file));
  const isOwn = (run: string): boolean => has(run, runFiles.exploration) === (plan !== undefined);
  const isChosen = (folder: string): boolean => (name === undefined ? !folder.endsWith('-shrink') : folder === name);
  // An exploration that is under way has its findings so far.
  const isOver = (run: string): boolean =>
    has(run, runFiles.run) || (flag === 'recheck' && has(run, runFiles.exploration));
  const runs =
    resume === undefined
      ? runsIn(path.resolve(context.workingDirectory, runsDirectory))
          .filter((run) => isOver(run) && (has(run, runFiles.effects) || has(run, runFiles.exploration)))
          .filter((run) => isChosen(path.basename(path.dirname(run))))
          .toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
      : [path.resolve(context.workingDirectory, String(resume))];
  for (const [at, run] of runs.entries()) {
    const judged = judgedOf(run);
    const isWhole = resume !== undefined || flag === 'recheck' || judged?.rechecked === undefined;
    // A recheck needs only the names of the faults.
    const hasEnough = judged && (flag === 'recheck' || (canRejudge(judged) && journalIn(run) !== undefined));
    if (hasEnough && isWhole) return [run, ...runs.slice(at + 1)];
  }
  const [newest] = runs;
  throw new UsageError({
    code: 'run-not-found',
    happened:
      newest !== undefined && (has(newest, runFiles.effects) || has(newest, runFiles.exploration))
        ? `${newest} has not stored all that the judge needs`
        : `${newest ?? 'there'} is no finished run that has compared the effects of customers`,
    advice: `run the test first, without --${flag}`,
  });
}

/** `undefined`: it lacks its findings, or the names of its faults. */
function judgedOf(run: string): Exploration | undefined {
  try {
    const { recording, judged } = readEffects(run) ?? {};
    return (recording && judged) ?? readExploration(run);
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const happened = `the findings of ${run} cannot be read: ${messageOf(cause)}`;
    throw new UsageError({ code: 'run-unreadable', happened }, { cause });
  }
}

/** The newest first. The name of a run's directory begins with its time. */
function runsIn(runsDirectory: string): readonly string[] {
  const foldersIn = (folder: string): readonly string[] =>
    (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []).flatMap((entry) =>
      entry.isDirectory() ? path.join(folder, entry.name) : [],
    );
  return foldersIn(runsDirectory)
    .flatMap(foldersIn)
    .sort((a, b) => path.basename(b).localeCompare(path.basename(a), 'en'));
}

/**
 * A recheck has made only some trials, and after a wrong fix it has fewer of this finding. So it counts only for a
 * finding that no other run has.
 */
export function runToRecheck(
  args: Arguments,
  runs: readonly string[],
): { readonly directory: string; readonly findings: ReturnType<typeof findingsOf> } {
  const wanted = [args['recheck']].flat().flatMap((ids) => String(ids).split(','));
  const isAll = wanted.includes('all');
  let known: readonly string[] | undefined;
  for (const mayBeRecheck of [false, true])
    for (const run of runs) {
      const exploration = judgedOf(run);
      if (exploration === undefined) continue;
      if (exploration.rechecked !== undefined && !mayBeRecheck) continue;
      const all = findingsOf(exploration).filter(({ trials }) => trials.length > 0);
      const findings = isAll
        ? all.filter(({ verdict, crash }) => verdict !== 'valid' || crash)
        : findingsWithIds(exploration, wanted).filter(({ trials }) => trials.length > 0);
      if (isAll && findings.length === 0)
        throw new UsageError({ code: 'run-not-found', happened: `${run} has no finding to recheck` });
      if (isAll || findings.length === new Set(wanted).size) return { directory: realpathSync(run), findings };
      known ??= all.map(({ id }) => id);
    }
  throw new UsageError({
    code: 'unknown-name',
    happened: `no run has the finding ${wanted.join(' and ')}`,
    expected: `all${known?.length ? `, or an id of the last one: ${known.join(', ')}` : ''}`,
  });
}
