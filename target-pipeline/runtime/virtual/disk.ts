/**
 * A disk in memory that loses unsynced data in a crash. Only synced bytes survive, and only in files whose directory
 * was synced after they were created or renamed. Most real file systems lose less, but POSIX allows all of this.
 */
import path from 'node:path';
import type { AppendFile, Disk, Random } from '../port.ts';
import { neverSettles, type VirtualProcess } from './process.ts';

/**
 * What a crash does to appended bytes that were not synced. `lost`: all of them are gone. `cut`: the file ends
 * somewhere within them (a torn write). `garbled`: the file keeps its length, but the last of them are zeros.
 */
export type UnsyncedTail = 'lost' | 'cut' | 'garbled';

export type FaultyOperation = 'append' | 'sync' | 'rename';

interface VirtualFile {
  bytes: Uint8Array;
  durable: Uint8Array;
}

/**
 * Uses the room behind `bytes` in their buffer, and doubles it when it is full, so a log isn't copied for each entry.
 */
function appended(bytes: Uint8Array, more: Uint8Array): Uint8Array {
  const length = bytes.length + more.length;
  const hasRoom = length <= bytes.buffer.byteLength;
  const joined = new Uint8Array(hasRoom ? bytes.buffer : new ArrayBuffer(2 * length), 0, length);
  if (!hasRoom) joined.set(bytes);
  joined.set(more, bytes.length);
  return joined;
}

export class VirtualDisk {
  /** How long a sync takes; with 0 no virtual time passes. */
  syncMs = 0;
  /** Number of completed file syncs. Tests use it to see whether records were committed in groups. */
  syncs = 0;
  private readonly process: VirtualProcess;
  private readonly random: Random;
  private readonly failures: { readonly operation: FaultyOperation; readonly message: string }[] = [];
  private names = new Map<string, VirtualFile>();
  private durableNames = new Map<string, VirtualFile>();
  private directories = new Set<string>();

  constructor(process: VirtualProcess, random: Random) {
    this.process = process;
    this.random = random;
  }

  /** Makes the next operation of this kind fail. A failed append still writes the first half of its bytes. */
  failNext(operation: FaultyOperation, message = `injected ${operation} failure`): void {
    this.failures.push({ operation, message });
  }

  /** Simulates a power failure: the disk keeps only what had reached stable storage. */
  crash(unsyncedTail: UnsyncedTail = 'lost'): void {
    this.names = new Map(this.durableNames);
    for (const file of this.names.values()) {
      file.bytes = this.contentAfterCrash(file, unsyncedTail).slice();
      file.durable = file.bytes;
    }
  }

  /**
   * Gives the current process access to the disk. After that process has crashed, its operations never complete and
   * have no effect.
   */
  mount(): Disk {
    const crashCount = this.process.crashCount;
    const ifAlive = async <Result>(work: () => Result | Promise<Result>): Promise<Result> =>
      this.process.crashCount === crashCount ? work() : neverSettles;
    return {
      openAppend: (filePath) => ifAlive(() => this.open(path.normalize(filePath), ifAlive)),
      readFile: (filePath) => ifAlive(() => this.names.get(path.normalize(filePath))?.bytes.slice()),
      list: (directory) => ifAlive(() => this.list(path.normalize(directory))),
      rename: (from, to) =>
        ifAlive(() => {
          const failure = this.takeFailure('rename');
          if (failure !== undefined) throw new Error(failure);
          const file = this.names.get(path.normalize(from));
          if (file === undefined) throw new Error(`ENOENT: no such file, rename '${from}' -> '${to}'`);
          this.names.delete(path.normalize(from));
          this.names.set(path.normalize(to), file);
        }),
      remove: (filePath) => ifAlive(() => void this.names.delete(path.normalize(filePath))),
      mkdirp: (directory) =>
        ifAlive(() => {
          for (let missing = path.normalize(directory); !this.directories.has(missing); missing = path.dirname(missing))
            this.directories.add(missing);
        }),
      syncDirectory: (directory) => ifAlive(() => this.syncDirectory(path.normalize(directory))),
    };
  }

  private open(
    filePath: string,
    ifAlive: <Result>(work: () => Result | Promise<Result>) => Promise<Result>,
  ): AppendFile {
    if (path.dirname(filePath) !== '.' && !this.directories.has(path.dirname(filePath)))
      throw new Error(`ENOENT: no such directory, open '${filePath}'`);
    let file = this.names.get(filePath);
    if (file === undefined) {
      file = { bytes: new Uint8Array(), durable: new Uint8Array() };
      this.names.set(filePath, file);
    }
    const opened = file;
    return {
      append: (bytes) =>
        ifAlive(() => {
          const failure = this.takeFailure('append');
          const written = failure === undefined ? bytes : bytes.subarray(0, bytes.byteLength >> 1);
          opened.bytes = appended(opened.bytes, written);
          if (failure !== undefined) throw new Error(failure);
        }),
      sync: () =>
        ifAlive(async () => {
          const failure = this.takeFailure('sync');
          if (failure !== undefined) throw new Error(failure);
          const bytesAtStart = opened.bytes;
          if (this.syncMs > 0) await new Promise<void>((resolve) => this.process.plan(this.syncMs, resolve));
          opened.durable = bytesAtStart;
          this.syncs += 1;
        }),
      truncate: (sizeBytes) =>
        ifAlive(() => {
          const resized = new Uint8Array(sizeBytes);
          resized.set(opened.bytes.subarray(0, sizeBytes));
          opened.bytes = resized;
        }),
      size: () => opened.bytes.byteLength,
      close: () => ifAlive(() => undefined),
    };
  }

  private list(directory: string): readonly string[] {
    const entries = [...this.names.keys(), ...this.directories];
    return entries
      .filter((entry) => path.dirname(entry) === directory && entry !== directory)
      .map((entry) => path.basename(entry))
      .sort();
  }

  private syncDirectory(directory: string): void {
    for (const name of [...this.durableNames.keys()]) {
      if (path.dirname(name) === directory && !this.names.has(name)) this.durableNames.delete(name);
    }
    for (const [name, file] of this.names) {
      if (path.dirname(name) === directory) this.durableNames.set(name, file);
    }
  }

  private takeFailure(operation: FaultyOperation): string | undefined {
    const index = this.failures.findIndex((failure) => failure.operation === operation);
    return index === -1 ? undefined : this.failures.splice(index, 1)[0]?.message;
  }

  private contentAfterCrash({ bytes, durable }: VirtualFile, unsyncedTail: UnsyncedTail): Uint8Array {
    const onlyAppended = bytes.byteLength > durable.byteLength && durable.every((byte, index) => byte === bytes[index]);
    if (unsyncedTail === 'lost' || !onlyAppended) return durable;
    const unsyncedBytes = bytes.byteLength - durable.byteLength;
    const keptBytes = durable.byteLength + Math.floor(this.random.uniform() * (unsyncedBytes + 1));
    if (unsyncedTail === 'cut') return bytes.slice(0, keptBytes);
    const garbled = bytes.slice();
    garbled.fill(0, keptBytes);
    return garbled;
  }
}
