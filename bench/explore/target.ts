/** A correct service on PostgreSQL. The option ROWS seeds each of its 300 tables, also the two that it writes. */
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'seeded',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
});

export const order = defineJourney({
  name: 'order',
  async run(t) {
    await t.fetch(`/orders?id=${t.id('order')}`, { method: 'POST' });
  },
});
