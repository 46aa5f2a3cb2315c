/** Finds a payment that stands while the system has given up its work, or waits for a customer who has gone. */
import { type Effect, lineOf, stepInWords, tablesOf } from '../model/index.ts';
import {
  isAtPaymentProvider,
  namesMoney,
  namesPurchase,
  namesQuery,
  namesRepayment,
  saysFailed,
} from '../policy/index.ts';
import { briefLineOf } from './brief.ts';
import { compensationIn } from './compensation.ts';
import type { FailureFacts, Found } from './facts.ts';
import { isAtProviderOf, isWork, takesMoney } from './payments.ts';
import { differenceIn, hasBalance, listed } from './summary.ts';

export function paidForNothing(facts: FailureFacts): Found {
  const calls = facts.effects.filter((one) => one.kind === 'call' && facts.usualCount(one) > 0);
  // A route that is named like a query has an excuse.
  const payments = calls.filter((one) =>
    calls.some(takesMoney) ? takesMoney(one) : isAtPaymentProvider(one.table) && namesQuery(one.table),
  );
  const isAtProvider = (effect: Effect): boolean => payments.some((payment) => isAtProviderOf(payment, effect));
  const missing = facts.missing.filter(isWork);
  if (payments.length === 0 || missing.length === 0 || facts.missing.some(isAtProvider)) return undefined;
  const isAbandoned = facts.debt !== undefined || facts.hasLeft === true;
  const why = isAbandoned
    ? `without the customer's next request ${differenceIn({ missing, extra: facts.extra })}`
    : givenUpIn(facts, payments);
  const mayRepay = (one: Effect): boolean =>
    one.kind !== 'mail' &&
    (namesRepayment(lineOf(one)) || ((namesMoney(one.table) || hasBalance(one)) && !hasFailed(one)));
  return (
    why !== undefined && {
      summary: `${listed(tablesOf(payments))} took effect and is not returned, but ${why}`,
      effects: payments,
      mayCompensate: compensationIn(facts).filter((one) => isAtProvider(one) || mayRepay(one)),
    }
  );
}

const hasFailed = ({ kind, cells }: Effect): boolean => kind === 'rows' && [...cells].some(saysFailed);

function givenUpIn(facts: FailureFacts, payments: readonly Effect[]): string | undefined {
  const { unfamiliar, oddStep, failedCalls = [], sinceOddStep, hasAllPayments } = facts;
  // Otherwise the failure may be that of a further payment, which has taken nothing.
  if (!hasAllPayments && !sinceOddStep.some(takesMoney)) return undefined;
  const isInDoubt = payments.some(({ table }) => failedCalls.includes(table));
  const row = unfamiliar.find((one) => hasFailed(one) && (isInDoubt || namesPurchase(one.table)));
  if (row !== undefined) return `it is stored as ${briefLineOf(row)}`;
  const answer = oddStep === undefined ? '' : stepInWords(oddStep);
  return isInDoubt && /→.*declined/i.test(answer) ? `the customer was told ${answer}` : undefined;
}
