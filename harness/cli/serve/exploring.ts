/** An exploration under way. It has no history of its own: its lanes and its copies of the system do the writing. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import type { Trial } from '../../../core/evidence/exploration.ts';
import { readJsonLines } from '../../../core/history/index.ts';
import { plural } from '../../../reports/index.ts';
import { runFiles } from '../../run/stored/files.ts';

export const isExploration = (directory: string): boolean => existsSync(path.join(directory, runFiles.trials));

/** The directory of a run, and those of its lanes and copies. */
export async function partsOf(directory: string): Promise<readonly string[]> {
  const names = await readdir(directory).catch(() => []);
  const named = (prefix: string): readonly string[] =>
    names.filter((name) => name.startsWith(prefix)).map((name) => path.join(directory, name));
  const lanes = await Promise.all(named('lane-').map((lane) => partsOf(path.join(lane, 'latest'))));
  return [directory, ...named('copy-'), ...lanes.flat()];
}

export async function progressOf(directory: string): Promise<string> {
  const journals = await Promise.all(
    (await partsOf(directory))
      .filter(isExploration)
      .map((part) => readJsonLines(path.join(part, runFiles.trials), (value) => value as Trial)),
  );
  // The first line has the settings, and a trial can have several.
  const trials = journals.flatMap(({ values }) => values.slice(1)).filter(({ status }) => status === 'made');
  const made = new Set(trials.map(({ name }) => name)).size;
  const endings = new Set(trials.flatMap((trial) => trial.endings)).size;
  return `Exploring: ${plural(made, 'trial')} made, ${plural(endings, 'unexpected ending')} so far`;
}
