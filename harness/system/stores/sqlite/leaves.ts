/**
 * Tells from the bytes of a table's b-tree which rows may have changed. See https://www.sqlite.org/fileformat2.html.
 */
import { hash } from 'node:crypto';
import type { DatabaseSync } from 'node:sqlite';

export interface Leaf {
  /** Of its page in the file. */
  readonly number: number;
  readonly size: number;
  /** Also of its overflow pages, which an UPDATE may overwrite without touching the leaf. */
  readonly digest: string;
  /** Absent: it stands for the whole table. */
  readonly firstRowid?: bigint;
}

type PageStat = readonly [number: number, type: string, cells: number, offset: number, bytes: number];

/** `file`: all of the database, without a WAL. Without rowids, a table is one leaf, as there is no range to ask for. */
export function leavesOf(database: DatabaseSync, file: Buffer, relation: string, hasRowids: boolean): readonly Leaf[] {
  // Overflow pages follow their leaf.
  const stats = database
    .prepare('select pageno, pagetype, ncell, pgsize * (pageno - 1), pgsize from dbstat where name = ?', {
      returnArrays: true,
    })
    .all(relation) as unknown as readonly PageStat[];
  const leaves: { number: number; size: number; digest: string; firstRowid?: bigint }[] = [];
  if (!hasRowids) leaves.push({ number: 0, size: 0, digest: '' });
  for (const [number, type, cells, offset, bytes] of stats) {
    const page = file.subarray(offset, offset + bytes);
    if (hasRowids && type !== 'overflow') {
      if (type !== 'leaf' || cells === 0) continue;
      leaves.push({ number, size: 0, digest: '', firstRowid: firstRowidOf(page) });
    }
    const leaf = leaves.at(-1) as (typeof leaves)[number];
    leaf.size += cells;
    leaf.digest = hash('sha1', leaf.digest + hash('sha1', page));
  }
  return leaves;
}

/** After the header come the offsets of the cells. A cell begins with two varints: its size, and its rowid. */
function firstRowidOf(page: Buffer): bigint {
  let at = page.readUInt16BE(8);
  function varint(): bigint {
    let value = 0n;
    for (let left = 8; ; left -= 1) {
      const byte = BigInt(page.readUInt8(at));
      at += 1;
      if (left === 0) return (value << 8n) | byte;
      value = (value << 7n) | (byte & 0x7fn);
      if (byte < 0x80n) return value;
    }
  }
  varint();
  return BigInt.asIntN(64, varint());
}
