/** Payments of the golden orders: 100 cents were captured for `a`, and 200 cents were captured and refunded for `b`. */
import type { LedgerPayment } from '../../../core/evidence/orders.ts';
import { confirmed, cutShort, goldenLedger, order, orderRun, payment, withOrder, withPayments } from '../orders.ts';
import type { GoldenClause } from './golden.ts';

const paid = (orderId: string, ...payments: readonly LedgerPayment[]) =>
  orderRun({ payments: withPayments(orderId, ...payments) });
const voided = (account: LedgerPayment): LedgerPayment => ({ ...account, voided: true });

/**
 * An order that was never acknowledged and is being cancelled. It need not be finished, and its refund may still be
 * pending.
 */
const cancelling = (...records: Parameters<typeof payment>[1][]) => ({
  orders: [...goldenLedger.orders, order('d', 800, 0, [...confirmed, 'CANCELLING'], 400)],
  payments: [...goldenLedger.payments, payment('d', ...records)],
});

export const sagaMoney = {
  'money-balance': {
    broken: orderRun(cancelling(['capture', 800, 415])),
    legal: {
      'an unfinished order that is already refunded': orderRun(cancelling(['capture', 800, 415], ['refund', 800, 435])),
      'records that several payment nodes keep of one order': paid(
        'b',
        payment('b', ['capture', 200, 215]),
        payment('b', ['refund', 200, 235]),
      ),
    },
  },
  'money-negative': {
    broken: paid('b', payment('b', ['refund', -5, 212], ['capture', -5, 215])),
    legal: { 'records of zero cents': paid('b', payment('b', ['capture', 0, 215], ['refund', 0, 235])) },
  },
  'confirmed-money': {
    broken: paid('a', payment('a', ['capture', 100, 115], ['refund', 100, 116], ['capture', 100, 117])),
    legal: {
      'an order that costs nothing, without a capture': orderRun({
        orders: withOrder(order('a', 0, 2, confirmed, 100)),
        payments: withPayments('a'),
      }),
      'an account that another payment node opened and never used': paid(
        'a',
        payment('a', ['capture', 100, 115]),
        payment('a'),
      ),
    },
  },
  'cancelled-money': {
    // Cut short, because `money-balance` would be broken too. It is checked only if the target finished its pending
    // work.
    broken: cutShort(orderRun({ ...cancelling(), payments: withPayments('b', payment('b', ['capture', 200, 215])) })),
    legal: {
      'a refund in two parts': paid(
        'b',
        payment('b', ['capture', 200, 215], ['refund', 150, 235], ['refund', 50, 236]),
      ),
    },
  },
  'refunded-beyond-captured': {
    broken: cutShort(orderRun(cancelling(['capture', 800, 415], ['refund', 801, 435]))),
    legal: { 'a refund of all that was captured': orderRun(cancelling(['capture', 800, 415], ['refund', 800, 435])) },
  },
  'refund-before-capture': {
    broken: paid('b', payment('b', ['capture', 200, 215], ['refund', 200, 214])),
    legal: {
      'a refund with the timestamp of its capture': paid(
        'b',
        payment('b', ['refund', 200, 215], ['capture', 200, 215]),
      ),
    },
  },
  'capture-after-void': {
    broken: paid('a', voided(payment('a', ['capture', 100, 115]))),
    legal: {
      'a payment voided by a refund that another payment node recorded': paid(
        'b',
        voided(payment('b', ['capture', 200, 215])),
        payment('b', ['refund', 200, 235]),
      ),
    },
  },
  'capture-before-order': {
    broken: paid('a', payment('a', ['capture', 100, 99])),
    legal: { 'a capture with the timestamp of its order': paid('a', payment('a', ['capture', 100, 100])) },
  },
  'payment-without-order': {
    broken: paid('ghost', payment('ghost', ['capture', 1, 500], ['refund', 1, 510])),
    legal: { 'a payment that was voided before anything was captured': paid('ghost', voided(payment('ghost'))) },
  },
} satisfies Readonly<Record<string, GoldenClause>>;
