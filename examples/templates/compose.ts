import assert from 'node:assert';
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'my-system',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'api',
  // Often needed too:
  //   horizon: '5s',   // the longest timer of your system; below the default of 25 s, runs wait less
  //   setup: ({ url }) => fetch(`${url}/seed`, { method: 'POST' }),
  //   standIns: { 'mail.example': standIn({ routes: { 'POST /send': () => new Response() } }) },
});

export const visit = defineJourney({
  name: 'visit',
  // What one customer does, such as:
  //   await t.fetch('/orders', { method: 'POST', json: { customer: t.id('customer') } });
  async run(t) {
    await t.fetch('/');
  },
  // What must hold once the faults have healed. So far, only that the service answers. Put your promise here, such as:
  //   const orders = await t.sql('db', 'select id from orders where customer = $1', [t.id('customer')]);
  //   assert.ok(orders.length <= 1, 'ordered twice');
  async check(t) {
    await assert.doesNotReject(t.fetch('/'));
  },
});
