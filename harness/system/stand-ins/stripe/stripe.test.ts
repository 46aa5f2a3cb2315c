/** The stand-in, as Stripe's own SDK for Node.js sees it. */
import { describe, expect, it } from 'vitest';
import { openStripe, secret } from '../test-support/stripe.ts';
import { type StripeOptions, stripeStandIn } from './index.ts';

const card = { amount: 1900, currency: 'eur', payment_method: 'pm_card_visa' };

const open = (options: StripeOptions = {}) =>
  openStripe({ prices: { price_monthly: { amount: 900, interval: 'month' } }, ...options });

describe('a payment', () => {
  it('is an effect only once it is confirmed, and is refunded up to its amount', async () => {
    const { stripe, effects, events } = await open();
    await stripe.paymentIntents.create(card);
    const { id } = await stripe.paymentIntents.create(card);
    expect(effects()).toEqual([]);
    expect(await stripe.paymentIntents.confirm(id, { expand: ['latest_charge'] })).toMatchObject({
      status: 'succeeded',
      latest_charge: { amount_captured: 1900 },
    });
    await expect(stripe.paymentIntents.confirm(id)).rejects.toMatchObject({ code: 'payment_intent_unexpected_state' });
    expect(await events()).toEqual(['payment_intent.succeeded', 'charge.succeeded']);
    await stripe.refunds.create({ payment_intent: id, amount: 400 });
    await expect(stripe.refunds.create({ payment_intent: id, amount: 1501 })).rejects.toMatchObject({
      statusCode: 400,
    });
    await stripe.refunds.create({ payment_intent: id });
    await expect(stripe.refunds.create({ payment_intent: id })).rejects.toMatchObject({
      code: 'charge_already_refunded',
    });
    expect(effects()).toEqual(['charges 1900', 'refunds 400', 'refunds 1500']);
    expect((await stripe.refunds.list({ payment_intent: id, limit: 1 }).autoPagingToArray({ limit: 9 })).length).toBe(
      2,
    );
  });

  it('is held, and then captured or released', async () => {
    const { stripe, effects } = await open();
    const hold = () => stripe.paymentIntents.create({ ...card, confirm: true, capture_method: 'manual' });
    await stripe.paymentIntents.capture((await hold()).id, { amount_to_capture: 1000 });
    await stripe.paymentIntents.cancel((await hold()).id);
    expect(effects()).toEqual(['holds 1900', 'charges 1000', 'holds 1900', 'released_holds 1900']);
  });

  it.each([
    ['pm_card_visa_chargeDeclined', { code: 'card_declined', decline_code: 'generic_decline' }],
    ['pm_card_visa_chargeDeclinedInsufficientFunds', { decline_code: 'insufficient_funds' }],
    ['pm_card_chargeDeclinedExpiredCard', { code: 'expired_card' }],
  ])('with %s is declined, and is no effect', async (payment_method, error) => {
    const { stripe, effects, events } = await open();
    await expect(stripe.paymentIntents.create({ ...card, payment_method, confirm: true })).rejects.toMatchObject({
      type: 'StripeCardError',
      ...error,
    });
    expect([effects(), await events()]).toEqual([[], ['payment_intent.payment_failed']]);
  });

  it('is confirmed by the person with its client secret, once', async () => {
    const { stripe, pay, effects } = await open();
    const { client_secret } = await stripe.paymentIntents.create({ amount: 500, currency: 'usd' });
    const statuses = [
      await pay(client_secret, '?card=4000000000000002'),
      await pay(client_secret),
      await pay(client_secret),
    ];
    expect([statuses.map(({ status }) => status), effects()]).toEqual([[402, 200, 200], ['charges 500']]);
  });
});

describe('an idempotency key', () => {
  const options = { idempotencyKey: 'order-1' };
  const paid = { ...card, confirm: true };

  it('gets its first response again, and no other request may have it', async () => {
    const { stripe, effects } = await open();
    const [first, again] = [
      await stripe.paymentIntents.create(paid, options),
      await stripe.paymentIntents.create(paid, options),
    ];
    expect([again.id, again.lastResponse.headers['idempotent-replayed']]).toEqual([first.id, 'true']);
    const reused = { type: 'StripeIdempotencyError' };
    await expect(stripe.paymentIntents.create({ ...paid, amount: 1 }, options)).rejects.toMatchObject(reused);
    await expect(stripe.refunds.create({ payment_intent: first.id }, options)).rejects.toMatchObject(reused);
    expect(effects()).toEqual(['charges 1900']);
  });

  it('is free again after a request that was not valid', async () => {
    const { stripe, effects } = await open();
    await expect(stripe.paymentIntents.create({ ...paid, amount: 1.5 }, options)).rejects.toMatchObject({
      param: 'amount',
    });
    await stripe.paymentIntents.create(paid, options);
    expect(effects()).toEqual(['charges 1900']);
  });
});

