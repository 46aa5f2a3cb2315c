/** The difference between two snapshots, with the values taken out that are new in every journey. */
import { isDeepStrictEqual } from 'node:util';
import type { Change, Cursor } from '../../../checkers/effects/index.ts';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import { mailMethod } from '../../../core/evidence/mails.ts';
import { masked } from '../../../proxy/index.ts';
import {
  allRows,
  anyTime,
  differingRows,
  isTypedTime,
  type Row,
  type Snapshot,
  type Table,
  withoutAgeing,
} from '../../system/index.ts';
import { cursorsAmong } from './cursors.ts';
import { epochOf } from './epochs.ts';
import { tablesOfMails } from './mails.ts';
import { differenceOf } from './numbers.ts';
import { hasSlid, offsetOf, type Period, stepBetween, tickMsOf, timeOf, yearMs } from './offsets.ts';
import { byColumn, type RowDifference, type Values } from './row-difference.ts';

const depthMax = 4;
const freshId = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|s0[\da-f]{14}|[\da-f]{24,}/gi;
const isoTime = /\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-][\d:]+)?)?/;
/** The pages of a stand-in have another port in each lane. */
const portOfPage = /(?<=127\.0\.0\.1:)\d+(?=\/\w+\.stripe\.com\/)/;
const fresh = new RegExp(`${freshId.source}|${portOfPage.source}|${isoTime.source}`, 'gi');

/** When a row was written, if that is known better. After an hour of load, `+2h` would be `+3h`. */
type PeriodOf = (row: Pick<Change, 'table' | 'key'>) => Period | undefined;

export const changesBetween = (before: Snapshot, after: Snapshot): readonly Change[] =>
  new ChangesSince(before).until(after)();

/**
 * For many looks from one snapshot. A new row that has stayed as it was gives the very same change again, so that a
 * look late in a load costs little more than an early one.
 */
export class ChangesSince {
  readonly #before: Snapshot;
  /** By table and key. */
  readonly #newRows = new Map<string, { readonly row: Row; readonly values: RowDifference['values'] }>();
  readonly #changes = new WeakMap<RowDifference['values'], Map<string, Change>>();

  constructor(before: Snapshot) {
    this.#before = before;
  }

  until(after: Snapshot): (periodOf?: PeriodOf) => readonly Change[] {
    const toMs = after.atMs ?? Date.now();
    const whole = { fromMs: this.#before.atMs ?? toMs, toMs };
    const differences = this.#differencesTo(after);
    const cursorsOf = cursorsAmong(differences);
    return (periodOf) =>
      differences
        .map((difference): Change => {
          const { table, key, is, values } = difference;
          const period = periodOf?.({ table: table.name, key });
          const name = `${is} ${period?.fromMs} ${period?.toMs}`;
          const known = this.#changes.get(values) ?? new Map<string, Change>();
          const change = known.get(name) ?? changeOf(difference, period ?? whole, toMs, cursorsOf(difference));
          this.#changes.set(values, known.set(name, change));
          return change;
        })
        .filter(({ is, cells, epochs }) => is !== 'changed' || cells.size > 0 || epochs !== undefined);
  }

  #differencesTo(after: Snapshot): readonly RowDifference[] {
    const before = this.#before;
    const [old, now] = [byId(before), byId(after)];
    const unread = new Set(
      [...before.unread, ...after.unread].flatMap(({ name, isTooLarge }) => (isTooLarge ? name : [])),
    );
    return [...new Map([...old, ...now])]
      .filter(([, { name }]) => !unread.has(name))
      .flatMap(([id, table]) => {
        const [was, is] = differingRows(old.get(id), now.get(id));
        return differencesOf(table, was, is, (key, earlier, given) => {
          const row = withoutAgeing(after, table.name, key, given);
          if (earlier === undefined) return this.#valuesOfNew(`${id}\n${key}`, row);
          return valuesOf(withoutAgeing(before, table.name, key, earlier), row);
        });
      });
  }

  #valuesOfNew(place: string, row: Row): RowDifference['values'] {
    const known = this.#newRows.get(place);
    if (known !== undefined && isDeepStrictEqual(known.row, row)) return known.values;
    const values = valuesOf({}, row);
    this.#newRows.set(place, { row, values });
    return values;
  }
}

