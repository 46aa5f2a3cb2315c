import { expect, it } from 'vitest';
import { lowWaterMarkHeader, Tickets, ticketHeader } from './tickets.ts';

it('gives no low-water mark until the orders of earlier leaders are known and have finished', () => {
  const tickets = new Tickets();
  tickets.hold('early', 'saga');
  expect(tickets.headersOf('early')).toEqual({ [ticketHeader]: '0' });
  tickets.endInheritance();
  tickets.hold('new', 'saga');
  expect(tickets.headersOf('new')).toEqual({ [ticketHeader]: '1' });
  tickets.release('early', 'saga');
  expect(tickets.headersOf('new')).toEqual({ [ticketHeader]: '1', [lowWaterMarkHeader]: '1' });
});

it('keeps the mark at an order until its last holder has released it', () => {
  const tickets = new Tickets();
  tickets.endInheritance();
  tickets.hold('a', 'saga');
  tickets.endInheritance();
  tickets.hold('b', 'saga');
  tickets.hold('a', 'request');
  tickets.release('a', 'saga');
  expect(tickets.headersOf('b')).toEqual({ [ticketHeader]: '2', [lowWaterMarkHeader]: '1' });
  tickets.release('a', 'request');
  tickets.hold('a', 'saga');
  expect(tickets.headersOf('a')).toEqual({ [ticketHeader]: '3', [lowWaterMarkHeader]: '2' });
});
