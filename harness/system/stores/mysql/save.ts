/** Saves the tables of MySQL and MariaDB. DELETE and INSERT leave AUTO_INCREMENT as it is. */
import type { Pool, QueryError } from 'mysql2/promise';
import type { StorePlace } from '../kind.ts';
import { type Column, pathOf, type Query, schemaOf } from '../sql.ts';
import { type SavedTable, saveTables } from '../sql-save.ts';
import type { Row, Saved } from '../state.ts';
import { columnsQuery, contentOf, dialect } from './dialect.ts';
import { checksumOf } from './reader.ts';

interface Table extends SavedTable, Pick<Column, 'space' | 'relation'> {
  readonly written: readonly Column[];
}

/**
 * In this mode, each value that a table has can be inserted again, also an id of 0. At READ COMMITTED, copying locks no
 * row.
 */
const settings = [
  `set foreign_key_checks = 0, sql_log_bin = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES',
    time_zone = '+00:00', innodb_lock_wait_timeout = 1, lock_wait_timeout = 1`,
  'set session transaction isolation level read committed',
];

const readersQuery = "select 1 from information_schema.processlist where command like 'Binlog Dump%'";

const linkedQuery = `select constraint_schema as space, table_name as relation from information_schema.referential_constraints
  union select unique_constraint_schema, referenced_table_name from information_schema.referential_constraints`;

/** Triggers can't be turned off here. A restore never updates a row, so those of UPDATE don't matter. */
const watchersQuery = `select 1 from information_schema.triggers
  where event_object_schema = ? and event_object_table = ? and event_manipulation <> 'UPDATE'`;

const enginesQuery =
  'select table_schema as space, table_name as relation, table_type as kind, engine as engine from information_schema.tables';

/** Others can't delete rows, or keep them in another table or on another server. */
const plainEngines: readonly unknown[] = ['InnoDB', 'MyISAM', 'Aria', 'MEMORY'];

const conflicts = ['ER_LOCK_WAIT_TIMEOUT', 'ER_LOCK_DEADLOCK', 'ER_DUP_ENTRY'];

/** Without the next value of AUTO_INCREMENT, which goes on. */
async function definitionOf(query: Query, source: string): Promise<string> {
  const [shown] = await query(`show create table ${source}`);
  return String(shown?.['Create Table']).replace(/ AUTO_INCREMENT=\d+/, '');
}

async function tablesOf(query: Query, prefix: string): Promise<readonly Table[]> {
  const linked = new Set((await query(linkedQuery)).map((row) => pathOf(dialect, row as unknown as Column)));
  const columns = (await query(columnsQuery)).filter(({ is_generated }) => !is_generated) as unknown as Column[];
  const engines = new Map((await query(enginesQuery)).map((row) => [pathOf(dialect, row as unknown as Column), row]));
  const tables: Table[] = [];
  for (const [name, written] of schemaOf(columns, prefix)) {
    const [first] = written as [Column];
    const source = pathOf(dialect, first);
    const { kind, engine } = engines.get(source) ?? {};
    if (kind === 'SYSTEM VERSIONED') throw new Error(`${name} is system-versioned, and its history can't be put back`);
    if (!plainEngines.includes(engine)) throw new Error(`${name} has the engine ${engine}`);
    tables.push({
      ...first,
      name,
      source,
      written,
      columns: written.map((column) => dialect.quoted(column.name)).join(),
      hash: `sha2(${contentOf(written)}, 256)`,
      definition: await definitionOf(query, source),
      isLinked: linked.has(source),
    });
  }
  return tables;
}

export async function saveMysql({ pool, prefix, isIgnored }: StorePlace): Promise<Saved> {
  const connection = await ((await pool({ asRoot: true })).client as Pool).getConnection();
  const query: Query = async (text, values = []) => (await connection.query(text, [...values]))[0] as Row[];
  let copies = 0;
  return saveTables<Table>(
    {
      query,
      async begin() {
        if ((await query(readersQuery)).length > 0) throw new Error('a replica or another client reads its binary log');
        for (const statement of [...settings, 'begin']) await query(statement);
      },
      tables: () => tablesOf(query, prefix),
      stampQuery: ({ written }, place) => checksumOf(written, place),
      async copy(tables) {
        const sources: string[] = [];
        for (const { space, written, hash, source } of tables) {
          copies += 1;
          const path = `${dialect.quoted(space)}.seamproof_copy_${copies}`;
          const list = written.map(({ name }, at) => `${dialect.quoted(name)} as c${at}`);
          await query(`create temporary table ${path} select ${list}, ${hash} as hash from ${source}`);
          sources.push(`${path} as copy`);
        }
        return sources;
      },
      insertQuery: ({ source, columns, written }, copy) =>
        `insert into ${source} (${columns}) select ${written.map((_, at) => `c${at}`)} from ${copy}`,
      isWatched: async ({ space, relation }) => (await query(watchersQuery, [space, relation])).length > 0,
      isConflict: (error) => conflicts.includes((error as QueryError).code),
      close: () => connection.destroy(),
    },
    isIgnored,
  );
}
