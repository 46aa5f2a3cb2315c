/** The first invoice of a subscription or that of a session, and what follows when it is paid. */
import { type Call, type Item, listed, nowSeconds, valuesOf } from './account.ts';
import { totalOf } from './catalog.ts';

/** It has its subscription and its prices both where earlier and where later versions of the API have them. */
export function addInvoice({ account }: Call, of: Item, lines: readonly Item[]): Item {
  const subscription = of.object === 'subscription' ? of.id : null;
  const {
    customer,
    currency,
    metadata,
    current_period_start: start = nowSeconds(),
    current_period_end: end = start,
  } = of;
  const total = totalOf(lines);
  const invoice = account.add('invoice', {
    ...{ customer, currency, subscription, period_start: start, period_end: start },
    ...{ total, subtotal: total, amount_due: total, amount_remaining: total },
    customer_email: account.get('customer', customer)['email'],
    subscription_details: subscription && { metadata },
    parent: subscription && {
      type: 'subscription_details',
      quote_details: null,
      subscription_details: { subscription, metadata },
    },
  });
  const items = lines.map(({ price, quantity, description, amount_total: amount }) =>
    account.add('line_item', {
      ...{ price, quantity, description, amount, subtotal: amount, currency, subscription, metadata },
      invoice: invoice.id,
      period: { start, end },
      pricing: {
        type: 'price_details',
        price_details: { price: price.id, product: price.product },
        unit_amount_decimal: price.unit_amount_decimal,
      },
    }),
  );
  return Object.assign(invoice, { lines: listed(items) });
}

export function markPaid(call: Call, invoice: Item): void {
  Object.assign(invoice, {
    status: 'paid',
    paid: true,
    amount_paid: invoice['amount_due'],
    amount_remaining: 0,
    attempted: true,
  });
  invoice['status_transitions'].paid_at = nowSeconds();
  call.emit('invoice.paid', invoice);
  call.emit('invoice.payment_succeeded', invoice);
}

/** Only now does a subscription count as an effect: one that stays incomplete expires by itself. */
export function settleInvoice(call: Call, invoice: Item): void {
  const subscription = call.account.get('subscription', invoice['subscription']);
  const intent = call.account.find(invoice['payment_intent']);
  if (intent !== undefined && subscription['payment_settings']?.save_default_payment_method === 'on_subscription')
    subscription['default_payment_method'] = intent['payment_method'];
  const status = subscription['trial_end'] === null ? 'active' : 'trialing';
  if (subscription['status'] === 'incomplete')
    call.emit('customer.subscription.updated', Object.assign(subscription, { status }), { status: 'incomplete' });
  markPaid(call, invoice);
  call.countAs({ name: 'subscriptions', values: valuesOf(call.account, subscription, invoice['amount_due']) });
}
