/**
 * Notices a full disk before the harness's own writes fail. Nodes may have failed for lack of space by then, which must
 * not count against them: ext4 keeps its last blocks for root, under whom nodes run as another user.
 */
import { statfsSync } from 'node:fs';

const freeBytesLeast = 2 ** 20;

/** An error like that of a write. `undefined`: there is space, or the file system doesn't tell. */
function fullDiskAt(directory: string): Error | undefined {
  try {
    const { blocks, bavail, bsize } = statfsSync(directory);
    if (blocks === 0 || bavail * bsize >= freeBytesLeast) return undefined;
  } catch {
    return undefined;
  }
  return Object.assign(new Error(`less than 1 MiB is free in ${directory}`), { code: 'ENOSPC' });
}

/** Returns the function that ends the watch, after a last look. */
export function watchFreeSpace(directory: string, onFull: (error: Error) => void): () => void {
  const look = (): void => {
    const error = fullDiskAt(directory);
    if (error !== undefined) onFull(error);
  };
  const timer = setInterval(look, 1000).unref();
  return () => {
    clearInterval(timer);
    look();
  };
}
