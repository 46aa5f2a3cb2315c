// A correct service. Each mutation is one write, and a failure is reported as GraphQL servers do: with status 200.
import { db } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const operations = {
  Flights: async () => ({ data: { flights: ['A', 'B'] } }),
  // A failure goes into the top-level `errors`.
  Book: (guest) =>
    db.query('insert into bookings (guest) values ($1)', [guest]).then(
      () => ({ data: { book: { __typename: 'Booking' } } }),
      () => ({ data: null, errors: [{ message: 'try again' }] }),
    ),
  // A failure is a member of a union.
  Seat: (guest) =>
    db.query('insert into seats (guest) values ($1) on conflict do nothing', [guest]).then(
      () => ({ data: { seat: { __typename: 'Seat' } } }),
      () => ({ data: { seat: { __typename: 'SeatError', errorCode: 'SEAT_FAILED' } } }),
    ),
};

serve({
  'POST /graphql': async ({ operationName, variables }) => [200, await operations[operationName](variables.guest)],
});
