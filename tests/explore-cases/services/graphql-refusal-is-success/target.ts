import { defineJourney } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('1s');

export const trip = defineJourney({
  name: 'trip',
  async run(t) {
    for (const [operationName, type] of Object.entries({ Flights: 'query', Book: 'mutation', Seat: 'mutation' })) {
      const json = { operationName, query: `${type} ${operationName} { … }`, variables: { guest: t.id('guest') } };
      const response = await t.fetch('/graphql', { method: 'POST', json });
      // The customer sees the error, and gives up.
      if (((await response.json()) as { errors?: unknown }).errors) return;
    }
  },
});
