/** Finds a payment that stands while the system has given up its work, or waits for a customer who has gone. */
import { type Effect, stepInWords, tablesOf } from '../model/index.ts';
import { briefLineOf } from './brief.ts';
import { compensationIn, mayReturnMoney } from './compensation.ts';
import type { FailureFacts, Found } from './facts.ts';
import { isAtProviderOf, isStoredAsFailed, isWork, paymentsAmong, takesMoney } from './money.ts';
import { differenceIn, listed } from './summary.ts';

export function paidForNothing(facts: FailureFacts): Found {
  const payments = paymentsAmong(facts.effects.filter((one) => one.kind === 'call' && facts.usualCount(one) > 0));
  const isAtProvider = (effect: Effect): boolean => payments.some((payment) => isAtProviderOf(payment, effect));
  const missing = facts.missing.filter(isWork);
  if (payments.length === 0 || missing.length === 0 || facts.missing.some(isAtProvider)) return undefined;
  const isAbandoned = facts.debt !== undefined || facts.hasLeft === true;
  const why = isAbandoned
    ? `without the customer's next request ${differenceIn({ missing, extra: facts.extra })}`
    : givenUpIn(facts, payments);
  return (
    why !== undefined && {
      summary: `${listed(tablesOf(payments))} took effect and is not returned, but ${why}`,
      effects: payments,
      mayCompensate: compensationIn(facts).filter(
        (one) => isAtProvider(one) || mayReturnMoney(one, payments[0] as Effect),
      ),
    }
  );
}

function givenUpIn(facts: FailureFacts, payments: readonly Effect[]): string | undefined {
  const { unfamiliar, oddStep, failedCalls = [], sinceOddStep, hasAllPayments } = facts;
  // Otherwise the failure may be that of a further payment, which has taken nothing.
  if (!hasAllPayments && !sinceOddStep.some(takesMoney)) return undefined;
  const isInDoubt = payments.some(({ table }) => failedCalls.includes(table));
  const row = unfamiliar.find(isStoredAsFailed);
  if (row !== undefined) return `it is stored as ${briefLineOf(row)}`;
  const answer = oddStep === undefined ? '' : stepInWords(oddStep);
  return isInDoubt && /→.*declined/i.test(answer) ? `the customer was told ${answer}` : undefined;
}
