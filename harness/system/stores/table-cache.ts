/** Reads only the tables that have changed, for stores that can tell that by a stamp, such as a checksum. */
import { isDeepStrictEqual } from 'node:util';
import { rowsMax, type Snapshot, type Table, tooLarge } from './state.ts';

/** With more, even a checksum takes seconds. */
export const stampedRowsMax = 2_000_000;

export interface TableSource {
  readonly names: readonly string[];
  /** A stamp differs whenever its table does. A table without one is always read. */
  stampsOf(names: readonly string[]): Promise<ReadonlyMap<string, string | undefined>>;
  /** `undefined`: it has more than `rowsMax` rows. */
  read(name: string): Promise<Table | undefined>;
}

interface Entry {
  readonly stamp: string | undefined;
  readonly table: Table | undefined;
  /** A table may change after its stamp is taken, and change back after it is read. So two reads must agree. */
  readonly isConfirmed: boolean;
}

export function tableCache(): (source: TableSource) => Promise<Snapshot> {
  const entries = new Map<string, Entry>();
  const unread = new Map<string, string>();
  let isFirst = true;
  async function tableOf(name: string, stamp: string | undefined, source: TableSource): Promise<Table | undefined> {
    const known = entries.get(name);
    const isSame = stamp !== undefined && known?.stamp === stamp;
    if (isSame && known.isConfirmed) return known.table;
    const wasLarge = known !== undefined && known.table === undefined;
    const table = wasLarge ? undefined : await source.read(name);
    if (table === undefined && (stamp === undefined || !isFirst))
      unread.set(name, `it ${isFirst ? 'has' : 'has changed, and has'} more than ${rowsMax} rows`);
    const isConfirmed = table === undefined || (isSame && isDeepStrictEqual(known.table, table));
    entries.set(name, { stamp, table, isConfirmed });
    return table;
  }
  return async (source) => {
    const names = source.names.filter((name) => !unread.has(name));
    const stamps = await source.stampsOf(names);
    const tables = await Promise.all(names.map((name) => tableOf(name, stamps.get(name), source)));
    for (const [name, { table }] of entries)
      if (table === undefined && !source.names.includes(name)) unread.set(name, 'it was large, and has been dropped');
    isFirst = false;
    return {
      tables: tables.filter((table) => table !== undefined),
      unread: [...unread].map(([name, reason]) => tooLarge(name, reason)),
    };
  };
}
