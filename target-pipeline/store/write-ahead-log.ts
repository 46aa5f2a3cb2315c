/**
 * A write-ahead log with group commit and compaction.
 *
 * `append` resolves once the record is on disk. Records that arrive while a sync runs are written together in the next
 * commit.
 *
 * A commit is `length (u32) · crc32 (u32) · records`, little endian; each record is preceded by its own length. A crash
 * can leave the last commit incomplete (a torn tail), which is cut off when the log is opened. Damage that is followed
 * by a valid commit is corruption, not a torn tail. The pages of a commit may reach the disk in any order, so a torn
 * commit can have an intact end. One checksum covers the whole commit, so that such an end does not look like a valid
 * commit.
 *
 * The file is called `wal-<generation>`. Compaction writes the whole state to a new file, syncs it, and only then
 * renames it to the next generation. So a crash at any point leaves one complete log.
 */
import { crc32 } from 'node:zlib';
import type { AppendFile, Runtime } from '../runtime/port.ts';

const headerBytes = 8;
const recordHeaderBytes = 4;
/** A snapshot is split into commits of about this size. */
const snapshotCommitBytes = 1024 * 1024;
const namePattern = /^wal-(\d{10})$/;

export class CorruptLogError extends Error {
  override readonly name = 'CorruptLogError';
}

/**
 * The disk refused a write, for example because it is full. No waiting record was stored, and the log must be opened
 * again.
 */
export class AppendRefusedError extends Error {
  override readonly name = 'AppendRefusedError';
}

export interface WriteAheadLog {
  /**
   * Resolves once this record and all records before it are on disk. If the disk fails, it rejects and the log takes no
   * more records.
   */
  append(record: string): Promise<void>;
  /** Resolves once all records appended so far are on disk. */
  settled(): Promise<void>;
  /** Size of the current file. */
  readonly sizeBytes: number;
  /**
   * Replaces all records by `snapshot`, which must contain the state of every record appended before the call. If the
   * disk has no room for the snapshot, it rejects and the log continues unchanged.
   */
  compact(snapshot: Iterable<string>): Promise<void>;
  close(): Promise<void>;
}

export interface OpenedLog {
  readonly log: WriteAheadLog;
  readonly records: readonly string[];
  /** Size of the torn tail that was cut off; 0 if there was none. */
  readonly cutBytes: number;
}

function encodeCommit(records: readonly string[]): Uint8Array {
  const payloadBytes = records.reduce((sum, record) => sum + recordHeaderBytes + Buffer.byteLength(record), 0);
  const framed = Buffer.allocUnsafe(headerBytes + payloadBytes);
  let offset = headerBytes;
  for (const record of records) {
    const written = framed.write(record, offset + recordHeaderBytes);
    framed.writeUInt32LE(written, offset);
    offset += recordHeaderBytes + written;
  }
  framed.writeUInt32LE(payloadBytes, 0);
  framed.writeUInt32LE(crc32(framed.subarray(headerBytes)), 4);
  return framed;
}

function encodeSnapshot(records: Iterable<string>): Uint8Array {
  const commits: Uint8Array[] = [];
  let batch: string[] = [];
  let batchBytes = 0;
  const closeBatch = (): void => {
    if (batch.length > 0) commits.push(encodeCommit(batch));
    batch = [];
    batchBytes = 0;
  };
  for (const record of records) {
    batch.push(record);
    batchBytes += record.length;
    if (batchBytes >= snapshotCommitBytes) closeBatch();
  }
  closeBatch();
  return Buffer.concat(commits);
}

/**
 * The payload of the commit at `offset`, or `undefined` if no valid commit starts there. A length of 0 is invalid: a
 * crash can leave a file that has grown but contains only zeros.
 */
function commitAt(buffer: Buffer, offset: number): Buffer | undefined {
  if (offset + headerBytes > buffer.length) return undefined;
  const length = buffer.readUInt32LE(offset);
  const end = offset + headerBytes + length;
  if (length === 0 || end > buffer.length) return undefined;
  const payload = buffer.subarray(offset + headerBytes, end);
  return crc32(payload) === buffer.readUInt32LE(offset + 4) ? payload : undefined;
}

