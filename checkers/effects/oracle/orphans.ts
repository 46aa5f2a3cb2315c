/**
 * Finds an effect that stays, although the rest of its work was undone or declared failed. A new state such as `failed`
 * is no compensation: it takes nothing back.
 */
import { areAlike, countOf, type Effect, isDifference, isWaiting, stepInWords } from '../model/index.ts';
import { hasRole, isMoney } from '../roles/index.ts';
import { briefLineOf } from './brief.ts';
import { mayReturnMoney } from './compensation.ts';
import type { FailureFacts, Found, Violation } from './facts.ts';
import { isRefusal } from './losses.ts';
import { amountsOf, isLastingRecord, isMainWork, isPayment, isRefund, isStoredAsFailed } from './money.ts';

export function orphanedMoney(facts: FailureFacts): Found {
  return [...keptPayments(facts), ...unreversedEntries(facts)].map((one) => ({ ...one, harm: 'money' }));
}

/**
 * Every queue gives up at some point, and then leaves its job to a person. That is as designed if the work has only
 * stopped on its usual path, and no money was taken for it.
 */
export function isOnlyDeadLetter(facts: FailureFacts): boolean {
  const { deadLetters, unfamiliar, doubled, effects, oddReads = [], again } = facts;
  if (deadLetters === undefined || doubled.length > 0) return false;
  // It doesn't explain a read that fails, or what the customer's second try has met.
  if (again !== undefined || oddReads.some(({ is }) => is === 'failing')) return false;
  const isOfQueue = (one: Effect): boolean => isWaiting(one) || deadLetters.includes(one.table);
  return unfamiliar.every(isOfQueue) && !effects.some(isPayment);
}

export function orphanedEffects(facts: FailureFacts): Found {
  const reversal = reversalIn(facts);
  const why = reversal === undefined ? declaredFailureIn(facts) : `the rest was undone by ${briefLineOf(reversal)}`;
  const [row] = [
    ...unheardRowsIn(facts).filter((one) => !isPayment(one)),
    ...(reversal === undefined ? [] : ofFailedStep(facts).filter((one) => stepsOf(one).length > 0)),
  ];
  return row !== undefined && why !== undefined ? orphan(row, why) : keptByFailedWork(facts);
}

/**
 * Work has ended as failed. Without faults, its other rows move on from a passing state, and its numbers move for
 * something. So a row that is still in such a state, or a number that has not moved back, is kept for nothing.
 */
function keptByFailedWork({ unfamiliar, missing, extra, effects, doubled, usualCount }: FailureFacts): Found {
  const failed = unfamiliar.find((one) => isStoredAsFailed(one) && missing.some((final) => areAlike(final, one)));
  const passing = extra.filter((one) => !unfamiliar.includes(one) && !doubled.includes(one) && isLastingRecord(one));
  const moved = effects.filter((one) => usualCount(one) > 0 && stepsOf(one).length > 0);
  const row = [...passing, ...moved].find(({ kind }) => kind === 'rows');
  return failed && row && orphan(row, `its work is stored as ${briefLineOf(failed)}`);
}

const orphan = (row: Effect, why: string): Violation => ({
  summary: `${briefLineOf(row)} stays, although ${why}`,
  effects: [row],
  stays: row,
});

/** By how much it has moved the numbers of a row that was there before, such as a balance. */
const stepsOf = (row: Effect): readonly number[] =>
  row.kind === 'rows' && row.is === 'changed'
    ? [...row.cells.values()].flatMap((value) => (isDifference(value) && Number(value)) || [])
    : [];

const haveSameSize = (some: readonly number[], others: readonly number[]): boolean =>
  some.some((one) => others.some((other) => Math.abs(one) === Math.abs(other)));

/**
 * A caller can't tell a lost response from a lost request. If it settles the first as a failure, it has settled both
 * alike, and in this one the callee has taken the money. A later step that gives up must return it too.
 */
