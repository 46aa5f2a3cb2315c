/** A call whose response was lost, its retry, and the one row that both have left. */

import { namesMoney, namesNotice, namesRepayment } from '../../../../../checkers/effects/index.ts';
import type { RepeatedCallExample } from '../../../../../core/evidence/proof-examples.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clipped, type Exchange, shown } from './exchanges.ts';

export interface NewRow {
  readonly table: string;
  readonly row: Readonly<Record<string, unknown>>;
}

const callsMax = 3;
const columnsMax = 6;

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
  const { table, row } = found;
  const cells = Object.entries(row).filter(([, value]) => value !== null && value !== undefined);
  return {
    is: 'repeated call',
    calls: calls.map((call) => ({
      ...shown(call),
      ...defined({ idempotencyKey: call.record.idempotencyKey }),
      afterMs: Math.round(msOf(call.record.receivedAt - receivedAt)),
    })),
    table,
    row: Object.fromEntries(cells.slice(0, columnsMax).map(([column, value]) => [column, clipped(textOf(value))])),
    of: namesRepayment(`${table} ${name}`) ? 'compensation' : namesMoney(table) ? 'money' : 'record',
  };
}

/** Without the mark that a snapshot gives a time. */
const textOf = (value: unknown): string =>
  typeof value === 'object' ? JSON.stringify(value) : String(value).replace(/^@(?=\d{4}-)/, '');

/**
 * A customer may have several rows in that table, as for two orders. That of the call has the most of its values. If
 * two have as many, nothing shows that there is only one.
 */
function rowOf(calls: readonly Exchange[], all: readonly NewRow[]): NewRow | undefined {
  const text = calls.map(({ sent, received }) => sent + received).join();
  const records = all.filter(({ table }) => !namesNotice(table));
  const { table } = records.find((one) => namesMoney(one.table)) ?? records[0] ?? {};
  const rows = records.filter((one) => one.table === table);
  const scoreOf = ({ row }: NewRow): number => Object.values(row).filter((one) => text.includes(textOf(one))).length;
  const [best, other] = rows.filter((one) => scoreOf(one) === maxOf(rows.map(scoreOf)));
  return other === undefined ? best : undefined;
}
