import { defineJourney, defineTarget, standIn } from 'seamproof';
import { brokerWith } from './target.ts';

export default defineTarget({
  ...brokerWith('billing.mjs'),
  horizon: '5s',
  standIns: {
    'pay.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /charges': () => Response.json({}) } }),
  },
});

export const order = defineJourney({
  name: 'order',
  async run(t) {
    await t.fetch('/orders', { method: 'POST', body: t.id('order') });
  },
});
