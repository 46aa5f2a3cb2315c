import { compose, defineJourney, defineTarget, mailStandIn } from 'seamproof';

export default defineTarget({
  name: 'mail',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '2s',
  standIns: { 'smtp.example': mailStandIn() },
});

export const signup = defineJourney({
  name: 'signup',
  async run(t) {
    await t.fetch(`/signup?address=${t.id('customer')}@customer.example`, { method: 'POST' });
  },
});
