/** The role of a column. */
import { memoized } from '../../../core/util/memoized.ts';
import type { ColumnRole, Form } from '../model/index.ts';
import {
  isSuspectedColumn,
  isWordOf,
  namesAmount,
  namesAppointment,
  namesBalance,
  namesMoment,
  namesNumber,
  namesProgress,
  namesQuantity,
  namesRemark,
  namesState,
  namesStock,
} from '../policy/index.ts';

const byName = memoized((column): ColumnRole => {
  if (isSuspectedColumn(column)) return 'bookkeeping';
  if (namesProgress(column)) return 'state';
  if (namesState(column)) return 'code';
  if (namesAmount(column)) return 'amount';
  if (namesBalance(column)) return 'balance';
  if (namesStock(column)) return 'stock';
  if (namesQuantity(column)) return 'count';
  return namesMoment(column) ? 'stamp' : 'value';
});

export const roleOfColumn = ({ roles }: Pick<Form, 'roles'>, column: string): ColumnRole =>
  roles?.columns?.get(column) ?? byName(column);

export const hasColumn = (row: Form, role: ColumnRole): boolean =>
  row.cells.keys().some((column) => roleOfColumn(row, column) === role);

/** It says what the work has come to. */
export const isOutcome = (row: Pick<Form, 'roles'>, column: string): boolean =>
  !['bookkeeping', 'stamp', 'value'].includes(roleOfColumn(row, column));

/** It only notes why or when something has happened. */
export const isRemark = (row: Form, column: string): boolean => namesRemark(column) && !isOutcome(row, column);

/** Of a `table.column`: no two customers may have the same value there. */
export const belongsToOne = (name: string): boolean => namesNumber(name) || namesAppointment(name);

/**
 * Lower ones tell the rows of a table apart better. `undefined`: it tells little. Entries of accept files have these.
 */
export function placeInBrief([column, value]: readonly [string, string]): number | undefined {
  if (isWordOf(column, 'sort', 'label')) return 0;
  if (isWordOf(column, 'status')) return 1;
  if (value.includes('$')) return 2;
  return namesAmount(column) ? 3 : undefined;
}
