import assert from 'node:assert/strict';
import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'checkout',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '8s',
  standIns: {
    'pay.example': standIn({
      idempotency: 'Idempotency-Key',
      routes: {
        'POST /charges': async (request, { id, webhook }) => {
          webhook('api', '/webhooks/pay', { json: await request.json() });
          return Response.json({ id });
        },
      },
    }),
  },
});

export const checkout = defineJourney({
  name: 'checkout',
  async run(t) {
    const post = { method: 'POST', retry: true };
    await t.withoutFaults(() => t.fetch('/login', { ...post, json: { user: t.id('customer') } }));
    await t.fetch('/cart', { ...post, json: { sku: 'widget' } });
    const order = await t.fetch('/checkout', { ...post, headers: { 'idempotency-key': t.id('key') } });
    await t.fetch(`${order.url}/pay`, post);
  },
  async check(t, { ok }) {
    const charges = t.effects('pay.example').length;
    const shipments = await t.sql('db', 'select id from shipments where customer = ?', [t.id('customer')]);
    assert.ok(ok ? charges === 1 : charges <= 1, `the customer was charged ${charges} times`);
    assert.equal(shipments.length, charges, `charges: ${charges}, shipments: ${shipments.length}`);
  },
});
