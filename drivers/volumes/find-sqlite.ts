/** Tells databases of SQLite by their header, whatever their names are. It runs in the harness or in a container. */
import { closeSync, openSync, readSync } from 'node:fs';
import path from 'node:path';
import { entriesOf, isOfTools, statsOf, unlessGone } from './entries.ts';

const header = Buffer.from('SQLite format 3\0');
const entriesMax = 100_000;

export const hasHeader = (bytes: Buffer): boolean => header.equals(bytes.subarray(0, header.length));
export const hasWholePages = (size: number): boolean => size > 0 && size % 512 === 0;

/** Of a database or of one of the files beside it. */
export const mainFileOf = (file: string): string => file.replace(/-(?:wal|shm|journal)$/, '');

export function isSqlite(file: string): boolean {
  const stats = statsOf(file);
  if (stats?.isFile() !== true || !hasWholePages(stats.size)) return false;
  const descriptor = unlessGone(() => openSync(file, 'r'));
  if (descriptor === undefined) return false;
  try {
    const bytes = Buffer.alloc(header.length);
    readSync(descriptor, bytes);
    return hasHeader(bytes);
  } finally {
    closeSync(descriptor);
  }
}

/** Breadth first. The results and the folders that are `leftOut` are paths from the root. */
export function findSqlite(root: string, leftOut: readonly string[]): readonly string[] {
  // A single file may be mounted.
  if (isSqlite(root)) return [''];
  const found: string[] = [];
  const waiting = [''];
  let entries = 0;
  // The loop also visits what it adds.
  for (const folder of waiting)
    for (const entry of entriesOf(`${root}/${folder}`)) {
      if (++entries > entriesMax) return found;
      const place = path.posix.join(folder, entry.name);
      if (entry.isFile() && isSqlite(`${root}/${place}`)) found.push(place);
      if (entry.isDirectory() && !isOfTools(entry.name) && !leftOut.includes(place)) waiting.push(place);
    }
  return found;
}
