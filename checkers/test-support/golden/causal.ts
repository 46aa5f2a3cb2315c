/** The golden orders with an event for each that was confirmed or cancelled. */

import type { OrderLedger } from '../../../core/evidence/orders.ts';
import { logOf } from '../evidence.ts';
import { orderRun, payment, stamp, withoutLedger, withPayments } from '../orders.ts';
import type { Golden } from './golden.ts';

const event = (orderId: string, type: string, at: number) => ({ orderId, type, hlc: stamp(at) });
const confirmed = event('b', 'order-confirmed', 220);
const cancelled = event('b', 'order-cancelled', 240);
const run = (parts: Partial<OrderLedger> = {}) => orderRun({ events: [confirmed, cancelled], ...parts });
const withEvents = (...events: OrderLedger['events']) => run({ events });
const announcing = (...events: OrderLedger['events']) => ({
  ...run({ events }),
  target: { orders: { announcesEnds: true } },
});
const refundedAt = (at: number) =>
  run({ payments: withPayments('b', payment('b', ['capture', 200, 215], ['refund', 200, at])) });

export const causalGolden: Golden = {
  clauses: {
    'stamped-before-its-cause': {
      broken: { ...run(), logs: [logOf('inventory-1', 'event.before-its-cause', { event: 'a:order-confirmed' })] },
      legal: {
        'a log line about an event that was handled': { ...run(), logs: [logOf('inventory-1', 'event.handled', {})] },
      },
    },
    'event-before-its-cause': {
      broken: withEvents(event('a', 'order-confirmed', 119)),
      legal: {
        'an event with the timestamp of the state that it reports': withEvents(event('a', 'order-confirmed', 120)),
      },
    },
    'event-without-its-cause': {
      broken: withEvents(event('c', 'order-confirmed', 400)),
      legal: {
        'a state that the order may have reached after it was read': withEvents(event('a', 'order-cancelled', 400)),
      },
    },
    'state-without-event': {
      broken: announcing(confirmed, cancelled),
      legal: {
        'every end announced': announcing(event('a', 'order-confirmed', 120), confirmed, cancelled),
        'a pipeline that is still at work': {
          ...announcing(confirmed),
          ...run({ events: [confirmed], unrest: 'one event left' }),
        },
      },
    },
    'order-not-kept': {
      broken: withEvents(cancelled, confirmed),
      legal: {
        'an event published again after the next one': withEvents(confirmed, cancelled, confirmed),
        'an event published again with a new timestamp': withEvents(
          confirmed,
          cancelled,
          event('b', 'order-confirmed', 250),
        ),
      },
    },
    'effect-before-its-cause': {
      broken: refundedAt(230),
      legal: { 'a refund stamped right after the step that planned it': refundedAt(231) },
    },
    'state-before-its-cause': {
      broken: refundedAt(240),
      legal: { 'a refund stamped right before the state that depends on it': refundedAt(239) },
    },
  },
  vacuous: {
    'no event, capture or refund that could be compared': run({ events: [], payments: [] }),
    'The run has no final state': withoutLedger(run()),
  },
};
