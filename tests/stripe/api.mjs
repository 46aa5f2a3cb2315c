// A shop that uses Stripe's SDK as it comes. `api.py` is the same in Python.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Redis from 'ioredis';
import Stripe from 'stripe';

const { MISTAKE, STRIPE_WEBHOOK_SECRET } = process.env;
const redis = new Redis('redis://redis').on('error', () => undefined);
const stripe = new Stripe('sk_test_shop');

const keyOf = (purpose, order) => ({ idempotencyKey: MISTAKE === 'fresh-key' ? randomUUID() : `${purpose}-${order}` });

function pay(order) {
  const payment = { amount: 1900, currency: 'eur', payment_method: 'pm_card_visa', confirm: true, metadata: { order } };
  // The SDK repeats a request under one key. This shop also repeats the SDK's call.
  const once = () => stripe.paymentIntents.create(payment, { ...keyOf('pay', order), maxNetworkRetries: 0 });
  return once().catch(once);
}

const routes = {
  '/pay': async (order) => redis.hset(`order:${order}`, 'intent', (await pay(order)).id),
  '/refund': async (order) =>
    stripe.refunds.create({ payment_intent: await redis.hget(`order:${order}`, 'intent') }, keyOf('refund', order)),
  async '/subscribe'(order) {
    const { id } = await stripe.customers.create({ email: `${order}@mail.example` }, keyOf('customer', order));
    const plan = { items: [{ price: 'price_monthly' }], default_payment_method: 'pm_card_visa', metadata: { order } };
    await stripe.subscriptions.create({ customer: id, ...plan }, keyOf('subscribe', order));
  },
  async '/stripe'(_, request) {
    const signature = request.headers['stripe-signature'];
    const { type, data } = stripe.webhooks.constructEvent(await text(request), signature, STRIPE_WEBHOOK_SECRET);
    const { order } = data.object.metadata;
    if (order !== undefined) await redis.hset(`order:${order}`, type, 'seen');
  },
};

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://api');
  // As Keycloak does with plain HTTP.
  if (!/^(?:::ffff:)?(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\./.test(request.socket.remoteAddress))
    return response.writeHead(403).end();
  try {
    await routes[pathname](searchParams.get('order'), request);
    response.end();
  } catch (error) {
    console.log(error.message);
    response.writeHead(500).end();
  }
}).listen(8080);
