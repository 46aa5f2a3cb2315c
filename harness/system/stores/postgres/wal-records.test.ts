import { describe, expect, it } from 'vitest';
import { recordsIn, withoutPageHeaders } from './wal-records.ts';

const u16 = (value: number): number[] => [value & 0xff, value >>> 8];
const u32 = (value: number): number[] => [...u16(value & 0xffff), ...u16(value >>> 16)];
const zeros = (length: number): number[] => Array<number>(length).fill(0);

const manager = { log: 0, transaction: 1, heap2: 9, heap: 10, btree: 11 };

/** With the padding that aligns the next record. */
function record(body: readonly number[], { xid = 7, info = 0, kind = manager.heap } = {}): Buffer {
  const bytes = [...u32(24 + body.length), ...u32(xid), ...zeros(8), info, kind, ...zeros(6), ...body];
  return Buffer.from([...bytes, ...zeros(-bytes.length & 7)]);
}

/** The tablespace, the database and the file. */
const locator = [...u32(1663), ...u32(5), ...u32(16_400)];
const block = (page: number, fork = 0): number[] => [0, fork, ...u16(0), ...locator, ...u32(page)];
const pagesIn = (bytes: Buffer, version = 15): number[] =>
  recordsIn(bytes, version).records.flatMap(({ pages }) => pages.map(({ page }) => page));

describe('recordsIn', () => {
  it('gives a second block the file of the first, and skips the data of both', () => {
    const first = [0, 0x20, ...u16(3), ...locator, ...u32(70_000)];
    const second = [1, 0x80, ...u16(0), ...u32(2)];
    const { records } = recordsIn(record([...first, ...second, 255, 2, ...zeros(3 + 2)]), 15);
    const file = { database: 5, file: 16_400 };
    expect(records).toEqual([
      {
        xid: 7,
        pages: [
          { ...file, page: 70_000 },
          { ...file, page: 2 },
        ],
        committed: [],
      },
    ]);
  });

  it('skips an origin, the id of a top transaction, and long data', () => {
    expect(pagesIn(record([...block(3), 253, ...u16(1), 252, ...u32(6), 254, ...u32(300), ...zeros(300)]))).toEqual([
      3,
    ]);
  });

  it.each([
    { version: 14, flags: 0x05, holeLength: [] },
    { version: 14, flags: 0x07, holeLength: u16(100) },
    { version: 15, flags: 0x03, holeLength: [] },
    { version: 15, flags: 0x07, holeLength: u16(100) },
    { version: 15, flags: 0x0b, holeLength: u16(100) },
    { version: 15, flags: 0x13, holeLength: u16(100) },
    { version: 15, flags: 0x06, holeLength: [] },
  ])('reads past an image with the flags $flags of version $version', ({ version, flags, holeLength }) => {
    const image = [...u16(50), ...u16(30), flags, ...holeLength];
    expect(pagesIn(record([0, 0x10, ...u16(0), ...image, ...locator, ...u32(3), ...zeros(50)]), version)).toEqual([3]);
  });

  it("names only the pages of a table's main fork that a transaction writes", () => {
    const all = [
      record(block(1), { kind: manager.heap2 }),
      record(block(2), { kind: manager.heap2, xid: 0 }),
      record(block(3), { kind: manager.btree }),
      record(block(4, 2)),
    ];
    expect(pagesIn(Buffer.concat(all))).toEqual([1]);
  });

  it('names the subtransactions of a commit, and nothing of an abort', () => {
    const committedBy = (info: number, afterTime: readonly number[]): unknown => {
      const bytes = record([255, 8 + afterTime.length, ...zeros(8), ...afterTime], { kind: manager.transaction, info });
      return recordsIn(bytes, 15).records[0]?.committed;
    };
    const subtransactions = [...u32(2), ...u32(8), ...u32(9)];
    expect(committedBy(0, [])).toEqual([7]);
    expect(committedBy(0x80, [...u32(2), ...subtransactions])).toEqual([7, 8, 9]);
    expect(committedBy(0x80, [...u32(3), ...u32(5), ...u32(1663), ...subtransactions])).toEqual([7, 8, 9]);
    expect(committedBy(0x80, [...u32(1), ...u32(5), ...u32(1663)])).toEqual([7]);
    expect(committedBy(0xa0, [...u32(2), ...subtransactions])).toEqual([]);
  });

  it('finds each record once, wherever a read ends', () => {
    const log = Buffer.concat([record(block(1)), record([...block(2), 255, 3, 1, 2, 3]), record(block(3))]);
    for (let end = 0; end <= log.length; end += 1) {
      const first = log.subarray(0, end);
      const second = Buffer.concat([recordsIn(first, 15).rest, log.subarray(end)]);
      expect([...pagesIn(first), ...pagesIn(second)], `at ${end}`).toEqual([1, 2, 3]);
    }
  });

  it('throws at a switch of segments, and at bytes that are no record', () => {
    expect(() => pagesIn(record([], { kind: manager.log, info: 0x40 }))).toThrow('next file');
    expect(() => pagesIn(Buffer.alloc(64))).toThrow('expected a record');
    expect(() => pagesIn(Buffer.alloc(64, 'text'))).toThrow('expected a record');
    expect(() => pagesIn(record([...block(1), 255, 9, 0]))).toThrow('another length');
  });
});

describe('withoutPageHeaders', () => {
  const pageBytes = 64;
  function page(position: number, content: string, isFirstOfSegment = false): Buffer {
    const header = Buffer.alloc(isFirstOfSegment ? 40 : 24);
    header.writeUInt16LE(isFirstOfSegment ? 2 : 0, 2);
    header.writeBigUInt64LE(BigInt(position), 8);
    return Buffer.concat([header, Buffer.alloc(pageBytes - header.length, content)]);
  }
  const start = 2 ** 33;

  it('removes long and short headers, also if it begins and ends within a page', () => {
    const log = Buffer.concat([page(start, 'a', true), page(start + pageBytes, 'b')]);
    expect(String(withoutPageHeaders(log, start, pageBytes))).toBe('a'.repeat(24) + 'b'.repeat(40));
    expect(String(withoutPageHeaders(log.subarray(56, 96), start + 56, pageBytes))).toBe('a'.repeat(8) + 'b'.repeat(8));
  });

  it('throws at a page that is left from an earlier use of its file', () => {
    expect(() => withoutPageHeaders(page(start, 'a'), start + 2 ** 24, pageBytes)).toThrow('recycled');
  });
});
