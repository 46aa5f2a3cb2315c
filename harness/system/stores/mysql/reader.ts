/** Reads the tables of MySQL and MariaDB whose checksums have changed. */
import type { StorePlace } from '../kind.ts';
import { ageingOf, type Column, inBatches, pathOf, type Query, rowsOf, schemaOf, selectedOf, shapeOf } from '../sql.ts';
import { rowsMax, type StoreReader, type Table } from '../state.ts';
import { stampedRowsMax, tableCache } from '../table-cache.ts';
import { type Copy, copyOf } from './buckets.ts';
import { columnsQuery, crcOf, dialect, schemaStampQuery } from './dialect.ts';

/** A table with more is not read as a whole again. */
const smallRowsMax = 20_000;

interface Stamp {
  readonly size: number;
  readonly text: string;
}

export function mysqlReader(query: Query, { prefix, isIgnored }: StorePlace): StoreReader {
  let schema: ReadonlyMap<string, readonly Column[]> = new Map();
  let listed = '';
  const look = tableCache();
  let copies: ReadonlyMap<string, Copy> = new Map();
  let unread = new Set<string>();
  const columnsOf = (name: string): readonly Column[] => schema.get(name) ?? [];
  async function stampsOf(names: readonly string[]): Promise<ReadonlyMap<string, Stamp>> {
    const selects = names.map((name, at) => checksumOf(columnsOf(name), at));
    const found = (await Promise.all(inBatches(selects).map((text) => query(text)))).flat();
    const stamps = new Map<string, Stamp>();
    for (const { place, size, summed, total } of found) {
      const name = names[Number(place)] as string;
      // The content of a row is null if it exceeds `max_allowed_packet`, and the sum leaves that row out.
      const isComplete = Number(size) <= stampedRowsMax && Number(summed) === Number(size);
      // After a column was renamed, the checksum is the same.
      if (isComplete) stamps.set(name, { size: Number(size), text: JSON.stringify([size, total, columnsOf(name)]) });
    }
    return stamps;
  }
  return {
    ...ageingOf(query, dialect, columnsOf),
    async read() {
      const now = JSON.stringify(await query(schemaStampQuery));
      if (now !== listed) schema = schemaOf((await query(columnsQuery)) as unknown as Column[], prefix);
      listed = now;
      const names = [...schema.keys()].filter((name) => !isIgnored(name));
      const earlier = copies;
      const stamps = await stampsOf(names.filter((name) => !earlier.has(name) && !unread.has(name)));
      const large = new Map<string, Copy>();
      for (const name of names)
        if (earlier.has(name) || (stamps.get(name)?.size ?? 0) > smallRowsMax)
          large.set(name, await copyOf(query, name, columnsOf(name), earlier.get(name)));
      copies = large;
      const small = await look({
        names: names.filter((name) => !large.has(name)),
        stampsOf: async () => new Map([...stamps].map(([name, { text }]) => [name, text])),
        read: (name) => readTable(query, name, columnsOf(name)),
      });
      unread = new Set(small.unread.map(({ name }) => name));
      return { ...small, tables: [...small.tables, ...large.values().map(({ table }) => table)] };
    },
  };
}

export function checksumOf(columns: readonly Column[], place: number): string {
  const rows = `select ${crcOf(columns)} as crc from ${pathOf(dialect, columns[0] as Column)}`;
  return `select ${place} as place, count(*) as size, count(crc) as summed, sum(crc) as total
    from (${rows} limit ${stampedRowsMax + 1}) as t`;
}

async function readTable(query: Query, name: string, columns: readonly Column[]): Promise<Table | undefined> {
  const list = selectedOf(dialect, columns).map((value, at) => `${value} as c${at}`);
  const found = await query(`select ${list.join()} from ${pathOf(dialect, columns[0] as Column)} limit ${rowsMax + 1}`);
  return found.length > rowsMax
    ? undefined
    : { ...shapeOf(name, columns), rows: rowsOf(columns, found.map(Object.values)) };
}
