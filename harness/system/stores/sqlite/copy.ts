/**
 * Copies a database of SQLite while its service runs. Files that were not written to during the copy are what a crash
 * at that moment would have left, and recovery then gives the last commit. See https://www.sqlite.org/fileformat2.html.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type FileStamp, type SqliteFile, sqliteParts } from '../../../../core/contracts/sqlite-files.ts';

/** In the order of `sqliteParts`. */
export type Stamps = readonly (FileStamp | undefined)[];

export interface Copy {
  readonly stamps: Stamps;
  readonly database: Buffer;
  readonly wal: Buffer | undefined;
}

const triesMax = 10;
/** Two writes within one tick of the file system's clock leave the same time. */
const tickMs = { fine: 12, coarse: 1000 };

/** An empty file counts as absent, because a plain reader makes an empty `-wal`. */
export async function stampsOf(file: SqliteFile): Promise<Stamps> {
  const stamps = await Promise.all(sqliteParts.map((part) => file.stampOf(part)));
  return stamps.map((stamp) => (stamp?.size === 0 ? undefined : stamp));
}

export async function copyOf(file: SqliteFile, latest: Stamps): Promise<Copy> {
  let stamps = latest;
  for (let tries = 0; tries < triesMax; tries += 1) {
    await sleep(stamps[0] !== undefined && stamps[0].changedMs % 1000 === 0 ? tickMs.coarse : tickMs.fine);
    const parts = await Promise.all(sqliteParts.map(async (part, at) => stamps[at] && file.read(part)));
    const before = stamps;
    stamps = await stampsOf(file);
    if (!isDeepStrictEqual(before, stamps) || parts.some((bytes, at) => bytes?.length !== before[at]?.size)) continue;
    const [database = Buffer.alloc(0), journal, wal] = parts;
    return { stamps, database: journal === undefined ? database : rolledBack(database, journal), wal };
  }
  throw new Error('it changed during every try to copy it');
}

const journalMagic = 'd9d505f920a163d7';

/**
 * Puts back the pages that an open or killed transaction has overwritten. SQLite must not do that for the copy: the
 * journal of a transaction over several databases names a file of the application, which it would look up and may
 * delete.
 */
function rolledBack(database: Buffer, journal: Buffer): Buffer {
  const hasHeaderAt = (at: number): boolean => journal.toString('hex', at, at + 8) === journalMagic;
  if (!hasHeaderAt(0)) return database;
  const sectorSize = journal.readUInt32BE(20);
  const pageSize = journal.readUInt32BE(24);
  const recordSize = 4 + pageSize + 4;
  const original = Buffer.concat([database], journal.readUInt32BE(16) * pageSize);
  for (let at = 0; at < journal.length && hasHeaderAt(at); at = Math.ceil(at / sectorSize) * sectorSize) {
    let records = journal.readUInt32BE(at + 8);
    const nonce = journal.readUInt32BE(at + 12);
    for (at += sectorSize; records > 0 && at + recordSize <= journal.length; records -= 1, at += recordSize) {
      const page = journal.subarray(at + 4, at + 4 + pageSize);
      // A journal that is used again ends in records of earlier transactions.
      if (checksumOf(page, nonce) !== journal.readUInt32BE(at + 4 + pageSize)) return original;
      page.copy(original, (journal.readUInt32BE(at) - 1) * pageSize);
    }
  }
  return original;
}

function checksumOf(page: Buffer, nonce: number): number {
  let sum = nonce;
  for (let at = page.length - 200; at > 0; at -= 200) sum += page.readUInt8(at);
  return sum >>> 0;
}
