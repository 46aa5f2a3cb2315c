/**
 * Keeps the runs, whose data have secrets in clear, and the installed packages out of the user's repository.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { defaults } from '../../config/index.ts';

/** Only ever appends to `.gitignore`. Returns what to tell the user. */
export function ignoreRuns(directory: string): readonly string[] {
  const has = (...names: readonly string[]): boolean => existsSync(path.join(directory, ...names));
  const { runsDirectory: runs } = defaults;
  const isUsers = has(runs) && !has(runs, 'latest') && !has(runs, '.gitignore');
  const notes = isUsers ? [`${runs}/ exists already. To keep runs out of it, give them a --runs-directory.`] : [];
  // Git also knows the files of the folders above. It fails outside a repository.
  const missing = [...(isUsers ? [] : [runs]), ...(has('node_modules') ? ['node_modules'] : [])].filter(
    (folder) => spawnSync('git', ['check-ignore', '-q', `${folder}/`], { cwd: directory }).status !== 0,
  );
  const file = path.join(directory, '.gitignore');
  const linesFor = (folders: readonly string[]): readonly string[] => folders.map((folder) => `/${folder}/`);
  try {
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const listed = text.split('\n').map((line) => line.trim().replace(/^\/|\/$/g, ''));
    const lines = linesFor(missing.filter((folder) => !listed.includes(folder)));
    if (lines.length === 0) return notes;
    appendFileSync(file, `${text === '' || text.endsWith('\n') ? '' : '\n'}${lines.join('\n')}\n`);
    return [...notes, `Added ${lines.join(' and ')} to .gitignore.`];
  } catch {
    return missing.length === 0 ? notes : [...notes, `Add ${linesFor(missing).join(' and ')} to your .gitignore.`];
  }
}
