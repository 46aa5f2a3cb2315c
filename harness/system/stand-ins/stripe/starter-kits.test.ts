/** What starter kits ask of Stripe, without any setting of the stand-in. */
import { describe, expect, it } from 'vitest';
import { openStandIn } from '../test-support/open.ts';
import { openStripe } from '../test-support/stripe.ts';
import { stripeStandIn } from './index.ts';

const items = [{ price: 'price_pro', quantity: 1 }];
const success_url = 'http://shop.example/done?id={CHECKOUT_SESSION_ID}';
const payment = { amount: 500, currency: 'usd', payment_method: 'pm_card_visa', confirm: true };
const inTenDays = Math.floor(Date.now() / 1000) + 864_000;

async function open(...given: Parameters<typeof openStripe>) {
  const opened = await openStripe(...given);
  const { id } = await opened.stripe.customers.create({ email: 'ann@mail.example', metadata: { user: '7' } });
  return { ...opened, plan: { customer: id, items, default_payment_method: 'pm_card_visa' } };
}

it('has the prices that variables name, and makes up others at their first use', async () => {
  const { stripe, mistakes } = await open({}, { STRIPE_YEARLY_PLAN_ID: 'price_1' });
  expect(
    (await stripe.prices.list({ active: true, recurring: { interval: 'year' }, expand: ['data.product'] })).data,
  ).toMatchObject([{ id: 'price_1', product: { default_price: 'price_1' } }]);
  expect((await stripe.prices.list({ lookup_keys: ['gold'] })).data).toMatchObject([{ lookup_key: 'gold' }]);
  const session = await stripe.checkout.sessions.create({ mode: 'payment', line_items: items, expand: ['line_items'] });
  expect([session.line_items?.data[0]?.price?.type, mistakes]).toEqual(['one_time', []]);
});

it.each([
  ['email:"ann@mail.example"', 1],
  ["metadata['user']:'7' AND email~'ann'", 1],
  ["metadata['user']:'8' AND email~'ann'", 0],
  ["metadata['user']:'8' OR created>1", 1],
  ["-metadata['user']:null", 1],
])('a search for %s finds %i', async (query, count) =>
  expect((await (await open()).stripe.customers.search({ query })).data).toHaveLength(count),
);

it('charges nothing before `trial_end`, and counts each change of a subscription once', async () => {
  const { stripe, plan, effects, mistakes } = await open();
  const made = await stripe.subscriptions.create({ ...plan, trial_end: inTenDays });
  expect(made).toMatchObject({
    status: 'trialing',
    trial_end: inTenDays,
    items: { data: [{ plan: { id: 'price_pro' } }] },
  });
  const seats = { items: [{ id: made.items.data[0]?.id ?? '', quantity: 2 }] };
  for (const change of [seats, seats, { cancel_at: inTenDays }, { cancel_at: inTenDays }, { cancel_at: '' as const }])
    await stripe.subscriptions.update(made.id, change);
  expect([effects(), mistakes]).toEqual([
    ['subscriptions 0', 'plan_changes 3800', 'cancellations 0', 'resumptions 0'],
    [],
  ]);
});

it('names each parameter that it has not carried out, unless that is harmless or ignored', async () => {
  const { stripe, plan, mistakes } = await open({ ignore: ['transfer_data'] });
  await stripe.paymentIntents.create({
    ...payment,
    application_fee_amount: 9,
    transfer_data: { destination: 'acct_1' },
  });
  await stripe.customers.update(plan.customer, { name: 'Ann', balance: -500 });
  await stripe.subscriptions.create({ ...plan, cancel_at: inTenDays });
  await stripe.checkout.sessions.create({
    mode: 'subscription',
    line_items: items,
    allow_promotion_codes: true,
    discounts: [{ coupon: 'half' }],
    subscription_data: { trial_period_days: 7, metadata: { user: '7' }, billing_cycle_anchor: inTenDays },
  });
  expect(mistakes.map((text) => /ignore: \['(.*)'\]/.exec(text)?.[1])).toEqual([
    'application_fee_amount',
    'balance',
    'cancel_at',
    'discounts.coupon',
    'subscription_data.billing_cycle_anchor',
  ]);
});

