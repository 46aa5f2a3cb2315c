/** A shop whose secrets have `SECRET` in them. */
import assert from 'node:assert';
import { fileURLToPath } from 'node:url';
import { defineChecker, defineJourney, defineTarget, standIn } from 'seamproof';

const program = fileURLToPath(new URL('api.mjs', import.meta.url));

export default defineTarget({
  name: 'careless-shop',
  nodes: { api: 1 },
  files: [program],
  clientRole: 'api',
  horizon: '1s',
  options: { API_KEY: { default: 'SECRETdefault', description: 'The key of the shop' } },
  start: (_node, { nodeExecutable, pathOf, port, peers }, { targetOptions }) => ({
    argv: [nodeExecutable, pathOf(program)],
    env: {
      PORT: String(port),
      PROVIDER: peers('pay.example').get('pay.example') ?? '',
      STRIPE_KEY: 'SECRETstripe',
      CHAT_WEBHOOK_URL: `${peers('pay.example').get('pay.example')}/hooks/SECRETinAPathOfOnlyLetters`,
      API_KEY_MAPS: 'SECRETmaps1',
      SHOP: String(targetOptions?.['API_KEY']),
    },
  }),
  standIns: {
    'pay.example': standIn({
      routes: { 'POST /*': (_request, { id }) => Response.json({ id }), 'GET /hooks/*': () => Response.json({}) },
    }),
  },
});

export const order = defineJourney({
  name: 'order',
  async run(t) {
    console.log('logging in with password=SECRETprinted');
    await t.fetch('/login?token=SECRETone', { method: 'POST', json: {} });
    await t.fetch('/orders?token=SECRETtwo', { method: 'POST', json: { order: t.id('order') } });
  },
});

export const checked = defineJourney({
  name: 'checked',
  run: order.run,
  check(t) {
    const charges = t.effects('pay.example');
    assert(charges.length <= 1, `charged twice: ${JSON.stringify(charges)}`);
  },
});

export const tokens = defineChecker({
  name: 'tokens',
  question: 'Does a checker get the token of a refusal as it was sent?',
  check({ calls }) {
    const wasSent = JSON.stringify(calls).includes('SECRETsession');
    return { examined: calls.length, violations: wasSent ? [] : [{ summary: 'The token is masked' }] };
  },
});