function keptPayments(facts: FailureFacts): readonly Violation[] {
  const { effects, unfamiliar, missing, usualCount } = facts;
  const why = declaredFailureIn(facts);
  // While a part of the payment is missing, a row may only note that it is due.
  const isPaid = failedPurchaseIn(facts) !== undefined && !missing.some(isMoney);
  const made = isPaid
    ? effects.filter((one) => one.kind === 'rows' && isLastingRecord(one) && usualCount(one) > 0)
    : [];
  const payment = [...unheardRowsIn(facts), ...made].find(isPayment);
  if (why === undefined || payment === undefined) return [];
  // A refund may look like one that the journey has without faults.
  const repayments = effects.filter(isRefund);
  const mayCompensate = [...repayments, ...unfamiliar.filter((one) => mayReturnMoney(one, payment))].filter(
    (one) => !isStoredAsFailed(one),
  );
  return [{ ...orphan(payment, why), mayCompensate }];
}

/** Those that are as without faults. Of several in one table, the last is that of the call. */
const unheardRowsIn = ({ unheard = [], effects, usualCount }: FailureFacts): readonly Effect[] =>
  unheard.flatMap(({ table, rows }) => {
    const own = effects.filter((one) => one.table === table && isLastingRecord(one) && usualCount(one) > 0);
    return own.length < rows ? [] : (own.at(-1) ?? []);
  });

/** A payment may be the purchase, unless its row is only one more attempt. */
const failedPurchaseIn = ({ unfamiliar, missing }: FailureFacts): Effect | undefined =>
  unfamiliar
    .filter(isStoredAsFailed)
    .find((row) => hasRole(row, 'purchase') || (hasRole(row, 'money') && missing.some((one) => areAlike(one, row))));

function declaredFailureIn(facts: FailureFacts): string | undefined {
  const { missing, oddStep, steps } = facts;
  // A failed attempt may stay on record beside the one that has succeeded.
  if (!missing.some(isMainWork)) return undefined;
  const row = failedPurchaseIn(facts);
  if (row !== undefined) return `its purchase is stored as ${briefLineOf(row)}`;
  // A journey that goes on may have tried again.
  const isLastWord = oddStep !== undefined && isRefusal(oddStep) && stepInWords(oddStep) === steps.at(-1);
  return isLastWord ? `the customer was refused: ${steps.at(-1)}` : undefined;
}

/** An entry of a ledger has moved a balance by its amount. Others were taken back, and this one was not. */
function unreversedEntries(facts: FailureFacts): readonly Violation[] {
  const reversal = reversalIn(facts);
  if (reversal === undefined) return [];
  const standing = ofFailedStep(facts);
  const [moved, returned] = [standing.flatMap(stepsOf), facts.unfamiliar.flatMap(amountsOf)];
  return standing
    .filter((row) => row.kind === 'rows' && haveSameSize(amountsOf(row), moved))
    .filter((row) => !haveSameSize(amountsOf(row), returned))
    .map((row) => orphan(row, `the rest was undone by ${briefLineOf(reversal)}`));
}

/** What that step has left as it does without faults. */
const ofFailedStep = ({ sinceOddStep, ofOddStep = sinceOddStep, usualCount }: FailureFacts): readonly Effect[] =>
  ofOddStep.filter((one) => usualCount(one) > 0);

/** A record that no fault-free run has, and that returns an amount which this customer has paid. */
function reversalIn({ unfamiliar, effects }: FailureFacts): Effect | undefined {
  const usual = effects.filter((one) => countOf(one, unfamiliar) === 0);
  const takesBack = (row: Effect, paid: Effect): boolean =>
    isRefund(row)
      ? haveSameSize(amountsOf(row), amountsOf(paid))
      : row.table === paid.table && amountsOf(row).some((amount) => amountsOf(paid).includes(-amount));
  return unfamiliar.find((row) => !hasRole(row, 'purchase') && usual.some((paid) => takesBack(row, paid)));
}
