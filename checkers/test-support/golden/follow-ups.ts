/** The golden orders with invoices: `a` is confirmed, `b` was cancelled afterwards, `c` is rejected. */
import type { OrderStatus } from '../../../core/evidence/orders.ts';
import { cutShort, orderRun, withoutLedger } from '../orders.ts';
import type { Golden } from './golden.ts';

const after = (status: OrderStatus, ...orderIds: readonly string[]) =>
  orderRun({ followUps: [{ name: 'invoice', after: status, orderIds }] });
const invoiced = (...orderIds: readonly string[]) => after('CONFIRMED', ...orderIds);

export const followUpsGolden: Golden = {
  clauses: {
    'follow-up-missing': {
      broken: cutShort(invoiced('b'), 25_000),
      legal: {
        'none for an order that was cancelled': invoiced('a'),
        'one for every order that was placed': after('PENDING', 'a', 'b', 'c'),
      },
    },
    'follow-up-twice': { broken: invoiced('a', 'b', 'b'), legal: { 'one for each of two orders': invoiced('a', 'b') } },
    'follow-up-without-cause': {
      broken: invoiced('a', 'c'),
      legal: { 'one for the end that the order has': after('REJECTED', 'c') },
    },
  },
  vacuous: {
    'names no follow-ups': withoutLedger(invoiced('a')),
    '1 follow-up is missing': cutShort(invoiced('b')),
    'No order came far enough': orderRun({
      orders: [],
      followUps: [{ name: 'invoice', after: 'CONFIRMED', orderIds: [] }],
    }),
  },
};
