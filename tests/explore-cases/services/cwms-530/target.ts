import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('4s');

export const record = defineJourney({
  name: 'record',
  async run(t) {
    await t.fetch('/readings', { method: 'POST', json: { id: t.id('reading'), level: 7 }, retry: true });
    await t.fetch(`/readings/${t.id('reading')}`);
  },
});