interface ParsedLog {
  readonly records: string[];
  /** Total size of the valid commits before the first damage. It is the size of the file if nothing is damaged. */
  readonly validBytes: number;
}

function parseLog(buffer: Buffer): ParsedLog {
  const records: string[] = [];
  let offset = 0;
  for (let payload = commitAt(buffer, offset); payload !== undefined; payload = commitAt(buffer, offset)) {
    for (let recordStart = 0; recordStart < payload.length;) {
      const recordEnd = recordStart + recordHeaderBytes + payload.readUInt32LE(recordStart);
      records.push(payload.toString('utf8', recordStart + recordHeaderBytes, recordEnd));
      recordStart = recordEnd;
    }
    offset += headerBytes + payload.length;
  }
  return { records, validBytes: offset };
}

/**
 * Is there a valid commit after the damage? If so, the damage is no torn tail, and cutting it off would lose
 * acknowledged records.
 */
function validCommitAfter(buffer: Buffer, damagedAt: number): boolean {
  for (let offset = damagedAt + 1; offset + headerBytes <= buffer.length; offset += 1) {
    if (commitAt(buffer, offset) !== undefined) return true;
  }
  return false;
}

function generationName(generation: number): string {
  return `wal-${String(generation).padStart(10, '0')}`;
}

/**
 * Opens the newest generation in `directory` and cuts off a torn tail. Throws `CorruptLogError` if the file is damaged
 * before its tail.
 */
export async function openWriteAheadLog(runtime: Runtime, directory: string): Promise<OpenedLog> {
  const { disk } = runtime;
  await disk.mkdirp(directory);
  const generations: number[] = [];
  for (const name of await disk.list(directory)) {
    const match = namePattern.exec(name);
    if (match !== null) generations.push(Number(match[1]));
    else await disk.remove(`${directory}/${name}`);
  }
  generations.sort((a, b) => a - b);
  const newest = generations.pop() ?? 0;
  for (const old of generations) await disk.remove(`${directory}/${generationName(old)}`);

  const path = `${directory}/${generationName(newest)}`;
  const bytes = (await disk.readFile(path)) ?? new Uint8Array();
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const { records, validBytes } = parseLog(buffer);
  const cutBytes = bytes.length - validBytes;
  if (cutBytes > 0 && validCommitAfter(buffer, validBytes)) {
    throw new CorruptLogError(
      `${path} is damaged at byte ${validBytes}, and valid commits follow: this is not a torn tail. Restore the file or remove this replica's data directory so that it starts empty under a new name.`,
    );
  }
  const file = await disk.openAppend(path);
  if (cutBytes > 0) await file.truncate(validBytes);
  // A killed process may have left a commit that is only in the page cache. It must be on disk before its records are
  // returned.
  await file.sync();
  await disk.syncDirectory(directory);
  return { log: new GroupCommitLog(runtime, directory, newest, file, validBytes), records, cutBytes };
}

async function appendTo(file: AppendFile, bytes: Uint8Array): Promise<void> {
  try {
    await file.append(bytes);
  } catch (error) {
    throw new AppendRefusedError(error instanceof Error ? error.message : String(error), { cause: error });
  }
}

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface Compaction {
  readonly snapshot: Uint8Array;
  readonly waiter: Waiter;
}

interface NextGeneration {
  readonly file: AppendFile;
  readonly path: string;
  readonly sizeBytes: number;
}

/**
 * Only one loop writes to the file. It writes one commit after another, and switches to a compacted file between two
 * commits.
 */
class GroupCommitLog implements WriteAheadLog {
  sizeBytes: number;
  readonly #runtime: Runtime;
  readonly #directory: string;
  #generation: number;
  #file: AppendFile;
  #pending: string[] = [];
  #waiters: Waiter[] = [];
  #compaction: Compaction | undefined;
  #loop: Promise<void> | undefined;
  #failure: Error | undefined;

