import { defineJourney, standIn } from 'seamproof';
import { create, shop } from '../lib/target.ts';

export default shop('2s', { 'pay.example': standIn({ routes: { 'POST /charges': create } }) });

export const order = defineJourney({
  name: 'order',
  async run(t) {
    await t.fetch('/login', { method: 'POST', json: { id: t.id('order'), password: 'CANARYloginpw' } });
    await t.fetch('/orders?access_token=CANARYurltoken', {
      method: 'POST',
      headers: { authorization: 'Bearer CANARYbearer', 'x-api-key': 'CANARYxapikey' },
      json: { id: t.id('order'), card: 'CANARYcard' },
    });
  },
});
