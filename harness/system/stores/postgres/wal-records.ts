/**
 * Reads the headers of records in PostgreSQL's write-ahead log, as pg_rewind does: they name the pages that a record
 * changes. The format is in `access/xlogrecord.h` and `access/xlog_internal.h`. Whatever doesn't fit it throws.
 */

export interface WalRecord {
  /** The lower 32 bits of its transaction's id. */
  readonly xid: number;
  /** The pages of tables that it changes. `file` is a relfilenode. */
  readonly pages: readonly { readonly database: number; readonly file: number; readonly page: number }[];
  /** The transaction and its subtransactions, if it is a commit. */
  readonly committed: readonly number[];
}

const headerBytes = 24;
const manager = { log: 0, transaction: 1, heap2: 9, heap: 10 };
const block = { shortData: 255, longData: 254, origin: 253, topXid: 252, fork: 0x0f, hasImage: 0x10, sameFile: 0x80 };

/** `bytes` begin at this position of the log. */
export function withoutPageHeaders(bytes: Buffer, position: number, pageBytes: number): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + pageBytes - ((position + at) % pageBytes);
    if (end - at === pageBytes) {
      if (Number(bytes.readBigUInt64LE(at + 8)) !== position + at) throw new Error('a page of the log was recycled');
      const isLong = (bytes.readUInt16LE(at + 2) & 2) !== 0;
      at += isLong ? 40 : 24;
    }
    parts.push(bytes.subarray(at, end));
    at = end;
  }
  return Buffer.concat(parts);
}

/** `bytes` begin with a record. `rest` is the beginning of one that is not complete yet. */
export function recordsIn(bytes: Buffer, version: number): { readonly records: WalRecord[]; readonly rest: Buffer } {
  const records: WalRecord[] = [];
  let at = 0;
  while (at + headerBytes <= bytes.length) {
    const length = bytes.readUInt32LE(at);
    if (length < headerBytes || bytes.readUInt16LE(at + 18) !== 0) throw new Error('expected a record of the log');
    const end = at + Math.ceil(length / 8) * 8;
    if (end > bytes.length) break;
    records.push(recordOf(bytes.subarray(at, at + length), version));
    at = end;
  }
  return { records, rest: bytes.subarray(at) };
}

function recordOf(record: Buffer, version: number): WalRecord {
  const [xid, info, kind] = [record.readUInt32LE(4), record.readUInt8(16), record.readUInt8(17)];
  if (kind === manager.log && (info & 0xf0) === 0x40) throw new Error('the log goes on in its next file');
  const { pages, data } = partsOf(record, version);
  const isCommit = kind === manager.transaction && (info & 0x70) === 0;
  return {
    xid,
    // Without a transaction, a record only tidies up: no row changes or moves.
    pages: xid !== 0 && (kind === manager.heap || kind === manager.heap2) ? pages : [],
    committed: isCommit ? [xid, ...(info & 0x80 ? subtransactionsIn(data) : [])] : [],
  };
}

function partsOf(record: Buffer, version: number): Pick<WalRecord, 'pages'> & { readonly data: Buffer } {
  let [at, payloadBytes, dataBytes] = [headerBytes, 0, 0];
  const take = (bytes: number): number => {
    at += bytes;
    return record.readUIntLE(at - bytes, bytes);
  };
  const pages: WalRecord['pages'][number][] = [];
  let [database, file] = [0, 0];
  while (at + payloadBytes + dataBytes < record.length) {
    const id = take(1);
    if (id === block.shortData || id === block.longData) dataBytes = take(id === block.shortData ? 1 : 4);
    else if (id === block.origin || id === block.topXid) take(id === block.origin ? 2 : 4);
    else {
      const flags = take(1);
      payloadBytes += take(2);
      if (flags & block.hasImage) {
        payloadBytes += take(2);
        const [, image] = [take(2), take(1)];
        const isCompressedWithHole = image & 1 && image & (version >= 15 ? 0x1c : 0x02);
        if (isCompressedWithHole) take(2);
      }
      if (!(flags & block.sameFile)) [, database, file] = [take(4), take(4), take(4)];
      const page = take(4);
      if ((flags & block.fork) === 0) pages.push({ database, file, page });
    }
  }
  if (at + payloadBytes + dataBytes !== record.length) throw new Error('the parts of a record have another length');
  return { pages, data: record.subarray(record.length - dataBytes) };
}

/** After the time of the commit come flags, then perhaps the database, then perhaps this list. */
function subtransactionsIn(commit: Buffer): readonly number[] {
  const flags = commit.readUInt32LE(8);
  const at = flags & 1 ? 20 : 12;
  const length = flags & 2 ? commit.readUInt32LE(at) : 0;
  return Array.from({ length }, (_, index) => commit.readUInt32LE(at + 4 * (index + 1)));
}
