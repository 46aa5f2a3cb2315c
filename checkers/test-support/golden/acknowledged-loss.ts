/** The golden orders, and the responses that customers got about them. */
import type { CallRecord } from '../evidence.ts';
import { confirmed, goldenCalls, goldenLedger, order, orderRun, sku, withOrder, withoutLedger } from '../orders.ts';
import type { Golden } from './golden.ts';

const [a] = goldenLedger.orders;
const holding = (...quantities: readonly number[]) =>
  orderRun({
    orders: a === undefined ? [] : withOrder({ ...a, items: quantities.map((quantity) => ({ sku, quantity })) }),
  });
const unanswered = (at: number) =>
  goldenCalls.map((call, position) =>
    position === at ? { ...call, outcome: 'info' as const, result: null, code: 'timeout' } : call,
  );
const notFound = (from: number): CallRecord => ({
  f: 'read-order',
  key: 'a',
  from,
  to: from + 5,
  outcome: 'fail',
  code: 'not-found',
});
const cancelOfB = goldenCalls.findIndex(({ f }) => f === 'cancel-order');

export const acknowledgedLossGolden: Golden = {
  clauses: {
    'order-lost': {
      broken: orderRun({ orders: goldenLedger.orders.slice(0, 2) }),
      legal: {
        'an order whose placement has an unknown outcome': orderRun(
          { orders: goldenLedger.orders.slice(0, 2) },
          unanswered(2),
        ),
      },
    },
    'order-not-found': {
      broken: orderRun({}, [...goldenCalls, notFound(111)]),
      legal: { 'a read that began when the order was acknowledged': orderRun({}, [...goldenCalls, notFound(110)]) },
    },
    'order-altered': {
      broken: holding(1, 2),
      legal: { 'a quantity split into two lines': holding(1, 1) },
    },
    'status-lost': {
      broken: orderRun({ orders: withOrder(order('b', 200, 3, confirmed, 200)) }),
      legal: {
        'a cancellation with an unknown outcome that took effect': orderRun({}, unanswered(cancelOfB)),
        'a cancellation with an unknown outcome that never took effect': orderRun(
          { orders: withOrder(order('b', 200, 3, confirmed, 200)) },
          unanswered(cancelOfB),
        ),
      },
    },
  },
  vacuous: {
    'No order was acknowledged': orderRun({}, []),
    'The run has no final state': withoutLedger(orderRun()),
  },
};
