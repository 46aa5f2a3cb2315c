import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('4s');

export const solve = defineJourney({
  name: 'solve',
  async run(t) {
    const id = t.id('ticket');
    await t.fetch('/tickets', { method: 'POST', json: { id }, retry: true });
    await t.fetch(`/tickets/${id}`);
    await t.fetch(`/tickets/${id}`, { method: 'PUT', json: { status: 'solved' }, retry: true });
    await t.fetch(`/tickets/${id}`);
  },
});
