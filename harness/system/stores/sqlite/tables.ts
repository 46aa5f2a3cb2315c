/** Reads the tables of a copy. Of each, it reads only the leaves that differ from those of the copy before. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type Page, PagedRows } from '../pages.ts';
import { type Column, jsonFormatOf, shapeOf } from '../sql.ts';
import { rowsMax, type Table } from '../state.ts';
import { timeIn, typedTime } from '../times.ts';
import type { Copy } from './copy.ts';
import { type Leaf, leavesOf } from './leaves.ts';

interface CopiedTable extends Table {
  readonly rows: PagedRows;
  /** After ALTER TABLE, the same bytes may be other rows. */
  readonly definition: string;
  /** By the number of the leaf. */
  readonly digests: ReadonlyMap<number, string>;
}

export interface Content {
  /** By their names in the database. */
  readonly copies: ReadonlyMap<string, CopiedTable>;
  /** Digests of the tables with more than `rowsMax` rows that could only be compared as a whole. */
  readonly large: ReadonlyMap<string, string>;
  /** Such as a full-text index. Only the module that has made them can read them. */
  readonly virtual: readonly string[];
}

export interface Reading {
  readonly store: string;
  readonly earlier: Content | undefined;
  /** Another file has the same name, so their rows are merged in memory. */
  readonly hasNamesake: boolean;
  isIgnored(name: string): boolean;
}

/** In these, modules keep the data of a virtual table. */
const shadowSuffix =
  /_(?:data|idx|content|docsize|config|segments|segdir|stat|node|parent|rowids?|info|(?:vector_)?chunks\d*)$/;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export async function contentOf(copy: Copy, reading: Reading): Promise<Content> {
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-sqlite-'));
  let database: DatabaseSync | undefined;
  try {
    const file = path.join(folder, 'copy');
    writeFileSync(file, copy.database);
    if (copy.wal !== undefined) writeFileSync(`${file}-wal`, copy.wal);
    database = new DatabaseSync(file);
    database.exec('pragma locking_mode = exclusive; pragma synchronous = off; pragma wal_checkpoint');
    return await readAll(database, copy.wal === undefined ? copy.database : readFileSync(file), reading);
  } finally {
    database?.close();
    rmSync(folder, { recursive: true });
  }
}

async function readAll(database: DatabaseSync, file: Buffer, reading: Reading): Promise<Content> {
  const nameOf = (relation: string): string => `${reading.store}/${relation}`.replace(/\s/g, '_');
  const listed = database
    .prepare("select name, rootpage, sql from sqlite_schema where type = 'table' and name not glob 'sqlite_*'")
    .all() as { name: string; rootpage: number; sql: string }[];
  const virtual = listed.flatMap(({ name, rootpage }) => (rootpage ? [] : name));
  const copies = new Map<string, CopiedTable>();
  const large = new Map<string, string>();
  for (const { name: relation, rootpage, sql } of listed) {
    const name = nameOf(relation);
    if (!rootpage || virtual.includes(relation.replace(shadowSuffix, '')) || reading.isIgnored(name)) continue;
    const columns = columnsOf(database, relation);
    // The first byte of a page is its type. A table WITHOUT ROWID has those of an index.
    const pageBytes = Number(database.prepare('pragma page_size').get()?.['page_size']);
    const hasRowids = [0x05, 0x0d].includes(file.readUInt8((rootpage - 1) * pageBytes)) && !/_rowid_/i.test(sql);
    const leaves = leavesOf(database, file, relation, hasRowids);
    if ((reading.hasNamesake || !hasRowids) && leaves.reduce((sum, { size }) => sum + size, 0) > rowsMax) {
      large.set(name, [sql, ...leaves.map(({ digest }) => digest)].join());
      continue;
    }
    const definition = JSON.stringify([sql, columns]);
    const digests = new Map(leaves.map(({ number, digest }) => [number, digest]));
    const earlier = reading.earlier?.copies.get(relation);
    const pageOf = pageReader(database, columns, hasRowids);
    const rows =
      earlier?.definition === definition
        ? refreshed(earlier, leaves, pageOf)
        : await PagedRows.of(jsonFormatOf(columns), leaves.values().map(pageOf));
    copies.set(relation, { ...shapeOf(name, columns), rows, definition, digests });
  }
  return { copies, large, virtual: virtual.map(nameOf) };
}

function refreshed({ rows, digests }: CopiedTable, leaves: readonly Leaf[], pageOf: (leaf: Leaf) => Page): PagedRows {
  const gone = new Set(digests.keys()).difference(new Set(leaves.map(({ number }) => number)));
  const changed = leaves.filter(({ number, digest }) => digests.get(number) !== digest);
  return gone.size + changed.length === 0 ? rows : rows.with([...gone], changed.map(pageOf));
}

function pageReader(database: DatabaseSync, columns: readonly Column[], hasRowids: boolean): (leaf: Leaf) => Page {
  const list = columns.map(({ name }) => quoted(name));
  const range = hasRowids ? 'where _rowid_ >= ? order by _rowid_ limit ?' : '';
  // An index may need a collation that only the application has.
  const select = database.prepare(`select ${list} from ${quoted(columns[0]?.relation ?? '')} not indexed ${range}`, {
    readBigInts: true,
    returnArrays: true,
  });
  return ({ number, size, firstRowid }) => {
    const found = (firstRowid === undefined ? select.all() : select.all(firstRowid, size)) as unknown as unknown[][];
    const texts = found.map((row) => {
      const values = row.map(plainValue);
      const keys = values.filter((_, at) => columns[at]?.is_key);
      return JSON.stringify([...values, ...keys.map((key) => (key === null ? null : String(key)))]);
    });
    return { number, size: texts.length, content: JSON.stringify(texts) };
  };
}

/** Without a primary key, the first unique index on plain columns serves as one. */
function columnsOf(database: DatabaseSync, relation: string): readonly Column[] {
  const columns = database
    .prepare(
      `select name, pk > 0 or (max(pk) over () = 0 and name in (select name from pragma_index_info(
      (select min(i.name) from pragma_index_list(:table) as i where "unique" and not partial
        and not exists (select 1 from pragma_index_info(i.name) where cid < 0))))) as is_key
    from pragma_table_info(:table)`,
    )
    .all({ ':table': relation }) as { name: string; is_key: number }[];
  return columns.map((column) => ({ ...column, space: 'main', relation, is_usual: true, meaning: 'other' }));
}

/** In SQLite, values have types and columns have none. A time is text. */
function plainValue(value: unknown): string | number | null {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  // JSON has no infinity.
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'string') return value as number | null;
  return timeIn(value) === undefined ? value : typedTime(value);
}