describe('a subscription', () => {
  const items = [{ price: 'price_monthly', quantity: 2 }];

  it('is paid at once with a method, and its events come in their order', async () => {
    const { stripe, effects, events } = await open();
    const customer = await stripe.customers.create({ invoice_settings: { default_payment_method: 'pm_card_visa' } });
    const made = await stripe.subscriptions.create({ customer: customer.id, items, expand: ['latest_invoice'] });
    expect(made).toMatchObject({ status: 'active', latest_invoice: { status: 'paid', amount_paid: 1800 } });
    expect((await events()).filter((type) => /^customer|paid$/.test(type))).toEqual([
      'customer.subscription.created',
      'invoice.paid',
    ]);
    await stripe.subscriptions.cancel(made.id);
    expect([effects(), (await stripe.subscriptions.list({ customer: customer.id })).data]).toEqual([
      ['subscriptions 1800', 'cancellations 0'],
      [],
    ]);
  });

  it('is no effect while it is incomplete', async () => {
    const { stripe, pay, effects } = await open();
    const { id: customer } = await stripe.customers.create({ email: 'ann@mail.example' });
    const made = await stripe.subscriptions.create({ customer, items, payment_behavior: 'default_incomplete' });
    expect([made.status, effects()]).toEqual(['incomplete', []]);
    await pay((await stripe.invoices.retrieve(made.latest_invoice as string)).confirmation_secret?.client_secret);
    expect([(await stripe.subscriptions.retrieve(made.id)).status, effects()]).toEqual([
      'active',
      ['subscriptions 1800'],
    ]);
  });
});

it.each([
  ['payment', { price_data: { currency: 'usd', unit_amount: 700, product_data: { name: 'socks' } } }, 'charges 700'],
  ['subscription', { price: 'price_monthly' }, 'subscriptions 900'],
] as const)('a Checkout session for a %s is paid by one call', async (mode, line, effect) => {
  const { stripe, pay, effects, events } = await open({
    webhooks: { role: 'api', path: '/stripe', secret, events: ['checkout.session.completed'] },
  });
  const success_url = 'http://shop.example/done?session={CHECKOUT_SESSION_ID}';
  const { id, url } = await stripe.checkout.sessions.create({
    mode,
    line_items: [{ ...line, quantity: 1 }],
    success_url,
  });
  expect([url, effects()]).toEqual([`http://stripe.example/pay/${id}`, []]);
  expect(await (await pay(id)).json()).toMatchObject({ url: `http://shop.example/done?session=${id}` });
  await pay(id);
  expect([effects(), await events()]).toEqual([[effect], ['checkout.session.completed']]);
  expect(await stripe.checkout.sessions.retrieve(id)).toMatchObject({ payment_status: 'paid' });
});

it('lets a caller go on past the routes and prices that it lacks, and names each with the line that adds it', async () => {
  const { stripe, mistakes } = await open();
  const { id } = await stripe.transfers.create({ amount: 1, currency: 'usd', destination: 'acct_1' });
  await stripe.checkout.sessions.create({ mode: 'payment', line_items: [{ price: 'price_gold' }] });
  await stripe.transfers.listReversals(id).autoPagingToArray({ limit: 9 });
  expect(mistakes).toEqual([
    expect.stringContaining("routes: { 'POST /v1/transfers': "),
    expect.stringContaining("prices: { 'price_gold': "),
    expect.stringContaining("routes: { 'GET /v1/transfers/:id/reversals': "),
  ]);
});

it('takes routes of its user, which are effects as in any stand-in', async () => {
  const { stripe, calls } = await open({
    routes: { 'POST /v1/transfers': (_request, { id }) => Response.json({ id }) },
  });
  await stripe.transfers.create({ amount: 1, currency: 'usd', destination: 'acct_1' });
  expect(calls.map(({ isEffect }) => isEffect)).toEqual([true]);
});

it('refuses an event that it never sends', () =>
  expect(() => stripeStandIn({ webhooks: { role: 'api', path: '/', secret, events: ['payout.paid'] } })).toThrow(
    /events.*for example stripeStandIn/s,
  ));
