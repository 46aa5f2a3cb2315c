/** Checkout sessions, and what a person does on Stripe's own page or in its form. */
import { type Call, type Item, listed, nowSeconds, type Operations } from './account.ts';
import { declineOf } from './cards.ts';
import { addCustomer, linesIn, totalOf } from './catalog.ts';
import { objectOf, type Params, required, StripeError, textOf } from './params.ts';
import { confirm, createIntent } from './payments.ts';
import { payInvoice, subscribe } from './subscriptions.ts';

/** What Stripe doesn't show again. */
const details = new WeakMap<Item, { readonly lines: readonly Item[]; readonly params: Params }>();

function create(call: Call): Item {
  const { account, params, host } = call;
  const mode = required(params, 'mode');
  if (mode === 'setup') throw new Error('it has only the modes payment and subscription');
  const lines = linesIn(call, params['line_items']);
  const customer = textOf(params['customer']);
  const echoed = ['cancel_url', 'client_reference_id', 'customer_email', 'return_url', 'success_url'];
  const fields = {
    ...Object.fromEntries(echoed.map((name) => [name, textOf(params[name]) ?? null])),
    ...{ mode, status: 'open', payment_status: 'unpaid', payment_intent: null, subscription: null, invoice: null },
    amount_total: totalOf(lines),
    currency: lines[0]?.['price'].currency,
    customer: customer === undefined ? null : account.get('customer', customer).id,
    expires_at: nowSeconds() + 86_400,
  };
  const session = account.add('checkout.session', fields, params);
  details.set(session, { lines, params });
  return Object.assign(session, { url: `http://${host}/pay/${session.id}` });
}

function complete(call: Call, session: Item, card: string): void {
  const { account } = call;
  const { lines = [], params = {} } = details.get(session) ?? {};
  const decline = declineOf(account, card);
  if (decline !== undefined) throw new StripeError(402, decline.message, { type: 'card_error', ...decline });
  const email = account.find(session['customer'])?.['email'] ?? session['customer_email'] ?? 'payer@mail.example';
  if (session['mode'] === 'subscription') {
    session['customer'] ??= addCustomer(account, { email }).id;
    const subscription = subscribe(call, session['customer'], lines, objectOf(params['subscription_data']));
    const invoice = payInvoice(call, subscription['latest_invoice'], card);
    Object.assign(session, { subscription: subscription.id, invoice: invoice.id });
  } else {
    const { amount_total: amount, currency, customer } = session;
    const intent = createIntent(call, {
      ...objectOf(params['payment_intent_data']),
      amount: String(amount),
      currency,
      customer,
    });
    session['payment_intent'] = confirm(call, intent, card).id;
  }
  Object.assign(session, { status: 'complete', payment_status: 'paid', customer_details: { email } });
  call.emit('checkout.session.completed', session);
}

/** A person who has paid and comes again is only shown that. */
function pay(call: Call): object {
  const card = textOf(call.params['card']) ?? 'pm_card_visa';
  if (!call.id.startsWith('cs_')) {
    const intent = call.account.get('payment_intent', call.id.split('_secret_')[0] ?? '');
    return { status: (intent['latest_charge'] === null ? confirm(call, intent, card) : intent)['status'] };
  }
  const session = call.account.get('checkout.session', call.id);
  if (session['status'] === 'expired') throw new StripeError(400, 'this session has expired');
  if (session['status'] === 'open') complete(call, session, card);
  const next: string | null = session['success_url'] ?? session['return_url'];
  return { status: session['status'], url: next?.replaceAll('{CHECKOUT_SESSION_ID}', session.id) };
}

export const checkout: Operations = {
  'POST /v1/checkout/sessions': create,
  'GET /v1/checkout/sessions/:id/line_items': ({ account, id }) =>
    listed(details.get(account.get('checkout.session', id))?.lines ?? []),
  'POST /v1/checkout/sessions/:id/expire'(call) {
    const session = call.account.get('checkout.session', call.id);
    if (session['status'] !== 'open') throw new StripeError(400, `this session is ${session['status']}`);
    call.emit('checkout.session.expired', Object.assign(session, { status: 'expired' }));
    return session;
  },
  'POST /pay/:id': pay,
};
