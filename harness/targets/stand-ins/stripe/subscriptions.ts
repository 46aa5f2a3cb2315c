/** Subscriptions with their first invoice. No time passes, so none is renewed. */
import { type Call, type Item, listed, nowSeconds, type Operations, valuesOf } from './account.ts';
import { declineOf } from './cards.ts';
import { linesIn, totalOf } from './catalog.ts';
import { settleInvoice } from './invoices.ts';
import { isTrue, objectOf, type Params, required, StripeError, textOf, wholeNumber } from './params.ts';
import { confirm, createIntent } from './payments.ts';

const daySeconds = 86_400;
const daysOf: Readonly<Record<string, number>> = { day: 1, week: 7, month: 30, year: 365 };

/** It is incomplete until its invoice is paid, unless it begins with a trial. */
export function subscribe(call: Call, customer: string, lines: readonly Item[], params: Params): Item {
  const { account } = call;
  const { currency, recurring } = lines[0]?.['price'] ?? {};
  if (!recurring) throw new StripeError(400, 'a subscription needs a recurring price', { param: 'items' });
  const [start, trialDays] = [nowSeconds(), wholeNumber(params, 'trial_period_days', 0)];
  const end = start + daySeconds * (trialDays || (daysOf[recurring.interval] ?? 30) * recurring.interval_count);
  // Later versions of the API have the period in each item, and the subscription in the parent of an invoice.
  const period = { current_period_start: start, current_period_end: end };
  const status = trialDays > 0 ? 'trialing' : 'incomplete';
  const ends = { cancel_at_period_end: false, canceled_at: null, trial_end: trialDays > 0 ? end : null };
  const subscription = account.add('subscription', { customer, currency, status, ...period, ...ends }, params);
  const items = lines.map(({ price, quantity }) =>
    account.add('subscription_item', { price, quantity, subscription: subscription.id, ...period }),
  );
  const amount = trialDays > 0 ? 0 : totalOf(lines);
  const invoice = account.add('invoice', {
    ...{ customer, currency, amount_due: amount, amount_paid: 0, total: amount, paid: false, status: 'open' },
    billing_reason: 'subscription_create',
    lines: listed(lines.map((line) => ({ ...line, period: { start, end } }))),
    subscription: subscription.id,
    parent: { subscription_details: { subscription: subscription.id, metadata: subscription['metadata'] } },
  });
  Object.assign(subscription, { items: listed(items), latest_invoice: invoice.id });
  call.emit('customer.subscription.created', subscription);
  if (amount === 0) {
    settleInvoice(call, invoice);
    return subscription;
  }
  const intent = Object.assign(createIntent(call, { amount: String(amount), currency, customer }), {
    invoice: invoice.id,
  });
  Object.assign(invoice, {
    payment_intent: intent.id,
    confirmation_secret: { client_secret: intent['client_secret'] },
  });
  return subscription;
}

export function payInvoice(call: Call, id: string, method: string): Item {
  const invoice = call.account.get('invoice', id);
  if (invoice['paid'] !== true) confirm(call, call.account.get('payment_intent', invoice['payment_intent']), method);
  return invoice;
}

function methodOf({ account, params }: Call, customer: string, name: string): string {
  const method = textOf(params[name]) ?? account.get('customer', customer)['invoice_settings'].default_payment_method;
  if (!method) throw new StripeError(400, 'this customer has no default payment method', { code: 'resource_missing' });
  return method;
}

function create(call: Call): Item {
  const { account, params } = call;
  const customer = account.get('customer', required(params, 'customer')).id;
  const behavior = textOf(params['payment_behavior']);
  const lines = linesIn(call, params['items']);
  const paysLater =
    behavior === 'default_incomplete' || totalOf(lines) === 0 || params['trial_period_days'] !== undefined;
  const method = paysLater ? undefined : methodOf(call, customer, 'default_payment_method');
  const decline = method === undefined ? undefined : declineOf(account, method);
  if (decline !== undefined && behavior === 'error_if_incomplete')
    throw new StripeError(402, decline.message, { type: 'card_error', ...decline });
  // Stripe tells of it only when this call is over, so with the status that it has then.
  const events: Parameters<Call['emit']>[] = [];
  const within: Call = { ...call, emit: (...event) => void events.push(event) };
  const subscription = subscribe(within, customer, lines, params);
  if (decline !== undefined)
    within.emit('invoice.payment_failed', account.get('invoice', subscription['latest_invoice']));
  else if (method !== undefined) payInvoice(within, subscription['latest_invoice'], method);
  for (const [type, item] of events) if (type !== 'customer.subscription.updated') call.emit(type, item);
  return subscription;
}

function change(call: Call, fields: object): Item {
  const subscription = call.account.get('subscription', call.id);
  if (subscription['status'] === 'canceled') throw new StripeError(400, `${call.id} is canceled`);
  return Object.assign(subscription, fields);
}

export const subscriptions: Operations = {
  'POST /v1/subscriptions': create,
  'POST /v1/subscriptions/:id'(call) {
    const { cancel_at_period_end: atEnd, metadata, items } = call.params;
    if (items !== undefined) throw new Error('it has no prorations, so add this route yourself to change the items');
    const subscription = change(call, {});
    const isEnding = atEnd === undefined ? subscription['cancel_at_period_end'] : isTrue(atEnd);
    if (isEnding !== subscription['cancel_at_period_end'])
      call.countAs({
        name: isEnding ? 'cancellations' : 'resumptions',
        values: valuesOf(call.account, subscription, 0),
      });
    Object.assign(subscription['metadata'], objectOf(metadata));
    call.emit('customer.subscription.updated', Object.assign(subscription, { cancel_at_period_end: isEnding }));
    return subscription;
  },
  'DELETE /v1/subscriptions/:id'(call) {
    const subscription = change(call, { status: 'canceled', canceled_at: nowSeconds() });
    call.countAs({ name: 'cancellations', values: valuesOf(call.account, subscription, 0) });
    call.emit('customer.subscription.deleted', subscription);
    return subscription;
  },
  'POST /v1/invoices/:id/pay'(call) {
    const { customer, paid } = call.account.get('invoice', call.id);
    if (paid) throw new StripeError(400, 'this invoice is paid already');
    return payInvoice(call, call.id, methodOf(call, customer, 'payment_method'));
  },
};
