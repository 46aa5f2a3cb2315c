import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('4s');

export const execute = defineJourney({
  name: 'execute',
  async run(t) {
    await t.fetch('/executions', { method: 'POST', json: { id: t.id('execution'), command: 'reindex' }, retry: true });
  },
});
