/**
 * "Nothing" includes "undone", which is what a saga is for. Work that has failed may leave its own record and a
 * payment with its refund. If it also leaves what was bought, or what was held for it, only a part is undone.
 */
import {
  areAlike,
  type Effect,
  isAmong,
  isDifference,
  isNewRecord,
  isOutside,
  isWaiting,
  minus,
  showsProgress,
  tablesOf,
} from '../model/index.ts';
import { hasRole, isMoney, mayTakeMoney, roleOfColumn, stateOf } from '../roles/index.ts';
import { briefLineOf } from './brief.ts';
import type { FailureFacts, Violation } from './facts.ts';
import { isCarriedOut, isGivenUp, isPayment, type Refunds, refundsIn } from './money.ts';
import { formsOn } from './path.ts';
import { finalState } from './states.ts';
import { listed, worstFirst } from './summary.ts';

/** What the customer has caused since the last state that is as without faults. */
interface Work extends Refunds {
  /** How many steps lead to that state. */
  readonly from: number;
  readonly before: readonly Effect[];
  readonly left: readonly Effect[];
  /** The rows that say that it was given up, and that don't without faults. */
  readonly givenUp: readonly Effect[];
}

/** A refund reaches back to the step of its payment. */
function workIn(facts: FailureFacts): Work | undefined {
  const { states, effects, unfamiliar } = facts;
  if (unfamiliar.length === 0) return undefined;
  return states
    .map((before, from) => ({ before, from, left: minus(effects, before) }))
    .filter(({ before }) => minus(before, effects).length === 0)
    .map((work) => ({
      ...work,
      ...refundsIn(work.left, unfamiliar),
      givenUp: unfamiliar.filter(isGivenUp),
    }))
    .findLast(({ unexplained }) => unexplained.length === 0);
}

/** `undefined`: something stays, or nothing says that the work has failed. */
export function whollyUndone(facts: FailureFacts): Violation | undefined {
  const { told, isHeld, crowd = {}, again, unfamiliar, states } = facts;
  if (again !== undefined || isHeld || crowd.isAtWork || crowd.isPartlyUnseen) return undefined;
  const work = workIn(facts);
  if (work === undefined || work.kept.length > 0 || !isSelfContained(work, facts)) return undefined;

  const refund = work.refunds.find((one) => unfamiliar.includes(one));
  // After a success, only the stored state can tell the customer, who looks at the purchase if there is one.
  const needsPurchase = told === 'success' && finalState(states).some((row) => hasRole(row, 'purchase'));
  const failed = work.givenUp.find((row) => hasRole(row, 'purchase', ...(needsPurchase ? [] : ['money' as const])));
  if (failed === undefined && (refund === undefined || told === 'success')) return undefined;
  if (!work.refunds.every((one) => isCarriedOut(one, work.returned))) return undefined;
  const settled = [...work.returned, ...work.refunds];
  if (!work.left.every((one) => settled.includes(one) || mayStay(one, work, facts))) return undefined;

  const says = failed === undefined ? `the customer was told ${facts.steps.at(-1)}` : briefLineOf(failed);
  const returns = refund === undefined ? 'nothing was taken' : `${briefLineOf(refund)} returns the money`;
  return { summary: `the work has failed, and is undone: ${says}, and ${returns}`, effects: work.refunds };
}

/** No earlier step has paid or held anything for it, and no later one was promised anything else. */
function isSelfContained({ before, from, givenUp }: Work, { states, steps, told, effects }: FailureFacts): boolean {
  const isOwed = (one: Effect): boolean => isPayment(one) || hasRole(one, 'hold') || movesGoods(one);
  const hasOwnPurchase = givenUp.some((row) => hasRole(row, 'purchase') && before.some((one) => areAlike(one, row)));
  const answered = states.slice(from, told === 'success' ? undefined : Math.max(from + 1, steps.length));
  const later = answered.slice(2).map((state, at) => minus(state, answered[at + 1] ?? []).filter(isNewRecord));
  const isOfPurchase = (one: Effect): boolean => isMoney(one) || hasRole(one, 'purchase', 'part', 'hold', 'delivery');
  const purchasesIn = (state: readonly Effect[]): number => state.filter((one) => hasRole(one, 'purchase')).length;
  return (
    from < states.length - 1 &&
    (hasOwnPurchase || !before.some(isOwed)) &&
    later.every((made) => made.length === 0 || made.some(isOfPurchase)) &&
    purchasesIn(answered.at(-1) ?? []) <= Math.max(1, purchasesIn(effects))
  );
}

