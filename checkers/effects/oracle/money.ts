/**
 * Money that is taken must buy something, or be returned. That holds whatever the customer was told, and also if the
 * customer never comes back.
 */
import { isRead } from '../../../core/evidence/steps.ts';
import { type Effect, isNewRecord, showsProgress } from '../model/index.ts';
import {
  hasColumn,
  hasRole,
  isFinished,
  isMoney,
  matters,
  mayTakeMoney,
  roleOfColumn,
  stateOf,
} from '../roles/index.ts';
import { twinsIn } from './doubles.ts';
import { quantityOf } from './overshoot.ts';
import { effectsOfStep, finalState, stateAfter } from './states.ts';

type State = readonly Effect[];

/** At a provider. */
export const takesMoney = (effect: Effect): boolean => effect.kind === 'call' && hasRole(effect, 'money');

/** A table of money that has no amount by name has it in its numbers. */
export function amountsOf(row: Effect): readonly number[] {
  const role = hasColumn(row, 'amount') || !row.roles?.row || !isMoney(row) ? 'amount' : 'value';
  const own = isNewRecord(row) ? [...row.cells].filter(([column]) => roleOfColumn(row, column) === role) : [];
  return own.flatMap(([, value]) => quantityOf(value) || []);
}

/** At a provider, or in a table of the system. */
export const isPayment = (row: Effect): boolean =>
  hasRole(row, 'money') && (takesMoney(row) || amountsOf(row).length > 0);

export const isRefund = (row: Effect): boolean => isNewRecord(row) && hasRole(row, 'refund') && !isStoredAsFailed(row);

export const isStoredAsFailed = (row: Effect): boolean => stateOf(row) === 'failed';

export const isGivenUp = (row: Effect): boolean => isStoredAsFailed(row) || stateOf(row) === 'undone';

/** Beside a total, a row may have a fee. */
const totalOf = (row: Effect): number | undefined => amountsOf(row).toSorted((a, b) => Math.abs(b) - Math.abs(a))[0];

/** A refund that names no amount returns all. A ledger may instead have the same entry with the other sign. */
function returns(refund: Effect, payment: Effect): boolean {
  const [back, paid] = [totalOf(refund), totalOf(payment)];
  if (!hasRole(refund, 'refund')) return refund.table === payment.table && paid !== undefined && back === -paid;
  const isWhole = back === undefined ? !hasColumn(refund, 'amount') : Math.abs(back) === Math.abs(paid ?? 0);
  return isBeside(payment, refund) && isWhole;
}

/** It isn't merely asked for. If no column is named like its amount, a number in it must still be that of a payment. */
export function isCarriedOut(refund: Effect, payments: State): boolean {
  const numbers = [...refund.cells].flatMap(
    ([column, value]) => (['value', 'count'].includes(roleOfColumn(refund, column)) && quantityOf(value)) || [],
  );
  const isWhole =
    totalOf(refund) !== undefined ||
    numbers.length === 0 ||
    payments.some((one) => numbers.includes(totalOf(one) ?? 0));
  return isWhole && isFinished(refund);
}

const isBeside = (payment: Effect, refund: Effect): boolean =>
  payment.kind === 'call' ? isAtProviderOf(payment, refund) : refund.kind === payment.kind;

export interface Refunds {
  /** The payments that stay, and those that are returned in full. */
  readonly kept: State;
  readonly returned: State;
  /** Those that return one of these, and those that return none. */
  readonly refunds: State;
  readonly unexplained: State;
}

/** Pairs each payment with one refund. Only what is `unfamiliar` can be an entry that takes another back. */
export function refundsIn(effects: State, unfamiliar: State): Refunds {
  const money = effects.filter((one) => (isMoney(one) || mayTakeMoney(one)) && isNewRecord(one));
  const isReversal = (one: Effect): boolean => unfamiliar.includes(one) && money.some((paid) => returns(one, paid));
  const free = money.filter((one) => isRefund(one) || isReversal(one));
  const payments = money.filter((one) => !free.includes(one) && !hasRole(one, 'refund'));
  const pairs = new Map<Effect, Effect>();
  // A row that only notes a payment must not take the refund of the payment itself.
  for (const payment of payments.toSorted((a, b) => Number(isPayment(b)) - Number(isPayment(a)))) {
    const refund = free.find((one) => returns(one, payment) && !pairs.has(one));
    if (refund !== undefined) pairs.set(refund, payment);
  }
  const returned = [...pairs.values()];
  // Once a provider has returned the money, rows only note that.
  const counts = (one: Effect): boolean => one.kind === 'call' || !returned.some(takesMoney);
  return {
    returned,
    refunds: [...pairs.keys()],
    kept: payments.filter((one) => isPayment(one) && counts(one) && !returned.includes(one) && !isGivenUp(one)),
    unexplained: free.filter((one) => !pairs.has(one) && counts(one)),
  };
}

