import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'grpc-shop',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '500ms',
  standIns: {
    'pay.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /charges': () => Response.json({}) } }),
  },
});

export const pay = defineJourney({
  name: 'pay',
  async run(t) {
    await t.fetch('/payments', { method: 'POST' });
  },
});
