/**
 * Customers place orders, read them, and cancel some. This is the default workload, because it uses every link of the
 * reference pipeline.
 *
 * 60 % of the operations place an order, 30 % read one and 10 % cancel one. A quarter of the placements wait until
 * their order is terminal. Reads and cancellations choose among orders that a response has confirmed. While there is
 * none, a new one is placed.
 */

import { notJudgedOfOrders, orderPromisesOf } from '../../../../core/contracts/orders.ts';
import { type Seed, unfold } from '../../generator/index.ts';
import { withLoad } from '../workload.ts';
import { type Customers, draw, firstCustomers, learn, placeShare, readShare } from './customers.ts';
import { cancelOrder, placeOrder, readOrder, readStock } from './order-calls.ts';
import { orderScripts } from './scripts.ts';

export const orders = withLoad({
  name: 'orders',
  description: 'Customers place, read and cancel orders, and try again when no answer comes.',
  defaults: { ratePerSecond: 30, concurrency: 100, opDeadlineMs: 10_000 },
  checkers: ['saga', 'answers', 'exactly-once', 'acknowledged-loss', 'causal', 'availability', 'latency', 'stats'],
  needsBooks: true,
  notJudged: notJudgedOfOrders,
  scripts: orderScripts,
  // Each placement causes a charge, and each cancellation a refund.
  callsPerOperation: { payment: placeShare + (1 - placeShare - readShare) },
  functions: {
    'place-order': placeOrder,
    'read-order': readOrder,
    'cancel-order': cancelOrder,
    'read-stock': readStock,
  },
  operations: (seed: Seed, keySuffix = '', target = {}) =>
    unfold<Customers>({ state: firstCustomers(seed, keySuffix, orderPromisesOf(target)), draw, learn }),
});
