/** Reads record batches: who produced them, their offsets, and the keys of their first records. Never the values. */
import { gunzipSync } from 'node:zlib';
import { Cursor, readsToEnd } from './cursor.ts';
import type { Records } from './layout.ts';

/** Where the fields of a batch begin. */
const places = { length: 8, magic: 16, attributes: 21, producerId: 43, records: 61 } as const;
const attributes = { compression: 0x07, gzip: 1, control: 0x20 } as const;

/** So many keys, offsets or messages of a request are recorded. */
export const listedMax = 100;
const keyBytesMax = 200;
/** Bounds what a message costs, however well it is compressed. */
const unpackedBytesMax = 1024 * 1024;
const unpackedBatchesMax = 4;

export interface Batch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** -1 if the producer is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly sequence: number;
  readonly count: number;
  readonly compression: number;
  readonly bytes: Buffer;
}

/**
 * Without the markers that end transactions, and without a last batch that the broker has cut off. Clients skip both.
 */
export function batchesIn(records: Records | undefined, countMax = listedMax + 1): readonly Batch[] {
  const batches: Batch[] = [];
  if (records === undefined) return batches;
  const { bytes, length } = records;
  for (let from = 0; from + places.records <= bytes.length && batches.length < countMax;) {
    const end = from + places.length + 4 + bytes.readInt32BE(from + places.length);
    if (end < from + places.records || end > length || bytes[from + places.magic] !== 2) break;
    const cursor = new Cursor(bytes, from);
    const firstOffset = cursor.int64();
    cursor.at = from + places.attributes;
    const flags = cursor.int16();
    const lastOffset = firstOffset + cursor.int32();
    cursor.at = from + places.producerId;
    const batch = {
      firstOffset,
      lastOffset,
      producerId: cursor.int64(),
      producerEpoch: cursor.int16(),
      sequence: cursor.int32(),
      count: cursor.int32(),
      compression: flags & attributes.compression,
      bytes: bytes.subarray(cursor.at, end),
    };
    if ((flags & attributes.control) === 0) batches.push(batch);
    from = end;
  }
  return batches;
}

/** Collects the keys of the records of one message. */
export class Keys {
  readonly #keys = new Set<string>();
  #records = 0;
  #unpacked = 0;
  /** Every record was read, and had a key. */
  #isComplete = true;

  get all(): readonly string[] {
    return [...this.#keys];
  }

  /** The key of all records, if they have the same. */
  get common(): string | undefined {
    return this.#isComplete && this.#keys.size === 1 ? this.all[0] : undefined;
  }

  add(batch: Batch, fromOffset = Number.NEGATIVE_INFINITY): void {
    const bytes = this.#records < listedMax ? this.#unpack(batch) : undefined;
    if (bytes === undefined || !readsToEnd(() => this.#read(new Cursor(bytes), batch, fromOffset)))
      this.#isComplete = false;
  }

  #read(cursor: Cursor, { count, firstOffset }: Batch, fromOffset: number): void {
    let left = count;
    for (; left > 0 && this.#records < listedMax; left -= 1) {
      const end = cursor.varint() + cursor.at;
      // Its attributes and timestamp.
      cursor.skip(1);
      cursor.varint();
      const isWanted = firstOffset + cursor.varint() >= fromOffset;
      const length = cursor.varint();
      if (isWanted) this.#records += 1;
      if (length < 0) this.#isComplete = false;
      else if (isWanted) this.#keys.add(textOf(cursor.bytes, cursor.skip(length), Math.min(length, keyBytesMax)));
      cursor.skip(end - cursor.at);
    }
    if (left > 0) this.#isComplete = false;
  }

  #unpack(batch: Batch): Buffer | undefined {
    return batch.compression === attributes.gzip && ++this.#unpacked > unpackedBatchesMax ? undefined : unpack(batch);
  }
}

/** Only gzip is read, not Snappy, LZ4 or Zstandard. */
export function unpack({ compression, bytes }: Batch): Buffer | undefined {
  if (compression === 0) return bytes;
  if (compression !== attributes.gzip) return undefined;
  try {
    return gunzipSync(bytes, { maxOutputLength: unpackedBytesMax });
  } catch {
    return undefined;
  }
}

/** Keys are often numbers or Avro. Those become hexadecimal digits. */
function textOf(bytes: Buffer, from: number, length: number): string {
  const text = bytes.toString('utf8', from, from + length);
  return /[\0-\x1f\ufffd]/.test(text) ? bytes.toString('hex', from, from + length) : text;
}
