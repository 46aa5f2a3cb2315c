import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'unread-link',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '500ms',
  standIns: { 'pay.example': standIn({ routes: { 'POST /charges': () => Response.json({}) } }) },
});

export const pay = defineJourney({
  name: 'pay',
  async run(t) {
    await t.fetch('/payments', { method: 'POST' });
  },
});
