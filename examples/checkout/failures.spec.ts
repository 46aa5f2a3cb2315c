/** Try it: npx vitest run failures. With STABLE_KEYS=off or another weak set-up in the environment, its test fails. */
import { defineJourney } from 'seamproof';
import { seamproof } from 'seamproof/vitest';
import { expect } from 'vitest';
import type target from './target.ts';
import { checkout } from './target.ts';

const test = seamproof<typeof target>(new URL('target.ts', import.meta.url));

test('a lost response of the provider charges once', async ({ system }) => {
  await system.link('api', 'pay.example').on('POST /charges').loseResponse();
  await system.perform(checkout);
});

test('a crash after the commit loses no shipment', async ({ system }) => {
  await system.link('api', 'db').on('COMMIT(UPDATE orders').thenKill('caller');
  await system.perform(checkout);
});

test('a second delivery ships once', async ({ system }) => {
  await system.link('shipping', 'broker').on('ack').deliverTwice();
  await system.perform(checkout);
});

const payAndCancel = defineJourney({
  name: 'pay-and-cancel',
  async run(t) {
    const method = 'POST';
    await t.fetch('/login', { method, json: { user: t.id('customer') } });
    await t.fetch('/cart', { method, json: { sku: 'widget' } });
    const order = await t.fetch('/checkout', { method, headers: { 'idempotency-key': t.id('key') } });
    const answers = await Promise.all(['pay', 'cancel'].map((action) => t.fetch(`${order.url}/${action}`, { method })));
    return answers.map(({ status }) => status).sort();
  },
});

test.for([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])('only one of pay and cancel wins, round %i', async (_, { system }) => {
  const update = system.link('api', 'db').on('UPDATE orders');
  const [first, second] = [await update.hold(), await update.hold()];
  const performed = system.perform(payAndCancel);
  // Now both have read that the order is new.
  await second.reached();
  await first.release();
  await second.release();
  expect((await performed).result).toEqual([200, 409]);
});