function changeOf(
  { table, key, is, values, messages, published }: RowDifference,
  period: Period,
  nowMs: number,
  cursors: ReadonlyMap<string, Cursor>,
): Change {
  const freshIds = byColumn(values, (value) => String(value.is).match(freshId)?.join());
  const appointments = byColumn(values, (value, column) => {
    const ms = timeOf(value.is, column, period)?.ms ?? 0;
    return ms > nowMs && ms % 60_000 === 0 ? `minute-${ms / 60_000}` : undefined;
  });
  const epochs = byColumn(values, (value, column) => epochOf(value, column, period));
  return {
    table: table.name,
    kind: table.kind,
    key,
    is,
    cells: byColumn(values, (value, column) => cellOf(value, column, period)),
    ...(cursors.size > 0 && { cursors }),
    ...(epochs.size > 0 && { epochs }),
    ...(freshIds.size > 0 && { freshIds }),
    ...(appointments.size > 0 && { appointments }),
    ...(messages !== undefined && { messages }),
    ...(published !== undefined && { published }),
  };
}

/** A stream of Redis is there twice: as the store has it, and as the traffic shows it. */
function byId({ tables }: Snapshot): ReadonlyMap<string, Table> {
  const named = new Map<string, Table>();
  for (const table of tables) {
    const id = `${table.kind} ${table.name}`;
    const other = named.get(id);
    named.set(id, other === undefined ? table : { ...table, rows: new Map([...allRows(other), ...allRows(table)]) });
  }
  return named;
}

function differencesOf(
  table: Table,
  was: ReadonlyMap<string, Row>,
  is: ReadonlyMap<string, Row>,
  valuesAt: (key: string, earlier: Row | undefined, row: Row) => RowDifference['values'],
): readonly RowDifference[] {
  const { kind, isKeyless } = table;
  if (kind === 'topic') {
    const keys = [...is.keys()].filter((key) => !was.has(key));
    // The traffic numbers its messages.
    const [messages, published] = [keys.length, keys.filter((key) => /^\d+$/.test(key)).length];
    const counts = { messages, ...(published < messages && { published }) };
    return messages === 0 ? [] : [{ table, key: '', is: 'added', values: new Map(), ...counts }];
  }
  // Keys of a cache go by themselves.
  const gone = new Map(kind === 'cache' ? [] : [...was].filter(([key]) => !is.has(key)));
  const differences: RowDifference[] = [];
  for (const [key, row] of is) {
    const earlier = was.get(key) ?? (isKeyless ? takeEarlierForm(gone, row) : undefined);
    if (earlier === undefined) differences.push({ table, key, is: 'added', values: valuesAt(key, undefined, row) });
    else if (!isDeepStrictEqual(earlier, row))
      differences.push({ table, key, is: 'changed', values: valuesAt(key, earlier, row) });
  }
  for (const [key, row] of gone) differences.push({ table, key, is: 'removed', values: valuesAt(key, undefined, row) });
  return differences;
}

/**
 * Without a key, a balance that has moved looks like one row less and one more. They differ only in numbers and times.
 */
function takeEarlierForm(gone: Map<string, Row>, row: Row): Row | undefined {
  const differing = (other: Row): readonly string[] =>
    Object.keys(row).filter((column) => !isDeepStrictEqual(row[column], other[column]));
  const hasMoved = (was: unknown, is: unknown): boolean =>
    differenceOf(was, is) !== undefined || (isTypedTime(was) && isTypedTime(is));
  const [nearest] = [...gone]
    .filter(([, other]) => differing(other).every((column) => hasMoved(other[column], row[column])))
    .sort(([, a], [, b]) => differing(a).length - differing(b).length);
  if (nearest !== undefined) gone.delete(nearest[0]);
  return nearest?.[1];
}

function valuesOf(before: Row, after: Row): RowDifference['values'] {
  const old = new Map(leavesOf(before, '', 0));
  const now = new Map(leavesOf(after, '', 0));
  const values = new Map<string, Values>();
  for (const column of new Set([...now.keys(), ...old.keys()])) {
    const was = old.get(column);
    const is = now.get(column) ?? null;
    if (was !== is) values.set(column, { was, is });
  }
  return values;
}

