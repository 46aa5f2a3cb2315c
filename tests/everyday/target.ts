import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'everyday',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
  standIns: {
    'mail.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /send': () => Response.json({}) } }),
  },
});

export const order = defineJourney({
  name: 'order',
  run: (t) => t.fetch(`/orders/${t.id('order')}`, { method: 'POST' }),
});
