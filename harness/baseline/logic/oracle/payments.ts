/**
 * Money that a provider has taken must buy something, or be returned. That holds whatever the customer was told, and
 * also if the customer never comes back.
 */
import { isRead } from '../../../load/index.ts';
import { type Effect, isMasked, lineOf, minus } from '../model/index.ts';
import {
  isAtPaymentProvider,
  namesLog,
  namesNotice,
  namesOtherThanTaking,
  namesPurchase,
  namesTaking,
} from '../policy/index.ts';

type State = readonly Effect[];

export function takesMoney(effect: Effect): boolean {
  const { kind, table } = effect;
  if (kind !== 'call') return false;
  const line = lineOf(effect);
  const isTaking =
    isAtPaymentProvider(table) && / \S*(?:amount|cents|total)\w*=/i.test(line)
      ? !namesOtherThanTaking(table)
      : namesTaking(table);
  // It only opens a page on which the customer will pay.
  if (/ \S*(?:redirect|success|callback)_?url=/i.test(line)) return false;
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
  if (!states.at(-1)?.some(takesMoney)) return [];
  const made = steps.map((_, at) => minus(states[at + 1] ?? [], states[at] ?? []));
  const work = made.map((effects) => effects.filter(isWork));
  return made.flatMap((effects, paidAt): Debt | [] => {
    const payment = effects.find(takesMoney);
    const doneAt = work.findIndex((some, at) => at > paidAt && some.length > 0);
    const later = work[doneAt];
    if (payment === undefined || later === undefined) return [];
    // A capture or a refund follows, so the money has not moved for good.
    if (made.slice(paidAt + 1, doneAt + 1).some((some) => some.some((one) => isAtProviderOf(payment, one)))) return [];
    const isReturn = steps.slice(paidAt + 1, doneAt + 1).every(({ name }) => isRead(name));
    const isPurchase = later.some((one) => namesPurchase(one.table) || /=paid\b/i.test(lineOf(one)));
    const isRecorded = (work[paidAt]?.length ?? 0) > 0;
    const isConfirmed = later.some(
      (one) => /=paid\b/i.test(lineOf(one)) && effects.some(({ table }) => table === one.table),
    );
    // A row in `payments` only notes the payment. Any other may be what it has bought.
    const hasBought = work[paidAt]?.some(({ table }) => !namesTaking(`/${table}`));
    const mayBeOwed = hasBought ? isReturn && isPurchase : !isRecorded || isReturn || isPurchase;
    if (!isConfirmed && !mayBeOwed) return [];
    // What looks like a log may be the record of a top-up.
    const hasRow = effects.some(({ kind }) => kind === 'rows');
    return {
      owing: states.slice(paidAt + 1, doneAt + 1),
      settled: states[doneAt + 1] ?? [],
      isGuessed: isRecorded || !(isReturn || (isPurchase && !hasRow)),
    };
  });
}

export const isAtProviderOf = (payment: Effect, { kind, table }: Effect): boolean =>
  kind === 'call' && hostOf(table) === hostOf(payment.table);

export function isWork(effect: Effect): boolean {
  const { kind, table, is, cells } = effect;
  if (kind === 'cache' || kind === 'mail' || takesMoney(effect) || namesLog(table) || namesNotice(table)) return false;
  return is !== 'changed' || [...cells.keys()].some((column) => !isMasked(effect, column));
}