/** `undefined`: no change that counts. */
function cellOf({ was, is }: Values, column: string, period: Period): string | undefined {
  const tickMs = tickMsOf(is, column, period);
  // Like any time that follows the clock, it counts only when it is first set.
  if (tickMs !== undefined) return Math.abs(Number(is) - Number(was)) * tickMs < yearMs ? undefined : anyTime;
  const step = stepBetween(was, is, column, period);
  if (step !== undefined) return step;
  const old = timeOf(was, column, period);
  const now = timeOf(is, column, period);
  if (now === undefined) return differenceOf(was, is) ?? String(is).replace(fresh, '*');
  if (old === undefined || !hasSlid(old, now, period)) return offsetOf(now, period);
  // Accept files know a time in text that was touched as `*`.
  return isTypedTime(is) || Number.isFinite(Number(is)) ? undefined : anyTime;
}

const partsOfTime = ['year', 'month', 'day', 'hour', 'minute'];

/** Its minute would be the same in all fault-free runs, and differ a minute later. */
function timeFromParts(parts: object): string {
  const [year, month, day, hour, minute, second] = [...partsOfTime, 'second'].map((part) =>
    String(Reflect.get(parts, part) ?? 0).padStart(2, '0'),
  );
  return `${year}-${month}-${day}T${hour}:${minute}:${second}`;
}

/** Without nulls. JSON in a string is opened, or one id in it would mask all of it. */
export function leavesOf(given: unknown, path: string, depth: number): readonly [string, unknown][] {
  const value = typeof given === 'string' && /^[[{]/.test(given) ? (parsed(given) ?? given) : given;
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object') return [[path, value]];
  if (partsOfTime.every((part) => Number.isInteger(Reflect.get(value, part)))) return [[path, timeFromParts(value)]];
  if (depth === depthMax) return [[path, JSON.stringify(value, (_, inner) => (isTypedTime(inner) ? anyTime : inner))]];
  return Object.entries(value).flatMap(([name, inner]) =>
    leavesOf(inner, `${path}${path && '.'}${name.replace(fresh, '*').replace(/[\s=]/g, '_')}`, depth + 1),
  );
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export const tableOfCall = (standIn: string, path: string): string =>
  standIn + masked(path.split('?')[0] ?? '', '/').text;

export const tableOfEffect = ({ standIn, path, countsAs }: StandInCall): string =>
  countsAs === undefined ? tableOfCall(standIn, path) : `${standIn}/${countsAs.name}`;

/** The effects at stand-ins, as one table for each path, and the mails. */
export function tablesOfCalls(calls: readonly StandInCall[]): readonly Table[] {
  const tables = new Map<string, Map<string, Row>>();
  for (const call of calls) {
    const { isEffect, countsAs, method, path, headers, body, id } = call;
    if (!isEffect || method === mailMethod || call.mails !== undefined) continue;
    const name = tableOfEffect(call);
    const isForm = headers['content-type']?.includes('urlencoded') === true;
    const content = isForm ? Object.fromEntries(new URLSearchParams(body)) : parsed(body);
    const row = countsAs?.values ?? {
      ...(method === 'POST' ? {} : { method }),
      ...(typeof content === 'object' ? content : { body }),
    };
    // To repeat these is right, by RFC 9110.
    const key = !countsAs && (method === 'PUT' || method === 'DELETE') ? `${method} ${path} ${body}` : id;
    tables.set(name, (tables.get(name) ?? new Map<string, Row>()).set(key, { ...row }));
  }
  return [...[...tables].map(([name, rows]): Table => ({ name, kind: 'call', rows })), ...tablesOfMails(calls)];
}

/** `ids`: values by their names. */
export function withNames(changes: readonly Change[], ids: ReadonlyMap<string, string>): readonly Change[] {
  const named = (text: string): string => withNamesOfIds(text, ids);
  return changes.map((change) => ({
    ...change,
    cells: new Map([...change.cells].map(([column, value]) => [named(column), named(value)])),
  }));
}

export const withNamesOfIds = (text: string, ids: ReadonlyMap<string, string>): string =>
  [...ids].reduce((now, [name, id]) => now.replaceAll(id, () => `$${name}`), text);
