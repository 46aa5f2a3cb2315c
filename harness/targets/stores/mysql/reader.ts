/** Reads the tables of MySQL and MariaDB whose checksums have changed. */
import type { StorePlace } from '../kind.ts';
import { ageingOf, type Column, inBatches, pathOf, type Query, rowsOf, schemaOf, selectedOf, shapeOf } from '../sql.ts';
import { rowsMax, type StoreReader, type Table } from '../state.ts';
import { stampedRowsMax, tableCache } from '../table-cache.ts';
import { columnsQuery, dialect, exactOf, schemaStampQuery } from './dialect.ts';

export function mysqlReader(query: Query, { prefix, isIgnored }: StorePlace): StoreReader {
  let schema: ReadonlyMap<string, readonly Column[]> = new Map();
  let listed = '';
  const look = tableCache();
  const columnsOf = (name: string): readonly Column[] => schema.get(name) ?? [];
  async function stampsOf(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const selects = names.map((name, at) => checksumOf(columnsOf(name), at));
    const found = (await Promise.all(inBatches(selects).map((text) => query(text)))).flat();
    const stamps = new Map<string, string>();
    for (const { place, size, summed, total } of found) {
      const name = names[Number(place)] as string;
      // The content of a row is null if it exceeds `max_allowed_packet`, and the sum leaves that row out.
      const isComplete = Number(size) <= stampedRowsMax && Number(summed) === Number(size);
      // After a column was renamed, the checksum is the same.
      if (isComplete) stamps.set(name, JSON.stringify([size, total, columnsOf(name)]));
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
      return look({ names, stampsOf, read: (name) => readTable(query, name, columnsOf(name)) });
    },
  };
}

/**
 * An expression: all values of a row in one string. Not by QUOTE, which in MySQL fails for bytes that are no UTF-8.
 * Long values are hashed, because HEX and CONCAT_WS give null for more than `max_allowed_packet`.
 */
export function contentOf(columns: readonly Column[]): string {
  const digitsOf = (column: Column): string =>
    column.is_long ? `sha2(${exactOf(column)}, 256)` : `hex(cast(${exactOf(column)} as binary))`;
  return `concat_ws(',', ${columns.map((column) => `ifnull(${digitsOf(column)}, '-')`)})`;
}

/**
 * Not CHECKSUM TABLE: a CRC is linear, so equal changes of two rows can cancel out in its sum. The second CRC is of the
 * first one's decimal digits, which prevents that.
 */
export function checksumOf(columns: readonly Column[], place: number): string {
  const rows = `select crc32(crc32(${contentOf(columns)})) as crc from ${pathOf(dialect, columns[0] as Column)}`;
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
