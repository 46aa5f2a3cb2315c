import assert from 'node:assert';
import { fileURLToPath } from 'node:url';
import { defineJourney, defineTarget, standIn } from 'seamproof';

const shop = fileURLToPath(new URL('shop.mjs', import.meta.url));

export default defineTarget({
  name: 'small-shop',
  nodes: { api: 1 },
  horizon: '1500ms',
  start: (_node, { host, port, peers, dataDirectory, nodeExecutable }) => ({
    argv: [nodeExecutable, shop],
    env: {
      HOST: host,
      DATA_DIR: dataDirectory,
      PORT: String(port),
      PAY_URL: [...peers('pay.example').values()].join(),
    },
  }),
  standIns: {
    'pay.example': standIn({
      idempotency: 'Idempotency-Key',
      routes: {
        async 'POST /charges'(request, { id, webhook }) {
          webhook('api', '/paid', { json: await request.json() });
          return Response.json({ id });
        },
      },
    }),
  },
});

export const checkoutWith = (mistake: string, retry: true | '300ms' = true) =>
  defineJourney({
    name: mistake || 'checkout',
    async run(t) {
      await t.withoutFaults(() => t.fetch('/login', { method: 'POST', json: { user: t.id('customer') } }));
      const response = await t.fetch('/checkout', { method: 'POST', json: { mistake }, retry });
      return (await response.json()).customer as string;
    },
    async check(t, { ok, result }) {
      const charges = t.effects('pay.example').length;
      assert.ok(ok ? charges === 1 : charges <= 1, `the customer was charged ${charges} times`);
      if (ok) assert.equal(result, t.id('customer'));
    },
  });

export const checkout = checkoutWith('');
