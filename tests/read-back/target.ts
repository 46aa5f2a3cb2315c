import assert from 'node:assert';
import { compose, defineJourney, defineTarget, type RunContext } from 'seamproof';

export default defineTarget({
  name: 'read-back',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
});

async function run(t: RunContext): Promise<void> {
  const { id } = await (await t.fetch(`/orders/${t.id('order')}`, { method: 'POST' })).json();
  await t.fetch(`/orders/${id}`);
  await t.readBack(`/search/${t.id('order')}`);
  await t.fetch(`/orders/${id}`, { method: 'PATCH' });
}

export const pay = defineJourney({ name: 'pay', run });

export const checked = defineJourney({
  name: 'checked',
  run,
  async check(t) {
    const [row] = await t.sql('db', 'select * from orders where reference = $1', [t.id('order')]);
    if (row === undefined) return;
    assert.deepEqual(await (await t.fetch(`/orders/${row['id']}`)).json(), row, 'the API shows another order');
  },
});
