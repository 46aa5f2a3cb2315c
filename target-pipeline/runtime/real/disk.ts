/** The system's disk, through node:fs. Data survives a crash as `Disk` and `AppendFile` promise. */
import { writeSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import type { AppendFile, Disk } from '../port.ts';

export const realDisk: Disk = {
  openAppend: async (filePath) => {
    const handle = await open(filePath, 'a');
    return appendTo(handle, filePath, (await handle.stat()).size);
  },
  readFile: async (filePath) => {
    try {
      return await readFile(filePath);
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  },
  list: async (directory) => {
    try {
      return (await readdir(directory)).sort();
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  },
  rename,
  remove: (filePath) => rm(filePath, { force: true }),
  mkdirp: async (directory) => {
    const firstCreated = await mkdir(directory, { recursive: true });
    if (firstCreated === undefined) return;
    // A new directory survives a crash only after its parent directory has been synced.
    const oldest = path.dirname(path.resolve(firstCreated));
    let parent = path.resolve(directory);
    do {
      parent = path.dirname(parent);
      await syncDirectory(parent);
    } while (parent !== oldest);
  },
  syncDirectory,
};

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function appendTo(handle: FileHandle, filePath: string, initialSize: number): AppendFile {
  let size = initialSize;
  // After a failed fsync, the kernel may drop the unwritten data and still report success for the next fsync (Rebello
  // et al., "Can Applications Recover from fsync Failures?", ATC 2020). So this file accepts no more operations. Its
  // owner must open it again and read what it contains.
  let failedSync: unknown;
  const throwAfterFailedSync = (): void => {
    if (failedSync !== undefined)
      throw new Error(`${filePath}: an earlier sync failed, so this file accepts no more writes`, {
        cause: failedSync,
      });
  };

  return {
    append: async (bytes) => {
      throwAfterFailedSync();
      let written = 0;
      while (written < bytes.byteLength) {
        // This only copies to the page cache, which takes less time than handing the work to another thread. `sync`
        // waits for the disk.
        const bytesWritten = writeSync(handle.fd, bytes, written, bytes.byteLength - written);
        written += bytesWritten;
        size += bytesWritten;
      }
    },
    sync: async () => {
      throwAfterFailedSync();
      try {
        await handle.datasync();
      } catch (error) {
        failedSync = error;
        throw error;
      }
    },
    truncate: async (sizeBytes) => {
      throwAfterFailedSync();
      await handle.truncate(sizeBytes);
      size = sizeBytes;
    },
    size: () => size,
    close: () => handle.close(),
  };
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
