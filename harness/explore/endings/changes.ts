/** The difference between two snapshots, with the values taken out that are new in every journey. */
import { isDeepStrictEqual } from 'node:util';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import { mailMethod } from '../../../core/evidence/mails.ts';
import { masked } from '../../../proxy/index.ts';
import type { Row, Snapshot, Table } from '../../stores/state.ts';
import { tablesOfMails } from './mails.ts';
import { differenceOf } from './numbers.ts';

export interface Change {
  readonly table: string;
  readonly kind: Table['kind'];
  readonly key: string;
  readonly is: 'added' | 'changed' | 'removed';
  /** By column, with dots for what is nested. Of a changed row only those that differ, and numbers as differences. */
  readonly cells: ReadonlyMap<string, string>;
}

const depthMax = 4;
const fresh =
  /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|s0[\da-f]{14}|[\da-f]{24,}|\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-][\d:]+)?)?/gi;
const yearS = 366 * 86_400;

export function changesBetween(before: Snapshot, after: Snapshot): readonly Change[] {
  const [old, now] = [byId(before), byId(after)];
  return [...new Map([...old, ...now])]
    .flatMap(([id, table]) => changesOf(table, old.get(id)?.rows ?? new Map(), now.get(id)?.rows ?? new Map()))
    .filter(({ is, cells }) => is !== 'changed' || cells.size > 0);
}

/** A stream of Redis is there twice: as the store has it, and as the traffic shows it. */
function byId({ tables }: Snapshot): ReadonlyMap<string, Table> {
  const named = new Map<string, Table>();
  for (const table of tables) {
    const id = `${table.kind} ${table.name}`;
    const other = named.get(id);
    named.set(id, other === undefined ? table : { ...table, rows: new Map([...other.rows, ...table.rows]) });
  }
  return named;
}

function changesOf({ name: table, kind, isKeyless }: Table, was: Table['rows'], is: Table['rows']): readonly Change[] {
  if (kind === 'topic')
    return [...is.keys()].some((key) => !was.has(key)) ? [{ table, kind, key: '', is: 'added', cells: new Map() }] : [];
  // Keys of a cache go by themselves.
  const gone = new Map(kind === 'cache' ? [] : [...was].filter(([key]) => !is.has(key)));
  const changes: Change[] = [];
  for (const [key, row] of is) {
    const earlier = was.get(key) ?? (isKeyless ? takeEarlierForm(gone, row) : undefined);
    if (earlier === undefined) changes.push({ table, kind, key, is: 'added', cells: cellsOf({}, row) });
    else if (!isDeepStrictEqual(earlier, row))
      changes.push({ table, kind, key, is: 'changed', cells: cellsOf(earlier, row) });
  }
  for (const [key, row] of gone) changes.push({ table, kind, key, is: 'removed', cells: cellsOf({}, row) });
  return changes;
}

/** Without a key, a balance that has moved looks like one row less and one more. They differ only in numbers. */
function takeEarlierForm(gone: Map<string, Row>, row: Row): Row | undefined {
  const differing = (other: Row): readonly string[] =>
    Object.keys(row).filter((column) => !isDeepStrictEqual(row[column], other[column]));
  const [nearest] = [...gone]
    .filter(([, other]) => differing(other).every((column) => differenceOf(other[column], row[column]) !== undefined))
    .sort(([, a], [, b]) => differing(a).length - differing(b).length);
  if (nearest !== undefined) gone.delete(nearest[0]);
  return nearest?.[1];
}

function cellsOf(before: Row, after: Row): ReadonlyMap<string, string> {
  const [old, now] = [new Map(leavesOf(before, '', 0)), new Map(leavesOf(after, '', 0))];
  const cells = new Map<string, string>();
  for (const column of new Set([...now.keys(), ...old.keys()])) {
    const [was, is = null] = [old.get(column), now.get(column)];
    if (was !== is) cells.set(column, differenceOf(was, is) ?? String(is).replace(fresh, '*'));
  }
  return cells;
}

/** Without nulls. JSON in a string is opened, or one id in it would mask all of it. */
function leavesOf(given: unknown, path: string, depth: number): readonly [string, unknown][] {
  const value = typeof given === 'string' && /^[[{]/.test(given) ? (parsed(given) ?? given) : given;
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object')
    return [[path, isTime(Number(value)) && !/amount|balance|cents|stock/i.test(path) ? '*' : value]];
  if (depth === depthMax) return [[path, JSON.stringify(value)]];
  return Object.entries(value).flatMap(([name, inner]) =>
    leavesOf(inner, `${path}${path && '.'}${name.replace(fresh, '*').replace(/[\s=]/g, '_')}`, depth + 1),
  );
}

/** Seconds since 1970, or a finer unit. Runs within one second would not show that it varies. */
const isTime = (value: number): boolean =>
  [1, 1e3, 1e6, 1e9].some((unit) => Math.abs(value / unit - Date.now() / 1000) < yearS);

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The effects at stand-ins, as one table for each path, and the mails. */
export function tablesOfCalls(calls: readonly StandInCall[]): readonly Table[] {
  const tables = new Map<string, Map<string, Row>>();
  for (const { isEffect, standIn, method, path, headers, body, id } of calls) {
    if (!isEffect || method === mailMethod) continue;
    const name = standIn + masked(path.split('?')[0] ?? '', '/').text;
    const isForm = headers['content-type']?.includes('urlencoded') === true;
    const content = isForm ? Object.fromEntries(new URLSearchParams(body)) : parsed(body);
    const row = { ...(method === 'POST' ? {} : { method }), ...(typeof content === 'object' ? content : { body }) };
    // To repeat these is right, by RFC 9110.
    const key = method === 'PUT' || method === 'DELETE' ? `${method} ${path} ${body}` : id;
    tables.set(name, (tables.get(name) ?? new Map<string, Row>()).set(key, row));
  }
  return [...[...tables].map(([name, rows]): Table => ({ name, kind: 'rows', rows })), ...tablesOfMails(calls)];
}

/** `ids`: values by their names. */
export function withNames(changes: readonly Change[], ids: ReadonlyMap<string, string>): readonly Change[] {
  const named = (text: string): string =>
    [...ids].reduce((now, [name, id]) => now.replaceAll(id, () => `$${name}`), text);
  return changes.map((change) => ({
    ...change,
    cells: new Map([...change.cells].map(([column, value]) => [named(column), named(value)])),
  }));
}
