/**
 * Fills a disk with a file that has no name. The node can't see or delete it, and the room comes back once the harness
 * closes it, or ends.
 */
import { closeSync, fstatSync, openSync, readFileSync, statfsSync, statSync, unlinkSync, writeSync } from 'node:fs';
import path from 'node:path';
import type { FullDisk } from '../../core/contracts/driver.ts';
import { runTool } from '../networks/tools.ts';

const blockBytes = 4096;
/** What the system says to every program whose disk is full. */
const complaint = /no space left on device/gi;

/** `root`: a directory on the disk, which the node doesn't see. `log`: the node's output. */
export async function fillDisk(root: string, log: string): Promise<FullDisk> {
  const logBefore = statSync(log).size;
  const filling = openNameless(path.join(root, 'filling'));
  let isOpen = true;
  const giveBack = (): void => {
    if (isOpen) closeSync(filling);
    isOpen = false;
  };
  try {
    await reserve(filling, freeBytes(root));
    // The system needed some of the room for its own lists, and the node may have freed some meanwhile.
    while (writes(filling, fstatSync(filling).size));
  } catch (error) {
    giveBack();
    throw error;
  }
  return {
    hasRoom() {
      const descriptor = openNameless(path.join(root, 'trial'));
      try {
        return writes(descriptor, 0);
      } finally {
        closeSync(descriptor);
      }
    },
    complaints: () => [...readFileSync(log).subarray(logBefore).toString().matchAll(complaint)].length,
    giveBack,
  };
}

function openNameless(file: string): number {
  const descriptor = openSync(file, 'w+');
  unlinkSync(file);
  return descriptor;
}

function freeBytes(root: string): number {
  const { bavail, bsize } = statfsSync(root);
  return bavail * bsize;
}

/** Reserves up to this much room. That is quick, and takes none on the machine's own disk. */
async function reserve(descriptor: number, length: number): Promise<void> {
  if (length === 0) return;
  const file = `/proc/${process.pid}/fd/${descriptor}`;
  await runTool(['fallocate', '--length', String(length), file], '', 'install util-linux').catch((error: unknown) => {
    // It has reserved all that there was.
    if (String(error).match(complaint) === null) throw error;
  });
}

/** Returns false if the disk has no room for another block. */
function writes(descriptor: number, position: number): boolean {
  try {
    return writeSync(descriptor, Buffer.alloc(blockBytes, 1), 0, blockBytes, position) === blockBytes;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOSPC') return false;
    throw error;
  }
}
