/**
 * Money that a provider has taken must buy something, or be returned. That holds whatever the customer was told, and
 * also if the customer never comes back. Only names show that a call is a payment, which adds this promise to the
 * others.
 */
import { isRead } from '../../../core/evidence/steps.ts';
import { type Effect, lineOf, showsProgress } from '../model/index.ts';
import {
  isAtPaymentProvider,
  namesAmount,
  namesLog,
  namesNotice,
  namesOtherThanTaking,
  namesPurchase,
  namesQuery,
  namesTaking,
  opensPaymentPage,
  saysFailed,
  saysPaid,
} from '../policy/index.ts';
import { effectsOfStep, finalState, stateAfter } from './states.ts';

type State = readonly Effect[];

export function takesMoney(effect: Effect): boolean {
  const { kind, table, cells } = effect;
  if (kind !== 'call') return false;
  const line = lineOf(effect);
  if (opensPaymentPage(line)) return false;
  const hasAmount = [...cells.keys()].some((column) => namesAmount(column.replace(/^.*\./, '')));
  const isTaking = isAtPaymentProvider(table) && hasAmount ? !namesOtherThanTaking(table) : namesTaking(table);
  return isTaking && !/ (?:amount=0|capture=false|capture_method=manual|reply=unseen)(?: |$)/.test(line);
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
    const isPurchase = later.some((one) => namesPurchase(one.table) || saysPaid(lineOf(one)));
    const isRecorded = effects.some(isMainWork);
    const isConfirmed = later.some((one) => saysPaid(lineOf(one)) && effects.some(({ table }) => table === one.table));
    // A row in `payments` only notes the payment. Any other may be what it has bought.
    const hasBought = effects.some((one) => isMainWork(one) && !namesTaking(one.table));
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

export const isMainWork = (one: Effect): boolean => isWork(one) && !namesLog(one.table) && !namesNotice(one.table);

/** A route that is named like a query has an excuse. */
export const paymentsAmong = (calls: State): State =>
  calls.filter(calls.some(takesMoney) ? takesMoney : ({ table }) => isAtPaymentProvider(table) && namesQuery(table));

export const isStoredAsFailed = ({ kind, cells }: Effect): boolean => kind === 'rows' && [...cells].some(saysFailed);
