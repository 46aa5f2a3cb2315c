/** An exploration under way. It has no history of its own: its lanes and its copies of the system do the writing. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { plural } from '../../../reports/index.ts';
import { runFiles } from '../../runs/index.ts';
import { explorationOf, readJournal } from '../../trials/index.ts';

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
  const logs = await Promise.all((await partsOf(directory)).map(readJournal));
  // The first lane takes over the logs of the others at its end.
  const all = logs.filter(({ length }) => length > 0).map(explorationOf);
  const made = new Set(
    all.flatMap(({ trials }) => trials.flatMap(({ name, status }) => (status === 'made' ? name : []))),
  ).size;
  const endings = new Set(all.flatMap((one) => one.endings.map(({ id }) => id))).size;
  return `Exploring: ${plural(made, 'trial')} run, ${plural(endings, 'unexpected ending')} so far`;
}
