/** What drivers leave or look for in the directory of a run. */
import { type Dirent, readdirSync } from 'node:fs';
import path from 'node:path';

export const journalFileName = 'journal.jsonl';

/** The folder with the `/tmp` and the `/etc/hosts` of each node. It lasts only as long as they do. */
export const machinesFolder = 'machines';

/** The folders of a run to which its nodes write what they like. They are not searched, as they may be huge. */
const nodeFolders: readonly string[] = ['data', 'disks', machinesFolder];

/** A directory with one of these is a run. Elsewhere a folder `data` may hold the runs of `--name data`. */
const runMarks: readonly string[] = [journalFileName, 'begun.json', 'trials.jsonl'];

/**
 * The files of the runs in or below a directory, without those of their nodes. A run may hold more runs at any depth:
 * its control, its lanes, and further copies of its system. Links are not followed.
 */
export function* filesOfRuns(directory: string, isKnownRun = false): Generator<string> {
  const entries = entriesIn(directory);
  const isRun = isKnownRun || entries.some(({ name }) => runMarks.includes(name));
  for (const entry of entries) {
    const file = path.join(directory, entry.name);
    if (entry.isFile()) yield file;
    else if (entry.isDirectory() && !(isRun && nodeFolders.includes(entry.name))) yield* filesOfRuns(file);
  }
}

function entriesIn(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch (error) {
    // A run that is still going may have removed it meanwhile.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
