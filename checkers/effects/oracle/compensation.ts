/**
 * What may make up for missing work: an outside call, a new row, or a state that no fault-free run has, and only if it
 * is this customer's. Rules pass these guesses on to the excuses, and don't act on them.
 */

import { areAlike, columnsBetween, type Effect, type Form, isWaiting, lineOf } from '../model/index.ts';
import { hasBalance, namesMoney, namesQuantity, namesRepayment, namesState } from '../policy/index.ts';
import type { FailureFacts, RaceFacts } from './facts.ts';
import { quantityOf } from './overshoot.ts';
import { formsOn } from './path.ts';
import { hostOf, isStoredAsFailed } from './payments.ts';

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
    .filter((effect) => !(isJobStuck && isWaiting(effect)))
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
    return !effect.cells.has(column) || (effect.kind === 'rows' && share >= 0 && share < 1 && !namesState(column));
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
  return row.kind === 'rows' && row.is === 'added' && !namesRepayment(lineOf(row)) && effects.some(isFirst);
}

/** A small number in a new row is more often a code or a position than a sum. */
const codeMax = 9;

export function mayBeCode({ is, cells }: Effect, column: string): boolean {
  const isSmall = is !== 'changed' && Math.abs(quantityOf(cells.get(column))) <= codeMax;
  return namesState(column) || (isSmall && !namesQuantity(column));
}

/** The rows in a state that no order has, as that of a customer who was put on a waiting list. */
export function inOtherState({ extra, race }: RaceFacts): readonly Effect[] {
  const usual = race.orders.flatMap(({ effects }) => effects);
  const isNovel = (row: Effect, column: string): boolean =>
    namesState(column) && !usual.some((one) => areAlike(one, row) && one.cells.get(column) === row.cells.get(column));
  return extra.filter((row) => row.kind === 'rows' && [...row.cells.keys()].some((column) => isNovel(row, column)));
}

export const mayRepay = (one: Effect): boolean =>
  one.kind !== 'mail' &&
  (namesRepayment(lineOf(one)) || ((namesMoney(one.table) || hasBalance(one)) && !isStoredAsFailed(one)));
