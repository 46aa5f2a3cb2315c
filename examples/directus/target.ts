// An order is made, read, and marked as paid.
import { compose, defineJourney, defineTarget } from 'seamproof';

const headers = { authorization: 'Bearer admin-token', 'content-type': 'application/json' };

export default defineTarget({
  name: 'directus',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'directus',
  horizon: '5s',
  readyWithinMs: 300_000,
  async setup({ url }) {
    const fields = [
      { field: 'id', type: 'integer', schema: { is_primary_key: true, has_auto_increment: true } },
      { field: 'reference', type: 'string' },
      { field: 'status', type: 'string' },
    ];
    const body = JSON.stringify({ collection: 'orders', schema: {}, meta: {}, fields });
    const response = await fetch(new URL('/collections', url), { method: 'POST', headers, body });
    if (!response.ok) throw new Error(`/collections: ${response.status} ${await response.text()}`);
  },
});

export const order = defineJourney({
  name: 'order',
  async run(t) {
    const json = { reference: t.id('order'), status: 'new' };
    const created = await t.fetch('/items/orders', { method: 'POST', headers, json });
    const { data } = (await created.json()) as { data: { id: number } };
    await t.fetch(`/items/orders/${data.id}`, { headers });
    await t.fetch(`/items/orders/${data.id}`, { method: 'PATCH', headers, json: { status: 'paid' } });
  },
});