it('names a parameter that takes the place of a card or an amount', async () => {
  const { stripe, plan, mistakes } = await open();
  const cardless = { customer: plan.customer, items, cancel_at_period_end: true, expand: ['latest_invoice'] };
  await expect(stripe.subscriptions.create(cardless)).rejects.toMatchObject({ statusCode: 400 });
  await stripe.subscriptions.create({ ...cardless, collection_method: 'send_invoice' }).catch(() => undefined);
  for (const price of [{ custom_unit_amount: { enabled: true } }, { unit_amount_decimal: '0.5' }])
    await stripe.rawRequest('POST', '/v1/prices', { currency: 'usd', ...price }).catch(() => undefined);
  expect(mistakes).toEqual([
    expect.stringContaining("['collection_method']"),
    expect.stringContaining("['custom_unit_amount.enabled']"),
    expect.stringContaining('unit_amount_decimal'),
  ]);
});

it('begins a trial period without a card, if the session asks for one only when it must', async () => {
  const { stripe, url: origin, effects } = await open();
  const submit = async (subscription_data: object) => {
    const given = { line_items: items, subscription_data, payment_method_collection: 'if_required' } as const;
    const { id } = await stripe.checkout.sessions.create({ mode: 'subscription', ...given });
    const body = new URLSearchParams({ cardNumber: '' });
    return (await fetch(`${origin}/pay/${id}`, { method: 'POST', body, redirect: 'manual' })).status;
  };
  expect([await submit({}), await submit({ trial_period_days: 7 }), effects()]).toEqual([
    400,
    303,
    ['subscriptions 0'],
  ]);
  expect((await stripe.subscriptions.list()).data).toMatchObject([
    { status: 'trialing', default_payment_method: null },
  ]);
});

it('does not call a session paid whose money is only held', async () => {
  const { stripe, pay } = await open();
  const payment_intent_data = { capture_method: 'manual' } as const;
  const { id } = await stripe.checkout.sessions.create({ mode: 'payment', line_items: items, payment_intent_data });
  await pay(id);
  expect(await stripe.checkout.sessions.retrieve(id)).toMatchObject({ status: 'complete', payment_status: 'unpaid' });
});

it("Checkout's form declines a card, takes another, and sends the browser back after the events", async () => {
  const { stripe, origins, url: origin, effects, pendingWork } = await open();
  origins.set('stripe.example', origin);
  const { id, url } = await stripe.checkout.sessions.create({ mode: 'subscription', line_items: items, success_url });
  const submit = (cardNumber: string) =>
    fetch(url ?? '', {
      method: 'POST',
      body: new URLSearchParams({ cardNumber, email: 'bob@mail.example' }),
      redirect: 'manual',
    });
  expect(url).toContain('checkout.stripe.com');
  expect(await (await submit('4000 0000 0000 0002')).text()).toContain('Your card was declined.');
  const next = (await submit('4242 4242 4242 4242')).headers.get('location');
  const { headers } = await fetch(new URL(next ?? '', url ?? ''), { redirect: 'manual' });
  expect([headers.get('location'), pendingWork(), effects()]).toEqual([
    `http://shop.example/done?id=${id}`,
    undefined,
    ['subscriptions 1900'],
  ]);
  expect(
    await stripe.checkout.sessions.retrieve(id, { expand: ['customer', 'subscription.default_payment_method'] }),
  ).toMatchObject({
    customer: { email: 'bob@mail.example' },
    subscription: { status: 'active', default_payment_method: { card: { last4: '4242' } } },
  });
});

it('tells of a search that finds a new payment', async () => {
  const { stripe, mistakes } = await open();
  await stripe.paymentIntents.search({ query: 'amount:500' });
  await stripe.paymentIntents.create(payment);
  await stripe.paymentIntents.search({ query: 'amount:500' });
  expect(mistakes).toEqual([expect.stringContaining("ignore: ['search']")]);
});

