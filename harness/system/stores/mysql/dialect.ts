/** How the reader of SQL tables speaks to MySQL and MariaDB. */
import type { Column, Dialect } from '../sql.ts';

const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/** Triggers can't be switched off here. */
const watchers = `select 1 from information_schema.triggers
    where event_object_schema = ? and event_object_table = ? and event_manipulation = 'UPDATE'
  union all select 1 from information_schema.processlist where command like 'Binlog Dump%'`;

const ownColumns = `information_schema.columns
  where table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema')`;

/** Returns each `Column`. Without a primary key, a unique index of columns that can't be null counts as PRI. */
export const columnsQuery = `select table_schema as space, table_name as relation, column_name as name,
    column_key = 'PRI' as is_key, table_schema = database() as is_usual,
    coalesce(generation_expression, '') <> '' as is_generated,
    data_type like '%blob' or data_type like '%text' or data_type = 'json' as is_long,
    case when data_type in ('bigint', 'decimal') then 'number' when data_type in ('timestamp', 'datetime') then 'timestamp'
      when data_type in ('date', 'time') then 'time' when data_type like '%binary' then 'bytes'
      when data_type = 'float' then 'float' else 'other' end as meaning
  from ${ownColumns}
    and (table_schema, table_name) not in (select table_schema, table_name from information_schema.views)
    and (table_schema, table_name) not in (select table_schema, table_name from information_schema.tables where table_type = 'SEQUENCE')
  order by table_schema, table_name, ordinal_position`;

/**
 * A checksum of all columns' definitions. MariaDB takes much longer for `columnsQuery` than to read small tables, so
 * that is asked only when this changes.
 */
export const schemaStampQuery = `select count(*), sum(crc32(crc32(concat_ws(',',
    hex(table_schema), hex(table_name), hex(column_name), ordinal_position, hex(column_type), hex(column_key), hex(extra)))))
  from ${ownColumns}`;

/** The server prints a FLOAT with six digits, and a DOUBLE with all. */
const exactOf = ({ name, meaning }: Column): string => (meaning === 'float' ? `(${quoted(name)} + 0e0)` : quoted(name));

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
export const crcOf = (columns: readonly Column[]): string => `crc32(crc32(${contentOf(columns)}))`;

export const dialect: Dialect = {
  quoted,
  textOf: (column) => (column.meaning === 'bytes' ? `hex(${exactOf(column)})` : `cast(${exactOf(column)} as char)`),
  // In hexadecimal, since the meaning of a backslash depends on the server's mode.
  keyConstant: ({ meaning }, text) =>
    meaning === 'bytes' ? `x'${text}'` : `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`,
  async updateUnseen(query, { space, relation }, update) {
    if ((await query(watchers, [space, relation])).length > 0) throw new Error(`${relation} is watched`);
    return ((await query(update)) as unknown as { readonly affectedRows: number }).affectedRows;
  },
};
