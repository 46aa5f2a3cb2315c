/** The directory of a run: `runs/<name>/<timestamp>/`. The link `runs/latest` leads to the newest run. */
import {
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { runFiles } from './files.ts';

const ignoreAll = '*\n';
/** What the harness puts beside the folders of runs. */
const ignoreOwn = ['# Written by Seamproof.', '/.gitignore', '/.targets/', '/latest', '/trend.jsonl', ''].join('\n');

/**
 * Runs have secrets in `data/`, so git must not see them. A folder that has files already may be the user's own, or
 * the project itself, and these files stay visible. Returns whether git ignores all of the folder.
 */
export function createRunsDirectory(runsDirectory: string): boolean {
  const file = path.join(runsDirectory, '.gitignore');
  mkdirSync(runsDirectory, { recursive: true });
  // One listing, since another run may begin at the same time.
  const names = readdirSync(runsDirectory);
  if (!names.includes('.gitignore')) writeFileSync(file, names.length === 0 ? ignoreAll : ignoreOwn);
  return readFileSync(file, 'utf8') === ignoreAll;
}

export function createRunDirectory(runsDirectory: string, name: string, startedAtIso: string): string {
  const stamp = startedAtIso.replaceAll(/[:.]/g, '-');
  const parent = path.resolve(runsDirectory, name);
  let isIgnored: boolean;
  try {
    isIgnored = createRunsDirectory(runsDirectory);
    mkdirSync(parent, { recursive: true });
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new InfrastructureError(
      'machine',
      `no run can be stored in ${path.resolve(runsDirectory)}: ${reason}`,
      '--runs-directory with a folder that can be written',
      { cause },
    );
  }
  for (let suffix = 0; ; suffix += 1) {
    const directory = path.join(parent, suffix === 0 ? stamp : `${stamp}-${suffix}`);
    try {
      mkdirSync(directory);
    } catch (error) {
      // Another run of the same name began in the same millisecond.
      if (error instanceof Error && 'code' in error && error.code === 'EEXIST') continue;
      throw error;
    }
    if (!isIgnored) writeFileSync(path.join(directory, '.gitignore'), ignoreAll);
    linkLatest(path.resolve(runsDirectory), directory);
    return directory;
  }
}

/** For a run that is judged again: the files that `saveRun` doesn't write. The nodes' data stay behind. */
export function copyEvidence(from: string, to: string): void {
  const { history, traffic, connections, signals, standIns, restarts, clientLog, schedule, control, faults } = runFiles;
  const ofControl = [faults, traffic].map((name) => path.join(control, name));
  const names = [history, traffic, connections, signals, standIns, restarts, clientLog, schedule, 'logs', ...ofControl];
  for (const name of names.flatMap((one) => [one, `${one}.gz`]))
    if (existsSync(path.join(from, name)))
      cpSync(path.join(from, name), path.join(to, name), { recursive: true, mode: constants.COPYFILE_FICLONE });
}

function linkLatest(runsDirectory: string, directory: string): void {
  const link = path.join(runsDirectory, 'latest');
  // Replaces the link in one step, by renaming a new one. So `latest` always exists, even when two runs begin at the
  // same time.
  const fresh = `${link}-${process.pid}-${path.basename(directory)}`;
  try {
    symlinkSync(path.relative(runsDirectory, directory), fresh);
    renameSync(fresh, link);
  } catch {
    // The link is only a convenience. Some file systems have no links; the run works without it.
    rmSync(fresh, { force: true });
  }
}
