/** Payment intents, their charges, and refunds. */
import {
  type Call,
  customerIn,
  describedIn,
  type Item,
  type Operations,
  updated,
  valuesOf,
  withSecret,
} from './account.ts';
import { attempted, cardOf, declineOf, methodOf } from './cards.ts';
import { settleInvoice } from './invoices.ts';
import { isTrue, type Params, required, StripeError, textOf, wholeNumber } from './params.ts';

const unpaid = ['requires_payment_method', 'requires_confirmation'];

export const intentFieldsIn = (params: Params): object => ({
  ...describedIn(params),
  capture_method: textOf(params['capture_method']) ?? 'automatic',
});

export const createIntent = ({ account }: Call, fields: object): Item =>
  withSecret(account.add('payment_intent', { status: unpaid[0], ...fields }));

/** Takes over what a request to create, update or confirm it has. */
function changed(call: Call, intent: Item): Item {
  const { params } = call;
  if ('amount' in params || 'currency' in params) requireStatus(intent, unpaid, 'given another amount');
  const method = textOf(params['payment_method']);
  if (method !== undefined && unpaid.includes(intent['status']))
    Object.assign(intent, { payment_method: method, status: unpaid[1] });
  return Object.assign(updated(intent, params), {
    amount: wholeNumber(params, 'amount', intent['amount']),
    currency: textOf(params['currency'])?.toLowerCase() ?? intent['currency'],
    capture_method: textOf(params['capture_method']) ?? intent['capture_method'],
    customer: customerIn(call) ?? intent['customer'],
  });
}

const intentOf = (call: Call): Item => changed(call, call.account.get('payment_intent', call.id));

function requireStatus(intent: Item, allowed: readonly string[], verb: string): void {
  if (!allowed.includes(intent['status']))
    throw new StripeError(400, `this PaymentIntent can't be ${verb}, since its status is ${intent['status']}`, {
      code: 'payment_intent_unexpected_state',
      payment_intent: intent,
    });
}

/** Throws if the card is declined. */
export function confirm(call: Call, intent: Item, given?: string): Item {
  const { account } = call;
  requireStatus(intent, unpaid, 'confirmed');
  const card = given ?? required(intent, 'payment_method');
  const decline = declineOf(account, attempted(call, card));
  if (decline !== undefined) {
    const error = { type: 'card_error', ...decline };
    Object.assign(intent, { status: unpaid[0], payment_method: null, last_payment_error: error });
    call.emit('payment_intent.payment_failed', intent);
    if (intent['invoice'] !== undefined) call.emit('invoice.payment_failed', account.get('invoice', intent['invoice']));
    throw new StripeError(402, decline.message, { ...error, payment_intent: intent });
  }
  const { amount, currency, customer, description, metadata } = intent;
  // One that only a browser has made is not known here.
  const isSaved = customer && intent['setup_future_usage'] && (account.find(card) ?? !/^pm_(?!card_)/.test(card));
  const method = isSaved ? Object.assign(methodOf(account, card), { customer }).id : card;
  const charge = account.add('charge', {
    ...{ amount, currency, customer, description, metadata },
    payment_intent: intent.id,
    payment_method: method,
    payment_method_details: { type: 'card', card: cardOf(account, method) },
  });
  Object.assign(intent, { payment_method: method, latest_charge: charge.id, last_payment_error: null });
  if (intent['capture_method'] === 'manual') {
    Object.assign(intent, { status: 'requires_capture', amount_capturable: amount });
    call.countAs({ name: 'holds', values: valuesOf(account, intent, amount) });
    call.emit('payment_intent.amount_capturable_updated', intent);
  } else capture(call, intent, amount);
  call.emit('charge.succeeded', charge);
  return intent;
}

function capture(call: Call, intent: Item, amount: number): Item {
  Object.assign(call.account.get('charge', intent['latest_charge']), { captured: true, amount_captured: amount });
  Object.assign(intent, { status: 'succeeded', amount_received: amount, amount_capturable: 0 });
  call.countAs({ name: 'charges', values: valuesOf(call.account, intent, amount) });
  call.emit('payment_intent.succeeded', intent);
  if (intent['invoice'] !== undefined) settleInvoice(call, call.account.get('invoice', intent['invoice']));
  return intent;
}

function refund(call: Call): Item {
  const { account, params } = call;
  const ofIntent = (): string => {
    const intent = account.get('payment_intent', required(params, 'payment_intent'));
    requireStatus(intent, ['succeeded'], 'refunded');
    return intent['latest_charge'];
  };
  const charge = account.get('charge', textOf(params['charge']) ?? ofIntent());
  const left = charge['amount_captured'] - charge['amount_refunded'];
  const amount = wholeNumber(params, 'amount', left);
  if (left === 0)
    throw new StripeError(400, `${charge.id} has nothing left to refund`, { code: 'charge_already_refunded' });
  if (amount > left) throw new StripeError(400, `only ${left} of ${charge.id} is left to refund`, { param: 'amount' });
  Object.assign(charge, { amount_refunded: charge['amount_refunded'] + amount, refunded: amount === left });
  call.countAs({ name: 'refunds', values: valuesOf(account, charge, amount) });
  call.emit('charge.refunded', charge);
  const { currency, payment_intent } = charge;
  return account.add('refund', { amount, currency, payment_intent, charge: charge.id }, params);
}

export const payments: Operations = {
  'POST /v1/payment_intents'(call) {
    const fields = {
      amount: wholeNumber(call.params, 'amount'),
      currency: required(call.params, 'currency'),
      customer: customerIn(call),
    };
    const intent = changed(call, createIntent(call, fields));
    return isTrue(call.params['confirm']) ? confirm(call, intent) : intent;
  },
  'POST /v1/payment_intents/:id': intentOf,
  'POST /v1/payment_intents/:id/confirm': (call) => confirm(call, intentOf(call)),
  'POST /v1/payment_intents/:id/capture'(call) {
    const intent = intentOf(call);
    requireStatus(intent, ['requires_capture'], 'captured');
    const amount = wholeNumber(call.params, 'amount_to_capture', intent['amount_capturable']);
    if (amount > intent['amount_capturable'])
      throw new StripeError(400, 'that is more than is held', { code: 'amount_too_large' });
    return capture(call, intent, amount);
  },
  'POST /v1/payment_intents/:id/cancel'(call) {
    const intent = intentOf(call);
    requireStatus(intent, [...unpaid, 'requires_capture'], 'canceled');
    const held = intent['amount_capturable'];
    if (held > 0) call.countAs({ name: 'released_holds', values: valuesOf(call.account, intent, held) });
    call.emit('payment_intent.canceled', Object.assign(intent, { status: 'canceled', amount_capturable: 0 }));
    return intent;
  },
  'POST /v1/refunds': refund,
};