it('cancels an incomplete subscription once, without an effect, and takes no payment for it', async () => {
  const { stripe, plan, effects } = await open();
  const made = await stripe.subscriptions.create({ ...plan, payment_behavior: 'default_incomplete' });
  await stripe.subscriptions.cancel(made.id);
  await expect(stripe.subscriptions.cancel(made.id)).rejects.toMatchObject({ code: 'resource_missing' });
  await expect(stripe.invoices.pay(made.latest_invoice as string)).rejects.toMatchObject({ statusCode: 400 });
  expect(effects()).toEqual([]);
});

it('only shows a deleted customer', async () => {
  const { stripe, plan } = await open();
  await stripe.customers.del(plan.customer);
  await expect(stripe.subscriptions.create(plan)).rejects.toMatchObject({ code: 'resource_missing' });
  expect(await stripe.customers.retrieve(plan.customer)).toMatchObject({ deleted: true });
});

it('keeps the amount of a paid intent', async () => {
  const { stripe } = await open();
  const { id } = await stripe.paymentIntents.create(payment);
  await expect(stripe.paymentIntents.update(id, { amount: 900 })).rejects.toMatchObject({ statusCode: 400 });
});

it('saves the card of a payment and of a subscription on request', async () => {
  const {
    stripe,
    plan: { customer },
  } = await open();
  const paid = await stripe.paymentIntents.create({ ...payment, customer, setup_future_usage: 'off_session' });
  const { id, latest_invoice } = await stripe.subscriptions.create({
    customer,
    items,
    payment_behavior: 'default_incomplete',
    payment_settings: { save_default_payment_method: 'on_subscription' },
  });
  await stripe.invoices.pay(latest_invoice as string, { payment_method: 'pm_card_visa' });
  expect((await stripe.customers.listPaymentMethods(customer)).data).toMatchObject([
    { id: (await stripe.subscriptions.retrieve(id)).default_payment_method },
    { id: paid.payment_method },
  ]);
});

it('makes an invoice for a single payment on request', async () => {
  const { stripe, pay, events, effects } = await open();
  const invoice_creation = { enabled: true, invoice_data: { metadata: { order: '7' } } };
  await pay((await stripe.checkout.sessions.create({ mode: 'payment', line_items: items, invoice_creation })).id);
  expect((await stripe.invoices.list()).data).toMatchObject([{ amount_paid: 1900, metadata: { order: '7' } }]);
  expect([await events(), effects()]).toEqual([expect.arrayContaining(['invoice.paid']), ['charges 1900']]);
});

it("says so if its own route outranks the user's wildcard", async () => {
  const remarks: string[] = [];
  const definition = stripeStandIn({ routes: { 'GET /v1/*': () => Response.json({}) } });
  const { url } = await openStandIn('stripe.example', definition, { onRemark: (text) => void remarks.push(text) });
  await fetch(`${url}/v1/account`);
  expect(remarks).toEqual([expect.stringContaining('not with your GET /v1/*')]);
});

describe('declineNext', () => {
  it('declines one payment, and none once it is disarmed', async () => {
    const { stripe, declineNext, effects, events } = await open();
    const disarm = declineNext?.();
    await expect(stripe.paymentIntents.create(payment)).rejects.toMatchObject({ code: 'card_declined' });
    expect(await events()).toEqual(['payment_intent.payment_failed']);
    expect(declineNext?.()()).toBe(false);
    await stripe.paymentIntents.create(payment);
    expect([disarm?.(), effects()]).toEqual([true, ['charges 500']]);
  });

  it('passes over a trial period, and leaves a subscription incomplete and a session open', async () => {
    const { stripe, plan, pay, declineNext, effects, events } = await open();
    declineNext?.();
    await stripe.subscriptions.create({ ...plan, trial_period_days: 7 });
    expect((await stripe.subscriptions.create(plan)).status).toBe('incomplete');
    expect(await events()).toContain('invoice.payment_failed');
    declineNext?.();
    const { id } = await stripe.checkout.sessions.create({ mode: 'subscription', line_items: items });
    expect([(await pay(id)).status, effects(), (await pay(id)).status]).toEqual([402, ['subscriptions 0'], 200]);
  });
});
