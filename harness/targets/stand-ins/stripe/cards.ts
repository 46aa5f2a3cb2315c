/** Stripe's test cards that are declined. Every other one pays. */
import type { Account } from './account.ts';

export interface Decline {
  readonly code: string;
  readonly decline_code?: string;
  readonly message: string;
}

const declined = (reason: string): Decline => ({
  code: 'card_declined',
  decline_code: reason,
  message: 'Your card was declined.',
});

/** By the number, and by how the name of its test method or token ends. */
const declines: readonly (readonly [string, RegExp, Decline])[] = [
  ['4000000000009995', /InsufficientFunds$/, declined('insufficient_funds')],
  ['4000000000009987', /LostCard$/, declined('lost_card')],
  ['4000000000009979', /StolenCard$/, declined('stolen_card')],
  ['4000000000000069', /ExpiredCard$/, { code: 'expired_card', message: 'Your card has expired.' }],
  ['4000000000000127', /IncorrectCvc$/, { code: 'incorrect_cvc', message: 'The security code is incorrect.' }],
  ['4000000000000119', /ProcessingError$/, { code: 'processing_error', message: 'The card could not be processed.' }],
  ['4000000000000341', /chargeCustomerFail$/, declined('generic_decline')],
  ['4000000000000002', /chargeDeclined/, declined('generic_decline')],
];

/** `method`: a number, a test method such as `pm_card_visa`, or the id of a method that was made of one. */
export function declineOf(account: Account, method: string): Decline | undefined {
  const card: string = account.find(method)?.['test_card'] ?? method;
  return declines.find(([number, name]) => card.replaceAll(' ', '') === number || name.test(card))?.[2];
}

export function cardOf(card: string): object {
  const last4 = /\d{4}$/.exec(card)?.[0] ?? '4242';
  return { brand: 'visa', country: 'US', funding: 'credit', exp_month: 12, exp_year: 2099, last4 };
}
