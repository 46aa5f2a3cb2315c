/** The race, written out with knowledge of the bug. */
import { defineJourney } from 'seamproof';

export { default } from './target.ts';

export const solve = defineJourney({
  name: 'solve',
  async run(t) {
    const id = t.id('ticket');
    await t.fetch('/tickets', { method: 'POST', json: { id } });
    await t.race({
      agent: () => t.fetch(`/tickets/${id}`, { method: 'PUT', json: { status: 'solved' } }),
      reader: () => t.fetch(`/tickets/${id}`),
    });
  },
});
