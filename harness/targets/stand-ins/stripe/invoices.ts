/** What follows when the invoice of a subscription is paid. */
import { type Call, type Item, valuesOf } from './account.ts';

/** Only now does a subscription count as an effect: one that stays incomplete expires by itself. */
export function settleInvoice(call: Call, invoice: Item): void {
  const subscription = call.account.get('subscription', invoice['subscription']);
  Object.assign(invoice, { status: 'paid', paid: true, amount_paid: invoice['amount_due'] });
  if (subscription['status'] === 'incomplete')
    call.emit('customer.subscription.updated', Object.assign(subscription, { status: 'active' }));
  call.emit('invoice.paid', invoice);
  call.emit('invoice.payment_succeeded', invoice);
  call.countAs({ name: 'subscriptions', values: valuesOf(call.account, subscription, invoice['amount_due']) });
}
