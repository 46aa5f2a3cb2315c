/** The role of a row or a call, and of its state. */
import { type Effect, type Form, lineOf, type RowRole, type StateRole } from '../model/index.ts';
import {
  isAtPaymentProvider,
  isDeadJob,
  isDebit,
  isSuspectedTable,
  libraryOf,
  namesDecline,
  namesEnd,
  namesFinish,
  namesHold,
  namesJob,
  namesMoney,
  namesNotice,
  namesOtherThanTaking,
  namesOutbox,
  namesPart,
  namesPurchase,
  namesQuery,
  namesQueue,
  namesRefund,
  namesRepayment,
  namesShipment,
  namesTaking,
  namesWaiting,
  opensPaymentPage,
  stateNamed,
} from '../policy/index.ts';
import { hasColumn, roleOfColumn } from './columns.ts';

/** A row whose kind isn't known is taken for one of a table. */
type Row = Form & Partial<Pick<Effect, 'kind'>>;

/** Each look asks about the same rows many times. */
const known = new WeakMap<Row, RowRole>();

export function roleOf(row: Row): RowRole {
  const role = known.get(row) ?? ofEntry(row, ofTable(row));
  known.set(row, role);
  return role;
}

export const hasRole = (row: Row, ...roles: readonly RowRole[]): boolean => roles.includes(roleOf(row));

export const isMoney = (row: Row): boolean => hasRole(row, 'money', 'refund', 'transfer');

/** It is money, or has moved a balance or an amount. */
export const holdsMoney = (row: Row): boolean =>
  isMoney(row) || hasColumn(row, 'balance') || (row.is === 'changed' && hasColumn(row, 'amount'));

/** A customer can do without a notice or a query, and a second one does no harm. */
export const matters = (row: Row): boolean => !hasRole(row, 'notice', 'query');

function ofTable(row: Row): RowRole {
  const { kind, table, roles } = row;
  if (roles?.row !== undefined) return roles.row;
  if (kind === 'mail') return 'notice';
  if (kind === 'call') return ofCall(row);
  if (kind === 'queue') return 'job';
  if (kind === 'cache' || isSuspectedTable(table)) return 'bookkeeping';
  const isOfMoney = namesMoney(table) || namesRefund(table);
  if (namesNotice(table)) return isOfMoney && hasColumn(row, 'amount') ? 'transfer' : 'notice';
  if (kind === 'topic') return 'notice';
  if (namesJob(table)) return 'job';
  if (namesRefund(table)) return 'refund';
  if (isOfMoney) return namesOtherThanTaking(`/${table}`) ? 'transfer' : 'money';
  if (isDebit(row)) return 'transfer';
  if (namesPurchase(table)) return 'purchase';
  return ofGoods(table) ?? (namesPart(table) ? 'part' : 'record');
}

function ofCall(call: Row): RowRole {
  const { table } = call;
  if (namesQuery(table)) return 'query';
  if (namesRefund(table)) return 'refund';
  if (isTaking(call)) return 'money';
  if (namesMoney(table) || isAtPaymentProvider(table)) return 'transfer';
  return namesNotice(table) ? 'notice' : (ofGoods(table) ?? 'record');
}

const ofGoods = (table: string): RowRole | undefined =>
  namesHold(table) ? 'hold' : namesShipment(table) ? 'delivery' : undefined;

const isTaking = (call: Row): boolean =>
  isAtPaymentProvider(call.table) && hasColumn(call, 'amount')
    ? !namesOtherThanTaking(call.table)
    : namesTaking(call.table);

/** In a table of money, a single row may do something else than the others. */
function ofEntry(row: Row, role: RowRole): RowRole {
  if (role !== 'money' && role !== 'transfer') return role;
  if (row.cells.entries().some(([column, value]) => roleOfColumn(row, column) === 'code' && namesRefund(value)))
    return 'refund';
  const line = lineOf(row);
  const takesNothing = / (?:amount=0|capture=false|capture_method=manual|reply=unseen)(?: |$)/.test(line);
  return row.kind === 'call' && (takesNothing || opensPaymentPage(line)) ? 'transfer' : role;
}

/** Its name speaks of money or a purchase, though it may be only a log or a cache of that. */
export const mayBeOfMoney = ({ table }: Row): boolean => namesMoney(table) || namesPurchase(table);

/** A query by its route, which is where a payment could be. */
export const mayTakeMoney = (call: Row): boolean =>
  roleOf(call) === 'query' && (isAtPaymentProvider(call.table) || namesTaking(call.table));

/** It may stand for money that the customer gets back, as a voucher or a case for the accountant does. */
export const mayRepay = (row: Row): boolean =>
  row.kind !== 'mail' && (roleOf(row) === 'refund' || stateOf(row) === 'undone' || namesRepayment(lineOf(row)));

export function stateOf(row: Row): StateRole | undefined {
  if ((row.kind ?? 'rows') !== 'rows') return undefined;
  const states = [...row.cells].map(
    ([column, value]) =>
      row.roles?.states?.get(`${column}=${value}`) ??
      (roleOfColumn(row, column) === 'state' ? stateNamed(value) : undefined),
  );
  return (['failed', 'undone', 'paid'] as const).find((state) => states.includes(state));
}

/** It has no state, or only such as say that it is through. */
export const isFinished = (row: Row): boolean =>
  [...row.cells].every(
    ([column, value]) =>
      roleOfColumn(row, column) !== 'state' ||
      ['paid', 'undone'].includes(row.roles?.states?.get(`${column}=${value}`) ?? stateNamed(value) ?? '') ||
      namesFinish(value),
  );

/** A message or a job that its queue has not given up. */
export const mayStillRun = (job: Row): boolean =>
  job.kind === 'queue' && !(libraryOf(job.table) && isDeadJob({ ...job, key: '' }));

/** A new row without a time that lies hours or days ahead, as that of a reminder does. */
const isDueRow = ({ kind, is, cells }: Row): boolean =>
  kind === 'rows' &&
  is === 'added' &&
  ![...cells].some(([column, value]) => /^\+\d+[hd]$/.test(value) && !namesEnd(column));

/** Its table and its state say that a worker is still to take it. */
export const isPendingJob = (row: Row): boolean =>
  isDueRow(row) && namesQueue(row.table) && statesOf(row).some(namesWaiting);

/** It has no state that could tell whether it was sent. */
export const isInOutbox = (row: Row): boolean => isDueRow(row) && namesOutbox(row.table) && statesOf(row).length === 0;

const statesOf = (row: Row): readonly string[] =>
  [...row.cells].flatMap(([column, value]) => (roleOfColumn(row, column) === 'state' ? value : []));

/** Of a row or a response. */
export const saysDeclined = namesDecline;
