import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'provider',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
});

export const pay = defineJourney({
  name: 'pay',
  async run(t) {
    await t.fetch('/pay', { method: 'POST' });
  },
});
