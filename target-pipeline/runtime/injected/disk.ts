/**
 * A disk with faults: it can be full, be slow, or hold back syncs. While syncs are held back, appended bytes stay in
 * memory. If the process is killed then, only synced bytes are on the disk, as after a power failure. File names are
 * not affected: files are created, renamed and removed on the disk at once.
 */
import type { AppendFile, Disk } from '../port.ts';

export interface DiskFault {
  /** Appends write half of their bytes and then fail with ENOSPC. */
  readonly full: boolean;
  /** Delay added to every sync. */
  readonly syncDelayMs: number;
  /** Syncs of new bytes do not complete, and these bytes stay in memory. */
  readonly holdSyncs: boolean;
}

export const healthyDisk: DiskFault = { full: false, syncDelayMs: 0, holdSyncs: false };

export interface DiskEffects {
  /** Number of appends that failed because the disk was full. */
  readonly refusedAppends: number;
  readonly delayedSyncs: number;
  /** Number of bytes that would be lost if the process were killed now. */
  readonly unsyncedBytes: number;
}

export interface FaultyDisk extends Disk {
  /** Replaces the previous fault. Held syncs continue as soon as `holdSyncs` is false. */
  setFault(fault: DiskFault): void;
  /** Effects of the faults since the node started. */
  effects(): DiskEffects;
}

class DiskFullError extends Error {
  readonly code = 'ENOSPC';

  constructor(path: string) {
    super(`ENOSPC: no space left on device, write '${path}'`);
    this.name = 'DiskFullError';
  }
}

/** The state that all files of one disk share. */
interface DiskState {
  fault: DiskFault;
  refusedAppends: number;
  delayedSyncs: number;
  /** Resolves once syncs are no longer held back. */
  syncsReleased(): Promise<void>;
  readonly delay: (ms: number) => Promise<void>;
}

export function createFaultyDisk(actualDisk: Disk, delay: (ms: number) => Promise<void>): FaultyDisk {
  const files = new Set<FaultyFile>();
  let releaseSyncs: () => void = () => undefined;
  let syncsReleased: Promise<void> = Promise.resolve();
  const state: DiskState = {
    fault: healthyDisk,
    refusedAppends: 0,
    delayedSyncs: 0,
    syncsReleased: () => syncsReleased,
    delay,
  };
  return {
    ...actualDisk,
    openAppend: async (path) => {
      const file: FaultyFile = new FaultyFile(await actualDisk.openAppend(path), path, state, () => files.delete(file));
      files.add(file);
      return file;
    },
    readFile: async (path) => {
      for (const file of files) if (file.path === path) await file.flush();
      return actualDisk.readFile(path);
    },
    setFault: (fault) => {
      if (fault.holdSyncs && !state.fault.holdSyncs) {
        syncsReleased = new Promise((resolve) => {
          releaseSyncs = resolve;
        });
      }
      state.fault = fault;
      if (!fault.holdSyncs) releaseSyncs();
    },
    effects: () => ({
      refusedAppends: state.refusedAppends,
      delayedSyncs: state.delayedSyncs,
      unsyncedBytes: [...files].reduce((sum, { unsyncedBytes }) => sum + unsyncedBytes, 0),
    }),
  };
}

class FaultyFile implements AppendFile {
  readonly path: string;
  readonly #file: AppendFile;
  readonly #state: DiskState;
  readonly #onClose: () => void;
  /** Bytes that were appended while syncs were held back, and are not yet written. */
  #heldBytes: Uint8Array[] = [];
  /** Writes wait for each other, because a released sync and a new append may write at the same time. */
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(file: AppendFile, path: string, state: DiskState, onClose: () => void) {
    this.#file = file;
    this.path = path;
    this.#state = state;
    this.#onClose = onClose;
  }

  get unsyncedBytes(): number {
    return this.#heldBytes.reduce((sum, { byteLength }) => sum + byteLength, 0);
  }

  async append(bytes: Uint8Array): Promise<void> {
    const { fault } = this.#state;
    if (fault.full) {
      this.#state.refusedAppends += 1;
      await this.#write(bytes.subarray(0, bytes.byteLength >> 1));
      throw new DiskFullError(this.path);
    }
    if (fault.holdSyncs) this.#heldBytes.push(bytes.slice());
    else await this.#write(bytes);
  }

  async sync(): Promise<void> {
    const { syncDelayMs } = this.#state.fault;
    if (syncDelayMs > 0) {
      this.#state.delayedSyncs += 1;
      await this.#state.delay(syncDelayMs);
    }
    // A sync of older bytes is not held back: these bytes are already in the file, and would survive if the process
    // were killed.
    if (this.#state.fault.holdSyncs && this.#heldBytes.length > 0) await this.#state.syncsReleased();
    await this.flush();
    await this.#file.sync();
  }

  async truncate(sizeBytes: number): Promise<void> {
    await this.flush();
    await this.#file.truncate(sizeBytes);
  }

  size(): number {
    return this.#file.size() + this.unsyncedBytes;
  }

  async close(): Promise<void> {
    this.#onClose();
    await this.flush();
    await this.#file.close();
  }

  /** Writes all held bytes to the file, without syncing it. */
  flush(): Promise<void> {
    return this.#write(new Uint8Array());
  }

  #write(bytes: Uint8Array): Promise<void> {
    const writing = this.#lastWrite.then(async () => {
      const held = this.#heldBytes;
      this.#heldBytes = [];
      for (const part of [...held, bytes]) if (part.byteLength > 0) await this.#file.append(part);
    });
    this.#lastWrite = writing.catch(() => undefined);
    return writing;
  }
}
