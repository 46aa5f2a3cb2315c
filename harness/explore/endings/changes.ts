/** The difference between two snapshots, with the values taken out that are new in every journey. */
import { isDeepStrictEqual } from 'node:util';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import { masked } from '../../../proxy/index.ts';
import type { Row, Snapshot, Table } from '../../stores/state.ts';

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
  const byName = ({ tables }: Snapshot): Map<string, Table> => new Map(tables.map((table) => [table.name, table]));
  const [old, now] = [byName(before), byName(after)];
  const changes: Change[] = [];
  for (const [table, { kind }] of new Map([...old, ...now])) {
    const [was, is] = [old.get(table)?.rows, now.get(table)?.rows];
    if (kind === 'topic') {
      if (is?.size !== was?.size) changes.push({ table, kind, key: '', is: 'added', cells: new Map() });
      continue;
    }
    for (const [key, row] of is ?? []) {
      const earlier = was?.get(key);
      if (earlier === undefined) changes.push({ table, kind, key, is: 'added', cells: cellsOf({}, row) });
      else if (!isDeepStrictEqual(earlier, row))
        changes.push({ table, kind, key, is: 'changed', cells: cellsOf(earlier, row) });
    }
    // Keys of a cache go by themselves.
    for (const [key, row] of kind === 'cache' ? [] : (was ?? []))
      if (is?.has(key) !== true) changes.push({ table, kind, key, is: 'removed', cells: cellsOf({}, row) });
  }
  return changes.filter(({ is, cells }) => is !== 'changed' || cells.size > 0);
}

function cellsOf(before: Row, after: Row): ReadonlyMap<string, string> {
  const [old, now] = [new Map(leavesOf(before, '', 0)), new Map(leavesOf(after, '', 0))];
  const cells = new Map<string, string>();
  for (const column of new Set([...now.keys(), ...old.keys()])) {
    const [was, is = null] = [old.get(column), now.get(column)];
    if (was === is) continue;
    const difference = typeof was === 'number' && typeof is === 'number' ? Number((is - was).toFixed(6)) : undefined;
    cells.set(
      column,
      difference === undefined ? String(is).replace(fresh, '*') : `${difference > 0 ? '+' : ''}${difference}`,
    );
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

/** The effects at stand-ins, as one table for each path. */
export function tablesOfCalls(calls: readonly StandInCall[]): readonly Table[] {
  const tables = new Map<string, Map<string, Row>>();
  for (const { isEffect, standIn, method, path, headers, body, id } of calls) {
    if (!isEffect) continue;
    const name = standIn + masked(path.split('?')[0] ?? '', '/').text;
    const isForm = headers['content-type']?.includes('urlencoded') === true;
    const content = isForm ? Object.fromEntries(new URLSearchParams(body)) : parsed(body);
    const row = { ...(method === 'POST' ? {} : { method }), ...(typeof content === 'object' ? content : { body }) };
    // To repeat these is right, by RFC 9110.
    const key = method === 'PUT' || method === 'DELETE' ? `${method} ${path} ${body}` : id;
    tables.set(name, (tables.get(name) ?? new Map<string, Row>()).set(key, row));
  }
  return [...tables].map(([name, rows]) => ({ name, kind: 'rows', rows }));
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
