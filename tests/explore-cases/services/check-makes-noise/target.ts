import assert from 'node:assert';
import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('1s');

export const pay = defineJourney({
  name: 'pay',
  async run(t) {
    await t.fetch(`/${t.id('order')}`);
    await t.fetch(`/${t.id('order')}`, { method: 'POST' });
  },
  async check(t) {
    const rows = await t.sql('db', 'select from paid where name = $1', [t.id('order')]);
    assert.equal(await (await t.fetch(`/${t.id('order')}`)).text(), String(rows.length), 'the API shows a stale state');
  },
});
