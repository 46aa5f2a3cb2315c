/** Traffic can't tell a log of attempts from a table of payments, so bookkeeping is only suspected, and asked about. */
import { type Effect, isOutside } from '../model/index.ts';
import { isSuspectedColumn, namesCounter, namesDelivery, namesLog } from '../policy/index.ts';
import { roleOfColumn } from './columns.ts';
import { hasRole, isMoney } from './rows.ts';

/**
 * As `table` or `table.column`. Keys that expire are suspected whatever their names are. An outside effect is never
 * one, though a field of it may be. Nor is a job that waits, also if its queue is called `retry`.
 */
export function suspectsIn(effects: readonly Effect[]): readonly string[] {
  const names = effects.flatMap((effect) => {
    const { table, cells } = effect;
    if (!isOutside(effect) && hasRole(effect, 'bookkeeping')) return table;
    return [...cells.keys()].flatMap((one) => (roleOfColumn(effect, one) === 'bookkeeping' ? `${table}.${one}` : []));
  });
  const amounts = names.length === 0 ? [] : amountsIn(effects);
  return [...new Set(names)].filter((name) => !amounts.includes(name));
}

/**
 * What one column loses, another gains: `next_discount=+25` beside `points=-25` is an amount, whatever its name
 * suggests. A counter may match by chance, and so may any step of 1.
 */
function amountsIn(effects: readonly Effect[]): readonly string[] {
  const moves = effects.flatMap(({ table, cells }) =>
    [...cells].flatMap(([column, value]) =>
      /^[+-](?!1$)[\d.]+$/.test(value) && !namesCounter(column) ? { table, column, by: value.slice(1) } : [],
    ),
  );
  const ofRecords = new Set(moves.flatMap(({ column, by }) => (isSuspectedColumn(column) ? [] : by)));
  return moves.flatMap(({ table, column, by }) => (ofRecords.has(by) ? `${table}.${column}` : []));
}

/** Unlike other bookkeeping, such as a table of `versions`, nothing reads it. */
export const isLog = namesLog;

/** It looks like the delivery of a webhook itself, and not like what that has caused. */
export const isLogOfDeliveries = (row: Effect): boolean =>
  namesDelivery(row.table, [...row.cells.keys()]) && !isMoney(row) && !hasRole(row, 'purchase');
