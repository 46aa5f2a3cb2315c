/** Reads the tables of a copy, with SQLite compiled to WebAssembly. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Database } from 'node-sqlite3-wasm';
import { type Column, rowsOf, shapeOf } from '../sql.ts';
import { rowsMax, type Table } from '../state.ts';
import { timeIn, typedTime } from '../times.ts';
import type { Copy } from './copy.ts';

export interface Content {
  readonly tables: readonly Table[];
  /** Digests of the tables with more than `rowsMax` rows. */
  readonly large: ReadonlyMap<string, string>;
  /** Such as a full-text index. Only the module that has made them can read them. */
  readonly virtual: readonly string[];
}

/** In these, modules keep the data of a virtual table. */
const shadowSuffix =
  /_(?:data|idx|content|docsize|config|segments|segdir|stat|node|parent|rowids?|info|(?:vector_)?chunks\d*)$/;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export async function contentOf(copy: Copy, store: string, isIgnored: (name: string) => boolean): Promise<Content> {
  const { default: library } = await import('node-sqlite3-wasm');
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-sqlite-'));
  let database: Database | undefined;
  try {
    const file = path.join(folder, 'copy');
    writeFileSync(file, copy.database);
    if (copy.wal !== undefined) writeFileSync(`${file}-wal`, copy.wal);
    database = new library.Database(file);
    // Only in this mode does the WAL need no shared memory, which the library lacks.
    database.exec('pragma locking_mode = exclusive; pragma synchronous = off');
    return readAll(database, store, isIgnored);
  } finally {
    database?.close();
    rmSync(folder, { recursive: true });
  }
}

function readAll(database: Database, store: string, isIgnored: (name: string) => boolean): Content {
  const nameOf = (relation: string): string => `${store}/${relation}`.replace(/\s/g, '_');
  const listed = database.all(
    "select name, rootpage from sqlite_schema where type = 'table' and name not glob 'sqlite_*'",
  ) as { name: string; rootpage: number }[];
  const virtual = listed.flatMap(({ name, rootpage }) => (rootpage ? [] : name));
  const tables: Table[] = [];
  const large = new Map<string, string>();
  for (const { name: relation, rootpage } of listed) {
    const name = nameOf(relation);
    if (!rootpage || virtual.includes(relation.replace(shadowSuffix, '')) || isIgnored(name)) continue;
    const columns = columnsOf(database, relation);
    const list = columns.map((column, at) => `${quoted(column.name)} as c${at}`);
    // An index may need a collation that only the application has.
    const found = database.all(`select ${list.join()} from ${quoted(relation)} not indexed`).map((row) => {
      const values = Object.values(row).map(plainValue);
      const keys = values.filter((_, at) => columns[at]?.is_key);
      return [...values, ...keys.map((key) => (key === null ? null : String(key)))];
    });
    if (found.length > rowsMax) large.set(name, createHash('sha1').update(JSON.stringify(found)).digest('hex'));
    else tables.push({ ...shapeOf(name, columns), rows: rowsOf(columns, found) });
  }
  return { tables, large, virtual: virtual.map(nameOf) };
}

/** Without a primary key, the first unique index on plain columns serves as one. */
function columnsOf(database: Database, relation: string): readonly Column[] {
  const columns = database.all(
    `select name, pk > 0 or (max(pk) over () = 0 and name in (select name from pragma_index_info(
      (select min(i.name) from pragma_index_list(:table) as i where "unique" and not partial
        and not exists (select 1 from pragma_index_info(i.name) where cid < 0))))) as is_key
    from pragma_table_info(:table)`,
    { ':table': relation },
  ) as { name: string; is_key: number }[];
  return columns.map((column) => ({ ...column, space: 'main', relation, is_usual: true, meaning: 'other' }));
}

/** In SQLite, values have types and columns have none. A time is text. */
function plainValue(value: unknown): string | number | null {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'string') return value as number | null;
  return timeIn(value) === undefined ? value : typedTime(value);
}
