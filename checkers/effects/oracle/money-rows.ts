/** Money in a system's own tables. Only names show that a row is money, which adds promises to the others. */
import { type Effect, isNewRecord, lineOf } from '../model/index.ts';
import {
  matters,
  namesAmount,
  namesLog,
  namesMoney,
  namesNotice,
  namesOtherThanTaking,
  namesPurchase,
  namesRepayment,
} from '../policy/index.ts';
import { isStoredAsFailed } from './payments.ts';

export const amountsOf = (row: Effect): readonly number[] =>
  isNewRecord(row) ? [...row.cells].flatMap(([column, value]) => (namesAmount(column) && Number(value)) || []) : [];

/** A hold or a check has an amount too, and takes nothing. */
export const isPayment = (row: Effect): boolean =>
  namesMoney(row.table) &&
  !namesOtherThanTaking(`/${row.table}`) &&
  !namesRepayment(row.table) &&
  amountsOf(row).length > 0;

/** By its table, or by a value such as `kind=refund`. */
export const saysRepaid = (row: Effect): boolean => isNewRecord(row) && namesRepayment(lineOf(row));

/** A second fault rightly adds a second entry to a log, or a second failed attempt. */
export const isMovement = (row: Effect): boolean =>
  (namesMoney(row.table) || namesRepayment(row.table)) &&
  !(namesLog(row.table) || namesNotice(row.table) || isStoredAsFailed(row));

export const isFailedPurchase = (row: Effect): boolean => isStoredAsFailed(row) && namesPurchase(row.table);

/** An order that says `refunded` has an amount too, but only the refund itself returns it. */
export const isOnlyPurchase = ({ table }: Effect): boolean => namesPurchase(table) && !namesMoney(table);

export const isLastingRecord = (row: Effect): boolean => isNewRecord(row) && matters(row);
