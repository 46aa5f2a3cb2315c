/** Finds the tables that a query names in a snapshot, and turns their rows into those of SQLite. */
import { messageOf } from '../../../core/util/message-of.ts';
import { allRows, isTypedTime, type Row, rowsMax, type Snapshot, type Table, withoutType } from '../../system/index.ts';
import { leavesOf } from '../effects/index.ts';
import { type Content, openDatabase, type Shape, type Value } from './database.ts';

/** By stand-in: its routes. Its tables appear only with their first call. */
export type Routes = ReadonlyMap<string, readonly string[]>;

/** The whole of a row that has no schema, for the fields that only some rows have. */
const documentColumn = 'document';

const queried: readonly Table['kind'][] = ['rows', 'call', 'mail', 'object'];
export const tablesIn = ({ tables }: Snapshot): readonly Table[] => tables.filter(({ kind }) => queried.includes(kind));

function cellOf(value: unknown): Value {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string') return isTypedTime(value) ? withoutType(value) : value;
  // `node:sqlite` would store 7 as 7.0.
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return BigInt(value as number);
  return typeof value === 'number' ? value : JSON.stringify(value);
}

const withLeaves = (row: Row): Row => ({
  [documentColumn]: row,
  ...Object.fromEntries(leavesOf(row, '', 0)),
  ...row,
});

/** A table that hasn't changed is the same object in the next snapshot. */
const contents = new WeakMap<Table['rows'], Content>();

export function contentOf(table: Table): Content {
  const known = contents.get(table.rows);
  if (known !== undefined) return known;
  if (table.rows.size > rowsMax)
    throw new Error(`${table.name} has ${table.rows.size} rows, and an invariant reads at most ${rowsMax} of a table`);
  const rows = [...allRows(table).values()].map((row) => (table.columns === undefined ? withLeaves(row) : row));
  const names = table.columns ?? [documentColumn, ...rows.flatMap(Object.keys)];
  // SQLite takes `Name` and `name` for one column.
  const columns = [...new Map(names.map((name) => [name.toLowerCase(), name])).values()];
  // A form has its numbers as text.
  const isNumeric = (column: string): boolean =>
    table.kind === 'call' || rows.some((row) => typeof row[column] === 'number');
  const content = {
    columns,
    numeric: columns.filter(isNumeric),
    rows: rows.map((row) => columns.map((column) => cellOf(row[column]))),
  };
  contents.set(table.rows, content);
  return content;
}

/** Dots and slashes are alike, and the store, the database, the schema and the start of a route may be left out. */
function sourcesNamed(wanted: string, names: readonly string[]): readonly string[] {
  const plain = (name: string): string => name.toLowerCase().replaceAll('/', '.');
  const same = names.filter((name) => plain(name) === plain(wanted));
  const [, host, route] = /^([^/]+\/)(.*)/.exec(wanted) ?? [];
  const isMeant = (name: string): boolean =>
    plain(name).endsWith(`.${plain(wanted)}`) ||
    (host !== undefined && name.startsWith(host) && name.endsWith(`/${route}`));
  return same.length > 0 ? same : names.filter(isMeant);
}

/** Such as the refunds of a provider, which no run without faults calls. */
function isOfStandIn(name: string, routes: Routes): boolean {
  const [host = '', ...segments] = name.split('/');
  const last = segments.findLast((one) => !one.startsWith(':'));
  const own = routes.get(host);
  return (
    own !== undefined &&
    (last === 'mails' || own.some((route) => /\*/.test(route) || route.split('/').includes(last ?? '*')))
  );
}

/**
 * Only SQLite knows what a query names, so it is asked until nothing is missing. Throws what is wrong with the query.
 */
export function shapesFor(sql: string, snapshot: Snapshot, routes: Routes): readonly Shape[] {
  const tables = new Map(tablesIn(snapshot).map((table) => [table.name, table]));
  const shapes: Shape[] = [];
  const add = (schema: string | undefined, name: string, source: string): void => {
    const table = tables.get(source);
    shapes.push({ schema, name, source, columns: table ? contentOf(table).columns : [documentColumn] });
  };
  for (let error = errorOf(sql, shapes); error !== undefined; error = errorOf(sql, shapes)) {
    const [, missing, wanted = ''] = /^no such (table|column): "?([^"]+?)"?(?: - should .*)?$/.exec(error) ?? [];
    if (missing === 'table') {
      const source = sourceOf(wanted, [...tables.keys()], snapshot, routes);
      // The error doesn't say whether the dot stood between two names, or in a quoted one.
      const [schema, ...rest] = sql.toLowerCase().includes(`"${wanted.toLowerCase()}"`) ? [] : wanted.split('.');
      const name = rest.length > 0 ? rest.join('.') : wanted;
      if (
        shapes.some(
          (one) => one.source === source && one.name === name && (one.schema === undefined) === (rest.length === 0),
        )
      )
        throw new Error(`${error}; write its name in double quotes`);
      add(rest.length > 0 ? schema : undefined, name, source);
      // Or the bare name would mean the table of that schema.
      if (rest.length > 0 && tables.has(name) && !shapes.some((one) => one.schema === undefined && one.name === name))
        add(undefined, name, name);
      continue;
    }
    // A table without a schema shows its columns only with its first row.
    const column = sql.includes(`"${wanted}"`) ? wanted : wanted.replace(/^[^.]*\./, '');
    const isOpen = ({ source, columns }: Shape): boolean =>
      tables.get(source)?.columns === undefined && !tables.get(source)?.rows.size && !columns.includes(column);
    const at = missing === 'column' ? shapes.findIndex(isOpen) : -1;
    const open = shapes[at];
    if (open === undefined)
      throw new Error(missing === 'column' ? `${error}; ${columnsInWords(shapes, tables)}` : error);
    shapes[at] = { ...open, columns: [...open.columns, column] };
  }
  return shapes;
}

function errorOf(sql: string, shapes: readonly Shape[]): string | undefined {
  using database = openDatabase(shapes, new Map());
  try {
    const { sourceSQL, expandedSQL } = database.prepare(sql);
    // It would be NULL, and so match no row.
    return sourceSQL === expandedSQL ? undefined : 'it has a parameter; write the value itself';
  } catch (error) {
    return messageOf(error).replace(/^not authorized$/, 'an invariant only reads');
  }
}

function sourceOf(wanted: string, names: readonly string[], { unread }: Snapshot, routes: Routes): string {
  const [source, ...others] = sourcesNamed(wanted, names);
  if (others.length > 0) throw new Error(`${wanted} may be ${[source, ...others].map(asWritten).join(' or ')}`);
  if (source !== undefined || isOfStandIn(wanted, routes)) return source ?? wanted;
  const lost = unread.find(({ name }) => sourcesNamed(wanted, [name]).length > 0);
  if (lost !== undefined) throw new Error(`${lost.name} can't be read: ${lost.reason}`);
  const existing = names.toSorted().map(asWritten).join(', ') || 'none';
  throw new Error(`no such table: ${wanted}; the tables that exist and aren't ignored are ${existing}`);
}

const asWritten = (name = ''): string => (/^\w+(?:\.\w+)?$/.test(name) ? name : `"${name}"`);

const columnsInWords = (shapes: readonly Shape[], tables: ReadonlyMap<string, Table>): string =>
  [...new Set(shapes.map(({ source }) => source))]
    .flatMap((source) => tables.get(source) ?? [])
    .map((table) => `${asWritten(table.name)} has ${contentOf(table).columns.join(', ')}`)
    .join('; ');
