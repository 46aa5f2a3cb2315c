import { defineJourney, standIn } from 'seamproof';
import { accept, shop } from '../lib/target.ts';

export default shop('1s', { 'crm.example': standIn({ routes: { 'POST /saved': accept } }) });

export const signUp = defineJourney({
  name: 'sign-up',
  async run(t) {
    const created = await t.fetch('/users', { method: 'POST', json: { name: t.id('name') } });
    await t.fetch(`/users/${await created.text()}`);
  },
});
