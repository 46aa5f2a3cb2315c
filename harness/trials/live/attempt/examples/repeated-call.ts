/** A call whose response was lost, its retry, and the one row that both have left. */

import { namesRepayment, type RowRole } from '../../../../../checkers/effects/index.ts';
import { clipped } from '../../../../../core/evidence/excerpts.ts';
import type { RepeatedCallExample } from '../../../../../core/evidence/proof-examples.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { type Exchange, shown } from './exchanges.ts';

export interface NewRow {
  readonly table: string;
  readonly row: Readonly<Record<string, unknown>>;
  readonly role: RowRole;
}

const callsMax = 3;
const columnsMax = 6;
const ofMoney: readonly RowRole[] = ['money', 'refund', 'transfer'];
/** Each call may leave such a row, so one of them would prove nothing. */
const incidental: readonly RowRole[] = ['notice', 'query', 'job', 'bookkeeping'];

/** `lost`: its response was lost. `rows`: those that its customer has got in the tables which such a call writes. */
export function repeatedCallIn(
  exchanges: readonly Exchange[],
  lost: Exchange,
  rows: readonly NewRow[],
): RepeatedCallExample | undefined {
  const { name, path, requestDigest, journeys, receivedAt } = lost.record;
  const calls = exchanges.filter(
    ({ record }) =>
      record.receivedAt >= receivedAt &&
      record.forwardedAt !== undefined &&
      [record.path, record.requestDigest, record.journeys?.[0]].join() === [path, requestDigest, journeys?.[0]].join(),
  );
  const found = rowOf(calls, rows);
  if (calls.length < 2 || calls.length > callsMax || found === undefined) return undefined;
  const { table, row, role } = found;
  const cells = Object.entries(row)
    .filter(([, value]) => value !== null && value !== undefined)
    .sort(([, a], [, b]) => Number(isTime(a)) - Number(isTime(b)));
  const isRepayment = role === 'refund' || namesRepayment(`${table} ${name}`);
  return {
    is: 'repeated call',
    calls: calls.map((call) => ({
      ...shown(call),
      ...defined({ idempotencyKey: call.record.idempotencyKey }),
      afterMs: Math.round(msOf(call.record.receivedAt - receivedAt)),
    })),
    table,
    row: Object.fromEntries(cells.slice(0, columnsMax).map(([column, value]) => [column, clipped(textOf(value))])),
    of: isRepayment ? 'compensation' : ofMoney.includes(role) ? 'money' : 'record',
  };
}

/** A snapshot marks a time with `@`. */
const isTime = (value: unknown): boolean => typeof value === 'string' && /^@\d{4}-/.test(value);
const textOf = (value: unknown): string =>
  typeof value === 'object' ? JSON.stringify(value) : String(value).slice(Number(isTime(value)));

/**
 * A customer may have several rows in that table, as for two orders. That of the call has the most of its values. If
 * two have as many, nothing shows that there is only one.
 */
function rowOf(calls: readonly Exchange[], all: readonly NewRow[]): NewRow | undefined {
  const text = calls.map(({ sent, received }) => sent + received).join();
  const records = all.filter(({ role }) => !incidental.includes(role));
  const { table } = records.find(({ role }) => ofMoney.includes(role)) ?? records[0] ?? {};
  const rows = records.filter((one) => one.table === table);
  const scoreOf = ({ row }: NewRow): number => Object.values(row).filter((one) => text.includes(textOf(one))).length;
  const [best, other] = rows.filter((one) => scoreOf(one) === maxOf(rows.map(scoreOf)));
  return other === undefined ? best : undefined;
}
