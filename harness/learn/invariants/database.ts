/** A database of SQLite in memory, in which a query can do nothing but read. */
import { constants, DatabaseSync } from 'node:sqlite';

export type Value = string | number | bigint | null;

/** A table under the name that a query has for it. */
export interface Shape {
  /** Absent: the query names none. */
  readonly schema: string | undefined;
  readonly name: string;
  /** Its name in a snapshot. */
  readonly source: string;
  readonly columns: readonly string[];
}

export interface Content {
  readonly columns: readonly string[];
  /** These are compared as numbers, also with a number in text. */
  readonly numeric: readonly string[];
  readonly rows: readonly (readonly Value[])[];
}

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const reading = [constants.SQLITE_SELECT, constants.SQLITE_READ, constants.SQLITE_FUNCTION, constants.SQLITE_RECURSIVE];

export function openDatabase(shapes: readonly Shape[], contents: ReadonlyMap<string, Content>): DatabaseSync {
  const database = new DatabaseSync(':memory:');
  // A sort that doesn't fit would otherwise go to a file.
  database.exec('pragma temp_store = memory');
  for (const schema of new Set(shapes.flatMap(({ schema }) => schema?.toLowerCase() ?? [])))
    if (schema !== 'main') database.exec(`attach ':memory:' as ${quoted(schema)}`);
  database.exec('begin');
  for (const { schema = 'main', name, source, columns } of shapes) {
    const { columns: own = [], numeric = [], rows = [] } = contents.get(source) ?? {};
    const table = `${quoted(schema)}.${quoted(name)}`;
    const typed = columns.map((column) => `${quoted(column)}${numeric.includes(column) ? ' numeric' : ''}`);
    database.exec(`create table ${table} (${typed.join()})`);
    const insert = database.prepare(`insert into ${table} values (${columns.map(() => '?').join()})`);
    const places = columns.map((column) => own.indexOf(column));
    for (const row of rows) insert.run(...places.map((at) => row[at] ?? null));
  }
  database.exec('commit');
  database.setAuthorizer((action) => (reading.includes(action) ? constants.SQLITE_OK : constants.SQLITE_DENY));
  return database;
}