/** Each with how many refunds return the same payments. Tries at one refund differ in their state, and count apart. */
export function refundedTwiceIn(effects: State): readonly (readonly [Effect, number])[] {
  const sortOf = (row: Effect): string =>
    JSON.stringify([
      row.table,
      totalOf(row),
      [...row.cells].filter(([column]) => ['state', 'code'].includes(roleOfColumn(row, column))),
    ]);
  return [...Map.groupBy(effects.filter(isRefund), sortOf).values()].flatMap((same) => {
    const paid = effects.filter((one) => isPayment(one) && returns(same[0] as Effect, one)).length;
    return paid > 0 && same.length > paid ? same.map((row) => [row, same.length] as const) : [];
  });
}

/**
 * The equal refunds that return more than was charged, each with how many payments it could return. That is wrong
 * whatever other customers get. So nothing is guessed here: a row without an amount may be a line of a refund, and any
 * number of a call may be the amount of a partial one.
 */
export function overRefundedIn(effects: State): ReadonlyMap<Effect, number> {
  const entries = refundedTwiceIn(effects).flatMap(([refund]) => {
    const payments = effects.filter((one) => isNewRecord(one) && hasRole(one, 'money') && isBeside(one, refund));
    const paid = payments.filter((one) => isPayment(one) && returns(refund, one)).length;
    const [count, amount] = [twinsIn(refund, effects), totalOf(refund)];
    const charged = payments.reduce((sum, one) => sum + Math.abs(totalOf(one) ?? Number.POSITIVE_INFINITY), 0);
    const isWhole = refund.kind === 'call' && !refund.cells.values().some((value) => quantityOf(value));
    const isMore = amount === undefined ? isWhole && count > paid : count * Math.abs(amount) > charged;
    return isMore ? [[refund, paid] as const] : [];
  });
  return new Map(entries);
}

export const hostOf = (table: string): string => table.split('/', 1).join();

/** A payment whose work only a later step does. */
export interface Debt {
  /** The states from the payment until that step. */
  readonly owing: readonly State[];
  readonly settled: State;
  /** Nothing but its place in the journey ties that step to the payment. */
  readonly isGuessed: boolean;
}

export function debtsIn(steps: readonly { readonly name: string }[], states: readonly State[]): readonly Debt[] {
  if (!finalState(states).some(takesMoney)) return [];
  const made = steps.map((_, at) => effectsOfStep(at, states));
  const debtOf = (paidAt: number, counts: (effect: Effect) => boolean): Debt | [] => {
    const effects = effectsOfStep(paidAt, states);
    const payment = effects.find(takesMoney);
    const doneAt = made.findIndex((some, at) => at > paidAt && some.some(counts));
    const later = made[doneAt]?.filter(counts);
    if (payment === undefined || later === undefined) return [];
    // A capture or a refund follows, so the money has not moved for good.
    if (made.slice(paidAt + 1, doneAt + 1).some((some) => some.some((one) => isAtProviderOf(payment, one)))) return [];
    const isReturn = steps.slice(paidAt + 1, doneAt + 1).every(({ name }) => isRead(name));
    const isPurchase = later.some((one) => hasRole(one, 'purchase', 'money') || stateOf(one) === 'paid');
    const isRecorded = effects.some(isMainWork);
    const isConfirmed = later.some(
      (one) => stateOf(one) === 'paid' && effects.some(({ table }) => table === one.table),
    );
    // A row in `payments` only notes the payment. Any other may be what it has bought.
    const hasBought = effects.some((one) => isMainWork(one) && !hasRole(one, 'money'));
    const mayBeOwed = hasBought ? isReturn && isPurchase : !isRecorded || isReturn || isPurchase;
    if (!isConfirmed && !mayBeOwed) return [];
    // What looks like a log may be the record of a top-up.
    const hasRow = effects.some(({ kind }) => kind === 'rows');
    return {
      owing: states.slice(paidAt + 1, doneAt + 1),
      settled: stateAfter(doneAt + 1, states),
      isGuessed: isRecorded || !(isReturn || (isPurchase && !hasRow)),
    };
  };
  // Work that is named like a notice comes second, but it is owed too.
  return [isMainWork, isWork].flatMap((counts) => made.flatMap((_, paidAt) => debtOf(paidAt, counts)));
}

export const isAtProviderOf = (payment: Effect, { kind, table }: Effect): boolean =>
  kind === 'call' && hostOf(table) === hostOf(payment.table);

export const isWork = (one: Effect): boolean =>
  one.kind !== 'cache' && one.kind !== 'mail' && !takesMoney(one) && showsProgress(one);

export const isMainWork = (one: Effect): boolean =>
  isWork(one) && !hasRole(one, 'bookkeeping') && (one.kind === 'topic' || !hasRole(one, 'notice'));

/** A route that is named like a query has an excuse. */
export const paymentsAmong = (calls: State): State => calls.filter(calls.some(takesMoney) ? takesMoney : mayTakeMoney);

export const isLastingRecord = (row: Effect): boolean => isNewRecord(row) && matters(row);
