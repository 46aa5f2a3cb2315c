/** Cards. Stripe's test cards for declines are declined, and every other one pays. */
import type { Account, Call, Item } from './account.ts';
import { nulls } from './blanks.ts';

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

/** The card with which an attempt to take money is made. */
export const attempted = (call: Call, card: string): string =>
  declineOf(call.account, card) === undefined && call.mustDecline() ? 'pm_card_chargeDeclined' : card;

export function cardOf(account: Account, method: string): object {
  const last4 = /\d{4}$/.exec(account.find(method)?.['test_card'] ?? method)?.[0] ?? '4242';
  return {
    ...{ brand: 'visa', country: 'US', funding: 'credit', exp_month: 12, exp_year: 2099, last4 },
    ...nulls(`amount_authorized authorization_code checks display_brand generated_from installments mandate network
      network_transaction_id networks regulated_status three_d_secure three_d_secure_usage wallet
      electronic_commerce_indicator transaction_link_id`),
  };
}

/** A number, a token or a test method makes a new payment method each time. */
export const methodOf = (account: Account, card: string): Item =>
  /^pm_(?!card_)/.test(card)
    ? account.get('payment_method', card)
    : account.add('payment_method', { card: cardOf(account, card), test_card: card });
