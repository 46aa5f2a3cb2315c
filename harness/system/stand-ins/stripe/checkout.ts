/** Checkout sessions and the billing portal, and what a person does on Stripe's own page or in its form. */
import {
  type Call,
  customerIn,
  describedIn,
  type Item,
  listed,
  nowSeconds,
  type Operations,
  withSecret,
} from './account.ts';
import { nulls } from './blanks.ts';
import { attempted, declineOf } from './cards.ts';
import { linesIn, totalOf } from './catalog.ts';
import { attach, confirmSetup, createSetup } from './customers.ts';
import { addInvoice, markPaid } from './invoices.ts';
import { isTrue, objectOf, required, StripeError, textOf, wholeNumber } from './params.ts';
import { confirm, createIntent, intentFieldsIn } from './payments.ts';
import { dueOf, payInvoice, subscribe, type Terms, termsIn } from './subscriptions.ts';

/** What Stripe doesn't show again. */
interface Details {
  readonly lines: readonly Item[];
  readonly terms: Terms;
  readonly needsCard: boolean;
  readonly ofIntent: object;
  /** Present if a single payment is to get an invoice. */
  readonly ofInvoice: object | undefined;
}
const details = new WeakMap<Item, Details>();
export const detailsOf = (session: Item): Details => details.get(session) as Details;

function create(call: Call): Item {
  const { account, params } = call;
  const mode = required(params, 'mode');
  const lines = mode === 'setup' ? [] : linesIn(call, params['line_items'], mode === 'subscription');
  const terms = termsIn(objectOf(params['subscription_data']), lines);
  const ofIntent =
    mode === 'setup'
      ? describedIn(objectOf(params['setup_intent_data']))
      : intentFieldsIn(objectOf(params['payment_intent_data']));
  const amount = mode === 'subscription' ? dueOf(lines, terms) : totalOf(lines);
  const fields = {
    mode,
    amount_subtotal: amount,
    amount_total: amount,
    currency: textOf(params['currency']) ?? lines[0]?.['currency'] ?? null,
    customer: customerIn(call),
    customer_creation: textOf(params['customer_creation']) ?? null,
    expires_at: wholeNumber(params, 'expires_at', nowSeconds() + 86_400),
  };
  const session = account.add('checkout.session', fields, params);
  const { enabled, invoice_data } = objectOf(params['invoice_creation']);
  const ofInvoice = mode === 'payment' && isTrue(enabled) ? describedIn(objectOf(invoice_data)) : undefined;
  const needsCard = params['payment_method_collection'] !== 'if_required' || amount > 0;
  details.set(session, { lines, terms, needsCard, ofIntent, ofInvoice });
  for (const line of lines) line['session'] = session.id;
  if (session['return_url'] !== undefined) withSecret(session);
  return Object.assign(session, { url: `${call.siteOf('checkout.stripe.com/c')}/pay/${session.id}` });
}

/** Throws if the card is declined. A person who has paid and comes again is only shown that. */
export function complete(call: Call, session: Item, given: string): void {
  if (session['status'] === 'complete') return;
  if (session['status'] === 'expired') throw new StripeError(400, 'this session has expired');
  const { account, params } = call;
  const { lines, terms, needsCard, ofIntent, ofInvoice } = detailsOf(session);
  const { mode, currency, amount_total: amount } = session;
  const card = amount > 0 ? attempted(call, given) : given;
  const intentOf = (): Item => {
    const intent = account.find(session['payment_intent']) ?? createIntent(call, { ...ofIntent, amount, currency });
    if (mode === 'payment') session['payment_intent'] = intent.id;
    return Object.assign(intent, { customer: session['customer'] });
  };
  // Each throws, so that a decline leaves no customer and no subscription.
  if (declineOf(account, card) !== undefined) {
    if (amount > 0) confirm(call, intentOf(), card);
    else confirmSetup(call, createSetup(call, {}), card);
  }
  const email =
    account.find(session['customer'])?.['email'] ??
    session['customer_email'] ??
    textOf(params['email']) ??
    'payer@mail.example';
  const name = textOf(params['billingName']) ?? null;
  if (mode === 'subscription' || ofInvoice !== undefined || session['customer_creation'] === 'always')
    session['customer'] ??= account.add('customer', { email, name }).id;
  const { customer } = session;
  const owner = mode !== 'payment' || 'setup_future_usage' in ofIntent ? customer : null;
  const method = needsCard ? attach(call, card, owner).id : undefined;
  if (mode === 'subscription') {
    const subscription = subscribe(call, customer, lines, { ...terms, default_payment_method: method ?? null });
    const invoice = payInvoice(call, subscription['latest_invoice'], method);
    Object.assign(session, { subscription: subscription.id, invoice: invoice.id });
  } else if (mode === 'setup')
    session['setup_intent'] = confirmSetup(call, createSetup(call, { ...ofIntent, customer }), method).id;
  else confirm(call, intentOf(), method);
  if (ofInvoice !== undefined) {
    const invoice = addInvoice(call, { ...session, metadata: {} }, lines);
    Object.assign(invoice, ofInvoice, { billing_reason: 'manual', payment_intent: session['payment_intent'] });
    session['invoice'] = invoice.id;
    markPaid(call, invoice);
  }
  const isHeld = account.find(session['payment_intent'])?.['status'] === 'requires_capture';
  Object.assign(session, {
    status: 'complete',
    payment_status: mode === 'setup' ? 'no_payment_required' : isHeld ? 'unpaid' : 'paid',
    customer_details: { email, name, ...nulls('address business_name individual_name phone tax_exempt tax_ids') },
  });
  call.emit('checkout.session.completed', session);
}

export const nextUrlOf = ({ id, success_url, return_url }: Item): string | undefined =>
  (success_url ?? return_url)?.replace(/(?:\{|%7B)CHECKOUT_SESSION_ID(?:\}|%7D)/g, id);

export function pay(call: Call): object {
  const card = textOf(call.params['card']) ?? 'pm_card_visa';
  const [id = ''] = call.id.split('_secret_');
  if (id.startsWith('cs_')) {
    const session = call.account.get('checkout.session', id);
    complete(call, session, card);
    return { status: session['status'], url: nextUrlOf(session) };
  }
  const intent = call.account.get(id.startsWith('seti_') ? 'setup_intent' : 'payment_intent', id);
  if (intent.object === 'setup_intent' && intent['status'] !== 'succeeded') confirmSetup(call, intent, card);
  else if (intent['latest_charge'] === null) confirm(call, intent, card);
  return { status: intent['status'] };
}

export const checkout: Operations = {
  'POST /v1/checkout/sessions': create,
  'GET /v1/checkout/sessions/:id/line_items': ({ account, id }) =>
    listed(detailsOf(account.get('checkout.session', id)).lines),
  'POST /v1/checkout/sessions/:id/expire'(call) {
    const session = call.account.get('checkout.session', call.id);
    if (session['status'] !== 'open') throw new StripeError(400, `this session is ${session['status']}`);
    call.emit('checkout.session.expired', Object.assign(session, { status: 'expired' }));
    return session;
  },
  'POST /v1/billing_portal/configurations': ({ account, params }) =>
    account.add('billing_portal.configuration', {}, params),
  'POST /v1/billing_portal/sessions'({ account, params, siteOf }) {
    const customer = account.get('customer', required(params, 'customer')).id;
    const configuration = textOf(params['configuration']) ?? 'bpc_default';
    const session = account.add('billing_portal.session', { customer, configuration }, params);
    return Object.assign(session, { url: `${siteOf('billing.stripe.com/p')}/session/${session.id}` });
  },
};
