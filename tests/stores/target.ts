import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'stores',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
});

export const buy = defineJourney({ name: 'buy', run: (t) => t.fetch(`/${t.id('customer')}`, { method: 'POST' }) });
