/** Reads and ages all tables of a SQL server. */
import { groupBy } from '../../core/util/group-by.ts';
import { maskValues, type Dialect as Syntax, scriptOf } from '../../proxy/sql/index.ts';
import type { OtherLogin, StorePlace } from './kind.ts';
import { anyTime, type Row, rowsMax, type Snapshot, type StoreReader, type Table } from './state.ts';

export type Query = (text: string, values?: readonly unknown[]) => Promise<readonly Row[]>;

export interface Dialect {
  /**
   * Returns `space`, `relation`, `name`, `type`, `is_key` and `is_usual` (its schema is the default) of each column.
   */
  readonly columns: string;
  /** Its result changes when a table is made. */
  readonly relations: string;
  quoted(name: string): string;
  parameter(position: number): string;
}

export const queryOf =
  ({ pool }: StorePlace, login?: OtherLogin): Query =>
  async (text, values = []) =>
    (await pool(login)).query(text, values) as Promise<Row[]>;

const removing = /\b(?:truncate|delete|drop|update)\b/i;

/** Not for the words of a SELECT, such as FOR UPDATE, nor for those in values. The body of a DO is a value too. */
export function mayRemoveRows(sql: string, syntax: Syntax): boolean {
  const { statements } = scriptOf(sql, syntax);
  if (statements.every(({ role, isUncertain }) => role === 'read' && !isUncertain)) return false;
  return removing.test(statements.some(({ role }) => role === 'opaque') ? sql : maskValues(sql, syntax));
}

const isTimestamp = ({ type }: Row): boolean => /^(?:timestamp|datetime)/.test(String(type));

export function sqlReader(
  query: Query,
  { relations, columns, quoted, parameter }: Dialect,
  prefix: string,
  isIgnored: (name: string) => boolean,
): StoreReader {
  let schema: ReadonlyMap<string, readonly Row[]> = new Map();
  let listed = '';
  const pathOf = ([first]: readonly Row[]): string =>
    [first?.['space'], first?.['relation']].map(String).map(quoted).join('.');
  const keysOf = (all: readonly Row[]): readonly string[] =>
    all.flatMap(({ name, is_key }) => (is_key ? String(name) : []));
  // Not the date of a booking. A column without a zone can be 14 hours off.
  const earlier = (time: string): string =>
    `case when ${time} between now() - interval '15' hour and now() + interval '15' hour then ${time} - interval '1' hour else ${time} end`;
  const readTable = async (name: string, all: readonly Row[]): Promise<Table | Snapshot['unread'][number]> => {
    const found = await query(`select * from ${pathOf(all)} limit ${rowsMax + 1}`);
    if (found.length > rowsMax) return { name, reason: `it has more than ${rowsMax} rows` };
    const keys = keysOf(all);
    const rows = new Map<string, Row>();
    const equals = new Map<string, number>();
    for (const given of found) {
      const row = Object.fromEntries(
        all.map((column) => [column['name'], plainValue(given[String(column['name'])], String(column['type']))]),
      );
      const key = JSON.stringify(keys.length === 0 ? row : keys.map((column) => given[column]));
      equals.set(key, (equals.get(key) ?? 0) + 1);
      rows.set(keys.length === 0 ? `${key} ${equals.get(key)}` : key, row);
    }
    return { name, kind: 'rows', rows };
  };
  return {
    async read() {
      // MySQL takes much longer to list its columns than to read small tables.
      const now = JSON.stringify(await query(relations));
      if (now !== listed)
        schema = groupBy(await query(columns), ({ space, relation, is_usual }) =>
          `${prefix}${is_usual ? '' : `${space}.`}${relation}`.replace(/\s/g, '_'),
        );
      listed = now;
      const read = await Promise.all(
        [...schema].flatMap(([name, all]) => (isIgnored(name) ? [] : readTable(name, all))),
      );
      return { tables: read.filter((one) => 'rows' in one), unread: read.filter((one) => 'reason' in one) };
    },
    async age(rows) {
      let aged = 0;
      for (const { table, key } of rows) {
        const all = schema.get(table) ?? [];
        const times = all
          .filter((column) => isTimestamp(column) && !column['is_key'])
          .map(({ name }) => quoted(String(name)));
        const where = keysOf(all).map((column, at) => `${quoted(column)} = ${parameter(at + 1)}`);
        if (times.length === 0 || where.length === 0) continue;
        const update = `update ${pathOf(all)} set ${times.map((time) => `${time} = ${earlier(time)}`).join()} where ${where.join(' and ')}`;
        // A constraint or a trigger may forbid it. The trial then waits instead.
        aged += await query(update, JSON.parse(key)).then(
          () => 1,
          () => 0,
        );
      }
      return aged;
    },
  };
}

function plainValue(value: unknown, type: string): unknown {
  if (value === null) return null;
  if (/^(?:time|date)/.test(type)) return anyTime;
  if (Buffer.isBuffer(value)) return value.toString('hex');
  return /^(?:bigint|numeric|decimal)$/.test(type) && Math.abs(Number(value)) <= Number.MAX_SAFE_INTEGER
    ? Number(value)
    : value;
}
