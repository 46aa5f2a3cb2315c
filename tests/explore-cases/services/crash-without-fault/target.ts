import assert from 'node:assert';
import { defineJourney, standIn } from 'seamproof';
import { create, posting, shop } from '../lib/target.ts';

export default shop('2s', {
  'pay.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /charges': create } }),
});

export const order = defineJourney({
  name: 'order',
  run: posting('order', '/orders').run,
  check: async (t) => assert.ok(t.effects('pay.example').length <= 1),
});
