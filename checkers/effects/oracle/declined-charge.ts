/** Words and ranks an ending to review in which the customer has paid, and was turned down. It changes no verdict. */
import { isRead, type ToldStep } from '../../../core/evidence/steps.ts';
import { type Effect, lineOf, stepInWords, tablesOf } from '../model/index.ts';
import { hasRole, isMoney, mayRepay, saysDeclined } from '../roles/index.ts';
import { briefLineOf } from './brief.ts';
import type { Comparison } from './compare.ts';
import { isAtProviderOf, isStoredAsFailed, takesMoney } from './money.ts';
import { listed } from './summary.ts';

export function declinedChargeIn({ compared, differences }: Comparison): string | undefined {
  const { effects, missing, unfamiliar, oddStep, sinceOddStep, hasAllPayments } = differences;
  // Unless all are made, the decline may be that of a further payment, which has taken nothing.
  const payments = (hasAllPayments ? effects : sinceOddStep).filter(takesMoney);
  const mayReturn = (one: Effect): boolean => payments.some((payment) => isAtProviderOf(payment, one)) || mayRepay(one);
  // The journey may ask for a refund itself.
  const isRefunded = effects.some((one) => one.kind === 'call' && mayRepay(one));
  if (payments.length === 0 || isRefunded || unfamiliar.some(mayReturn)) return undefined;

  const charged = `${listed(tablesOf(payments))} took effect`;
  // If nothing is missing, a failed row is only an attempt before the one that has succeeded.
  const lacksSuccess = missing.length > 0 && !missing.some(isFailedPurchase);
  const row = lacksSuccess ? unfamiliar.find(isFailedPurchase) : undefined;
  if (row !== undefined) return `${charged}, but it is stored as ${briefLineOf(row)}`;
  if (oddStep === undefined || !isDecline(oddStep)) return undefined;
  const answer = stepInWords(oddStep);
  // A journey that writes again may have paid on its next try.
  const isLastWord = compared.steps.slice(compared.steps.lastIndexOf(answer) + 1).every((step) => isRead(step));
  return isLastWord ? `${charged}, but the customer was told ${answer}` : undefined;
}

/** A job that has failed declines nobody. */
const isFailedPurchase = (row: Effect): boolean =>
  isStoredAsFailed(row) && (hasRole(row, 'purchase') || isMoney(row) || saysDeclined(lineOf(row)));

const isDecline = (step: ToldStep): boolean => step.status === 402 || saysDeclined(stepInWords(step));
