import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('1s');

export const send = defineJourney({
  name: 'send',
  async run(t) {
    await t.fetch('/messages', { method: 'POST', json: { key: t.id('first') }, retry: true });
    await t.fetch('/messages', { method: 'POST', json: { key: t.id('second') }, retry: true });
  },
});
