/** The order service without its compose file: roles, ports and the database's login come from the namespace. */
import assert from 'node:assert/strict';
import { defineJourney, defineTarget, kubernetes } from 'seamproof';

export default defineTarget({ name: 'shop', ...kubernetes(), clientRole: 'api', horizon: '4s' });

export const order = defineJourney({
  name: 'order',
  async run(t) {
    const json = { customer: t.id('customer'), total: 1250, items: [] };
    await t.fetch('/orders', { method: 'POST', headers: { 'idempotency-key': t.id('key') }, json });
  },
  async check(t, { ok }) {
    const query = 'select from invoices join orders on orders.id = order_id where customer = $1';
    const { length } = await t.sql('db', query, [t.id('customer')]);
    assert.ok(ok ? length === 1 : length <= 1, `${length} invoices`);
  },
});
