/** What the readers of SQL servers share: rows from the values of columns, and ageing. */
import { maskValues, type Dialect as Syntax, scriptOf } from '../../../proxy/sql/index.ts';
import type { OtherLogin, StorePlace } from './kind.ts';
import type { RowFormat } from './pages.ts';
import type { Cell, Row, RowToAge, StoreReader, Table } from './state.ts';
import { typedTime, withoutType } from './times.ts';

export type Query = (text: string, values?: readonly unknown[]) => Promise<readonly Row[]>;

export interface Column {
  readonly space: string;
  readonly relation: string;
  readonly name: string;
  /** Its schema is the default. */
  readonly is_usual: unknown;
  /** It belongs to the primary key or, without one, to a unique index. */
  readonly is_key: unknown;
  /** MySQL: its values may have megabytes. */
  readonly is_long?: unknown;
  /** By its type, and by the base type of a domain. `time` has dates too. A `float` has 32 bits. */
  readonly meaning: 'number' | 'float' | 'double' | 'money' | 'timestamp' | 'time' | 'bytes' | 'other';
}

export interface Dialect {
  quoted(name: string): string;
  /** The exact value of a key, a time or a float as text. In JavaScript, a date would get a time zone. */
  textOf(column: Column): string;
  /** A constant that equals this text of a key. */
  keyConstant(column: Column, text: string): string;
  /**
   * Runs an UPDATE of this table so that the application can't notice it: no trigger fires, and no reader of the
   * database's log gets it. Resolves with how many rows it changed, and rejects if it would be noticed.
   */
  updateUnseen(query: Query, table: Column, update: string): Promise<number>;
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

export const tableNameOf = ({ space, relation, is_usual }: Column, prefix: string): string =>
  `${prefix}${is_usual ? '' : `${space}.`}${relation}`.replace(/\s/g, '_');

/** By the names of their tables. */
export const schemaOf = <One extends Column>(
  columns: readonly One[],
  prefix: string,
): ReadonlyMap<string, readonly One[]> => Map.groupBy(columns, (column) => tableNameOf(column, prefix));

const batchSize = 50;

/** Joins many small SELECTs with the same columns into few queries. */
export const inBatches = (selects: readonly string[]): readonly string[] =>
  Array.from({ length: Math.ceil(selects.length / batchSize) }, (_, at) =>
    selects.slice(at * batchSize, (at + 1) * batchSize).join(' union all '),
  );

export function ageingOf(
  query: Query,
  dialect: Dialect,
  columnsOf: (table: string) => readonly Column[],
): Omit<StoreReader, 'read'> {
  const unaged = new Set<string>();
  return {
    unaged: () => [...unaged],
    async age(rows) {
      let aged = 0;
      for (const row of rows) {
        // A constraint may forbid it too. The trial then waits instead.
        aged += await ageRow(query, dialect, columnsOf(row.table), row).catch(() => {
          if (row.cell === undefined) unaged.add(row.table);
          return 0;
        });
      }
      return aged;
    },
  };
}

export const pathOf = ({ quoted }: Pick<Dialect, 'quoted'>, { space, relation }: Column): string =>
  `${quoted(space)}.${quoted(relation)}`;

const keysOf = (columns: readonly Column[]): readonly Column[] => columns.filter(({ is_key }) => is_key);

const isTime = ({ meaning }: Column): boolean => meaning === 'time' || meaning === 'timestamp';

export const shapeOf = (name: string, columns: readonly Column[]): Omit<Table, 'rows'> => ({
  name,
  kind: 'rows',
  columns: columns.map((column) => column.name),
  ...(keysOf(columns).length === 0 && { isKeyless: true }),
});

/** By name, because `*` leaves out invisible columns. Money would come with the symbols of a locale. */
export function selectedOf({ quoted, textOf }: Dialect, columns: readonly Column[]): readonly string[] {
  function expressionOf(one: Column): string {
    if (one.meaning === 'money') return `cast(${quoted(one.name)} as numeric)`;
    return isTime(one) || one.meaning === 'float' ? textOf(one) : quoted(one.name);
  }
  return [...columns.map(expressionOf), ...keysOf(columns).map(textOf)];
}

/** `found`: for each row, the values of `selectedOf`. */
export function rowsOf(columns: readonly Column[], found: readonly (readonly unknown[])[]): ReadonlyMap<string, Row> {
  const rows = new Map<string, Row>();
  const equals = new Map<string, number>();
  for (const values of found) {
    const row = Object.fromEntries(columns.map((column, at) => [column.name, plainValue(values[at], column)]));
    const texts = values.slice(columns.length);
    if (texts.length > 0 && !texts.includes(null)) rows.set(JSON.stringify(texts), row);
    else {
      const content = JSON.stringify(row);
      equals.set(content, (equals.get(content) ?? 0) + 1);
      rows.set(`${content} ${equals.get(content)}`, row);
    }
  }
  return rows;
}

/** Of a key that `rowsOf` has made: the last value of `selectedOf`. `undefined`: the row has no key of its own. */
export const lastKeyText = (key: string): string | undefined =>
  key.startsWith('[') ? (JSON.parse(key) as string[]).at(-1) : undefined;

/** For rows whose text is a JSON array of the values of `selectedOf`. */
export const jsonFormatOf = (columns: readonly Column[]): RowFormat => ({
  rowsOf: (texts) =>
    rowsOf(
      columns,
      texts.map((text) => JSON.parse(text) as unknown[]),
    ),
  hintOf: (key) => (lastKeyText(key) === undefined ? '' : `${JSON.stringify(lastKeyText(key))}]`),
});

function plainValue(value: unknown, column: Column): unknown {
  const { meaning } = column;
  if (value === null) return null;
  if (isTime(column)) return typedTime(String(value));
  if (Buffer.isBuffer(value)) return value.toString('hex');
  if (meaning === 'float' && Number.isFinite(Number(value))) return shortestFloat(Number(value));
  if (meaning === 'double' && Number.isFinite(Number(value))) return Number(value);
  // With more digits, a number would be rounded. It stays text then, which is subtracted exactly too.
  const isNumber =
    (meaning === 'number' || meaning === 'money') && /^-?[\d.]{1,15}$/.test(withoutLastZeros(String(value)));
  return isNumber ? Number(value) : value;
}

/** The shortest decimal that stands for the same 32 bits: 0.1, and not 0.10000000149011612. */
function shortestFloat(exact: number): number {
  for (let digits = 1; digits <= 9; digits += 1) {
    const rounded = Number(exact.toPrecision(digits));
    if (Math.fround(rounded) === Math.fround(exact)) return rounded;
  }
  return exact;
}

const withoutLastZeros = (text: string): string => text.replace(/(\.\d*?)0+$/, '$1');

async function ageRow(query: Query, dialect: Dialect, columns: readonly Column[], row: RowToAge): Promise<number> {
  const { quoted, keyConstant } = dialect;
  const [table] = keysOf(columns);
  const values = columns.filter(({ is_key }) => !is_key);
  const change = row.cell ? ofCell(dialect, values, row.cell) : ofRecentTimes(dialect, values, row.isJob);
  if (change === undefined || table === undefined || !row.key.startsWith('[')) return 0;
  const texts = JSON.parse(row.key) as string[];
  const isTheRow = keysOf(columns).map(
    (column, at) => `${quoted(column.name)} = ${keyConstant(column, texts[at] ?? '')}`,
  );
  const where = [...isTheRow, `(${change.where})`].join(' and ');
  return dialect.updateUnseen(query, table, `update ${pathOf(dialect, table)} set ${change.set} where ${where}`);
}

type Clauses = { readonly set: string; readonly where: string } | undefined;

/** When a job of Graphile Worker, pg-boss, River, Oban, Procrastinate or Solid Queue is due. */
const dueColumns = ['run_at', 'start_after', 'scheduled_at'];

function ofRecentTimes({ quoted }: Dialect, columns: readonly Column[], isJob = false): Clauses {
  const times = columns.flatMap(({ meaning, name }) => (meaning === 'timestamp' ? quoted(name) : []));
  // Not the date of a booking. A column without a zone can be 14 hours off.
  const isRecent = (time: string): string =>
    `${time} between now() - interval '15' hour and now() + interval '15' hour`;
  // A back-off may be days long.
  const isDue = (time: string): boolean => isJob && dueColumns.map(quoted).includes(time);
  const isAged = (time: string): string => (isDue(time) ? `${time} > now() - interval '15' hour` : isRecent(time));
  const earlier = (time: string): string =>
    `${time} = case when ${isAged(time)} then ${isDue(time) ? `least(${time}, now())` : time} - interval '1' hour else ${time} end`;
  return times.length === 0 ? undefined : { set: times.map(earlier).join(), where: times.map(isAged).join(' or ') };
}

function ofCell({ quoted, keyConstant }: Dialect, columns: readonly Column[], cell: Cell): Clauses {
  const column = columns.find(({ name }) => name === cell.column);
  if (column === undefined) return undefined;
  const is = (value: Cell['to']): string => `${quoted(column.name)} = ${keyConstant(column, withoutType(value))}`;
  return { set: is(cell.to), where: is(cell.from) };
}
