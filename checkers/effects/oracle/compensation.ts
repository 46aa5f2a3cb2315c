/**
 * What may make up for missing work: an outside call, a new row, or a state that no fault-free run has, and only if it
 * is this customer's. The laws pass these guesses on to the excuses, and don't act on them.
 */

import { areAlike, columnsBetween, type Effect, type Form, isWaiting } from '../model/index.ts';
import { hasRole, holdsMoney, mayRepay, mayStillRun, roleOfColumn } from '../roles/index.ts';
import type { FailureFacts, RaceFacts } from './facts.ts';
import { amountsOf, hostOf, isStoredAsFailed } from './money.ts';
import { quantityOf } from './overshoot.ts';
import { formsOn } from './path.ts';

export function compensationIn({
  unfamiliar,
  effects,
  missing,
  path,
  isJobStuck,
  untied = [],
}: FailureFacts): readonly Effect[] {
  const usual = [...missing, ...formsOn(path)];
  // A refund may name nothing but the provider's own id of the charge.
  const providers = effects.flatMap(({ kind, table }) =>
    kind === 'call' && !untied.includes(table) ? hostOf(table) : [],
  );
  return unfamiliar
    .filter((effect) => !isWaiting(effect) || (mayStillRun(effect) && !isJobStuck))
    .filter(({ kind, table }) => !untied.includes(table) || (kind === 'call' && providers.includes(hostOf(table))))
    .filter((effect) => !usual.some((form) => fallsShortOf(effect, form)));
}

/**
 * It has only fewer values or smaller numbers. That shows that work was skipped, and not that it was undone. But a call
 * with a smaller amount may take a part back.
 */
function fallsShortOf(effect: Effect, usual: Form): boolean {
  const isLess = (column: string): boolean => {
    const share = Number(effect.cells.get(column)) / Number(usual.cells.get(column));
    return !effect.cells.has(column) || (effect.kind === 'rows' && share >= 0 && share < 1 && !isCode(effect, column));
  };
  return effect.cells.size > 0 && areAlike(effect, usual) && columnsBetween(effect, usual).every(isLess);
}

/** It is a row that the customer has anyway, under another key. A retry writes that, and takes nothing back by it. */
export function isSecondCopy(row: Effect, { effects, unfamiliar }: FailureFacts): boolean {
  const isKey = (one: Effect, column: string): boolean => one.cells.get(column)?.includes('$') === true;
  const isFirst = (other: Effect): boolean =>
    !unfamiliar.includes(other) &&
    areAlike(row, other) &&
    columnsBetween(row, other).every((column) => isKey(row, column) && isKey(other, column));
  return row.kind === 'rows' && row.is === 'added' && !mayRepay(row) && effects.some(isFirst);
}

/** A small number in a new row is more often a code or a position than a sum. */
const codeMax = 9;

export const isCode = (row: Form, column: string): boolean => ['state', 'code'].includes(roleOfColumn(row, column));

export function mayBeCode(row: Effect, column: string): boolean {
  const { is, cells } = row;
  const isSmall = is !== 'changed' && Math.abs(quantityOf(cells.get(column))) <= codeMax;
  return (
    isCode(row, column) || (isSmall && !['amount', 'balance', 'stock', 'count'].includes(roleOfColumn(row, column)))
  );
}

/** The rows in a state that no order has, as that of a customer who was put on a waiting list. */
export function inOtherState({ extra, race }: RaceFacts): readonly Effect[] {
  const usual = race.orders.flatMap(({ effects }) => effects);
  const isNovel = (row: Effect, column: string): boolean =>
    isCode(row, column) && !usual.some((one) => areAlike(one, row) && one.cells.get(column) === row.cells.get(column));
  return extra.filter((row) => row.kind === 'rows' && [...row.cells.keys()].some((column) => isNovel(row, column)));
}

/** A new row with the amount of the payment may be a refund, whatever it is called. */
export function mayReturnMoney(row: Effect, payment: Effect): boolean {
  const sizes = amountsOf(payment).map(Math.abs);
  const hasAmount = row.is === 'added' && row.cells.values().some((one) => sizes.includes(Math.abs(quantityOf(one))));
  const isNews = holdsMoney(row) || (hasAmount && hasRole(row, 'record'));
  return row.kind !== 'mail' && (mayRepay(row) || (isNews && !isStoredAsFailed(row)));
}