function mayStay(one: Effect, { givenUp }: Work, facts: FailureFacts): boolean {
  const { path, unfamiliar, deadLetters = [], polled = [], usualCount } = facts;
  if (isWaiting(one)) return deadLetters.includes(one.table);
  if (givenUp.includes(one)) return !hasResult(one, facts) && !movesGoods(one);
  if (!showsProgress(one)) return true;
  if (hasRole(one, 'query')) return !mayTakeMoney(one);
  if (hasRole(one, 'notice')) return unfamiliar.includes(one) || !mayTellOfSuccess(one, facts);
  if (hasRole(one, 'job')) return usualCount(one) > 0 && (polled.includes(one.table) || one.kind === 'topic');
  const transactionOf = ({ table }: Effect): string | undefined =>
    path.find(({ forms }) => forms[0]?.table === table)?.transaction;
  const own = transactionOf(one);
  return hasRole(one, 'part') && own !== undefined && givenUp.some((row) => transactionOf(row) === own);
}

/** Of a notice that a customer without faults gets too. */
function mayTellOfSuccess(notice: Effect, { path, states, unfamiliar }: FailureFacts): boolean {
  if (isOutside(notice)) return true;
  if (/:(?:completed|finished)$/.test(notice.table)) return false;
  if (notice.table === tablesOf(formsOn(path)).at(-1)) return true;
  const placeOf = (row: Effect): number => path.findIndex(({ forms }) => isAmong(row, forms));
  const isAfterPayment = finalState(states).some((one) => isPayment(one) && placeOf(one) < placeOf(notice));
  // Those who read the one also read the notice that takes it back.
  return isAfterPayment && !unfamiliar.some(({ table }) => table === notice.table);
}

/** It has a column that only finished work has. So it was done, and then marked as failed. */
function hasResult(row: Effect, { path }: FailureFacts): boolean {
  return path.some(({ forms }) => {
    const [before, last] = forms.slice(-2);
    const isResult = (column: string): boolean => last?.cells.has(column) === true && !before?.cells.has(column);
    return last !== undefined && areAlike(row, last) && !isMoney(row) && row.cells.keys().some(isResult);
  });
}

const movesGoods = (row: Effect): boolean =>
  row.kind === 'rows' &&
  row.is === 'changed' &&
  [...row.cells].some(
    ([column, value]) =>
      /^[+-]/.test(value) &&
      (isDifference(value) || value.includes('$')) &&
      ['stock', 'balance'].includes(roleOfColumn(row, column)),
  );

export function partlyUndone(facts: FailureFacts): readonly Violation[] {
  const { unfamiliar, doubled, usualCount } = facts;
  const work = workIn(facts);
  if (work === undefined) return [];
  const { left, givenUp, refunds, kept } = work;
  const refund = kept.length === 0 ? refunds.find((one) => unfamiliar.includes(one)) : undefined;
  const failed = givenUp.find((row) => hasRole(row, 'purchase'));
  const purchases = left.filter((one) => hasRole(one, 'purchase') && isNewRecord(one) && !isGivenUp(one));
  // Then what stays may belong to that other purchase.
  const hasSibling = purchases.some((one) => givenUp.some((row) => areAlike(one, row)));
  if (hasSibling || (refund ?? failed) === undefined) return [];

  const why =
    refund === undefined
      ? `its purchase is stored as ${briefLineOf(failed as Effect)}`
      : `its payment was returned by ${briefLineOf(refund)}`;
  const isKept = (one: Effect): boolean =>
    hasRole(one, 'hold') ||
    (usualCount(one) > 0 && (hasRole(one, 'delivery') || movesGoods(one))) ||
    (refund !== undefined && purchases.includes(one) && usualCount(one) > 0 && showsSuccess(one, work, facts));
  const staying = worstFirst(
    left.filter(
      (one) =>
        one.is !== 'removed' && !unfamiliar.includes(one) && !doubled.includes(one) && !isGivenUp(one) && isKept(one),
    ),
  );
  const mayCompensate = unfamiliar.filter(
    (one) => !refunds.includes(one) && !givenUp.includes(one) && !isMoney(one) && !hasRole(one, 'notice', 'job'),
  );
  return staying.slice(0, 1).map((row) => ({
    summary: `${staying.length === 1 ? briefLineOf(row) : listed(tablesOf(staying))} stays, although ${why}`,
    effects: [row],
    ...(refund && { harm: 'money' }),
    stays: row,
    mayCompensate,
  }));
}

/** A row without a state that comes before its payment says only that the customer has asked. */
function showsSuccess(purchase: Effect, { returned }: Work, { path, states }: FailureFacts): boolean {
  const tables = tablesOf(formsOn(path));
  const hasState = purchase.cells.keys().some((column) => roleOfColumn(purchase, column) === 'state');
  const isAfterPayment = returned.some(({ table }) => tables.indexOf(table) < tables.indexOf(purchase.table));
  const isFinal = minus([purchase], finalState(states)).length === 0;
  return stateOf(purchase) === 'paid' || (isFinal && (hasState || isAfterPayment));
}