  constructor(runtime: Runtime, directory: string, generation: number, file: AppendFile, sizeBytes: number) {
    this.#runtime = runtime;
    this.#directory = directory;
    this.#generation = generation;
    this.#file = file;
    this.sizeBytes = sizeBytes;
  }

  append(record: string): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#pending.push(record);
    return this.#nextCommit();
  }

  settled(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    return this.#loop === undefined ? Promise.resolve() : this.#nextCommit();
  }

  /**
   * The pending records are in the snapshot and are written again after it. That is harmless: applying a record twice
   * changes nothing.
   */
  compact(snapshot: Iterable<string>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#compaction !== undefined) return Promise.reject(new Error('a compaction is already waiting'));
    const bytes = encodeSnapshot(snapshot);
    return new Promise<void>((resolve, reject) => {
      this.#compaction = { snapshot: bytes, waiter: { resolve, reject } };
      this.#loop ??= this.#commitPending();
    });
  }

  async close(): Promise<void> {
    await this.#loop;
    await this.#file.close();
  }

  #nextCommit(): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
      this.#loop ??= this.#commitPending();
    });
  }

  async #commitPending(): Promise<void> {
    // The caller may append more records right after this one. Waiting for a moment lets them share one commit.
    await Promise.resolve();
    while (this.#failure === undefined && (this.#waiters.length > 0 || this.#compaction !== undefined)) {
      const { records, waiters, compaction } = this.#takePending();
      try {
        const next = compaction === undefined ? undefined : await this.#writeNextGeneration(compaction);
        if (next !== undefined) await this.#switchGeneration(next);
        await this.#write(records);
        if (next !== undefined) compaction?.waiter.resolve();
        for (const waiter of waiters) waiter.resolve();
      } catch (error) {
        // After a failed sync, the kernel may have dropped data. After a failed append, the file may end with part of a
        // commit. Either way, a later record in this file could be lost, so the log takes no more.
        this.#failure = error instanceof Error ? error : new Error(String(error));
        compaction?.waiter.reject(this.#failure);
        this.#compaction?.waiter.reject(this.#failure);
        for (const waiter of [...waiters, ...this.#waiters]) waiter.reject(this.#failure);
        this.#waiters = [];
      }
    }
    this.#loop = undefined;
  }

  #takePending() {
    const taken = { records: this.#pending, waiters: this.#waiters, compaction: this.#compaction };
    this.#waiters = [];
    this.#pending = [];
    this.#compaction = undefined;
    return taken;
  }

  async #write(records: readonly string[]): Promise<void> {
    if (records.length === 0) return;
    const commit = encodeCommit(records);
    await appendTo(this.#file, commit);
    await this.#file.sync();
    this.sizeBytes += commit.length;
  }

  /**
   * Writes the snapshot to a temporary file. The log itself does not change before that file is renamed, so a failure
   * here is harmless.
   */
  async #writeNextGeneration({ snapshot, waiter }: Compaction): Promise<NextGeneration | undefined> {
    const { disk } = this.#runtime;
    const path = `${this.#directory}/compacting`;
    let file: AppendFile | undefined;
    try {
      await disk.remove(path);
      file = await disk.openAppend(path);
      await file.append(snapshot);
      await file.sync();
      return { file, path, sizeBytes: snapshot.length };
    } catch (error) {
      await file?.close().catch(() => undefined);
      // Free the space, because the log itself may need it.
      await disk.remove(path).catch(() => undefined);
      waiter.reject(error);
      return undefined;
    }
  }

  async #switchGeneration(next: NextGeneration): Promise<void> {
    const { disk } = this.#runtime;
    await disk
      .rename(next.path, `${this.#directory}/${generationName(this.#generation + 1)}`)
      .catch((error: unknown) => {
        // The file may or may not have been renamed. Opening the log again finds out from the directory.
        throw new AppendRefusedError(String(error), { cause: error });
      });
    await disk.syncDirectory(this.#directory);
    const old = { file: this.#file, path: `${this.#directory}/${generationName(this.#generation)}` };
    this.#file = next.file;
    this.#generation += 1;
    this.sizeBytes = next.sizeBytes;
    await old.file.close();
    await disk.remove(old.path);
  }
}
