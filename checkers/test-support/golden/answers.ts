/** The golden orders, with a shop that promises something. `a` was confirmed, `b` cancelled and `c` rejected. */

import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { OrderPromises } from '../../../core/evidence/orders.ts';
import type { CallRecord } from '../evidence.ts';
import {
  confirmed,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  payment,
  placing,
  rejected,
  sku,
  withOrder,
  withPayments,
} from '../orders.ts';
import type { Golden } from './golden.ts';

const promises: OrderPromises = { declinesAboveCents: 300, waitsForEndMs: 1 };
type Ledger = Parameters<typeof orderRun>[0];
const run = (calls: readonly CallRecord[] = goldenCalls, ledger: Ledger = {}): RunEvidence => ({
  ...orderRun(ledger, calls),
  target: { orders: promises },
});
const [a, b, c, ...others] = goldenCalls as readonly [CallRecord, CallRecord, CallRecord, ...CallRecord[]];
const read = (key: string, result: object): CallRecord => ({
  f: 'read-order',
  key,
  from: 700,
  to: 710,
  outcome: 'ok',
  result,
});
const requestOf = ({ value }: CallRecord): object => value as object;
const unanswered = (call: CallRecord): CallRecord => ({ ...call, outcome: 'info', result: null, code: 'timeout' });
const again = (call: CallRecord, change: object): CallRecord => ({
  ...call,
  value: { ...requestOf(call), ...change },
  from: 800,
  to: 810,
});
const refused: Pick<CallRecord, 'outcome' | 'code' | 'result'> = {
  outcome: 'fail',
  code: 'idempotency-key-reused',
  result: null,
};
const waiting = (status: string, to: number): CallRecord => ({
  ...a,
  value: { ...requestOf(a), wait: 'terminal' },
  to,
  result: { orderId: 'a', status, amountCents: 100 },
});
const cancelling = (status: string): CallRecord => ({
  f: 'cancel-order',
  key: 'b',
  from: 500,
  to: 510,
  outcome: 'ok',
  result: { orderId: 'b', status },
});
const withoutCancelOfB = others.filter(({ f }) => f !== 'cancel-order');
/** `c` is rejected for `quantity` of ten units, of which `a` and `b` may hold five. */
const rejecting = (quantity: number, amountCents = 100, rejection?: string) =>
  run(
    [
      a,
      b,
      placing('c', amountCents, quantity, 300),
      read('c', { orderId: 'c', status: 'REJECTED', ...(rejection === undefined ? {} : { rejection }) }),
    ],
    { orders: withOrder(order('c', amountCents, quantity, rejected, 300)) },
  );

export const answersGolden: Golden = {
  clauses: {
    'other-object': {
      broken: run([...goldenCalls, read('a', { orderId: 'b', status: 'CANCELLED' })]),
      legal: { 'an answer about the order': run([...goldenCalls, read('a', { orderId: 'a', status: 'CONFIRMED' })]) },
    },
    'answer-altered': {
      broken: run([...goldenCalls, read('a', { orderId: 'a', status: 'CONFIRMED', amountCents: 101 })]),
      legal: {
        'a quantity split into two lines': run([
          ...goldenCalls,
          read('a', {
            orderId: 'a',
            status: 'CONFIRMED',
            items: [
              { sku, quantity: 1 },
              { sku, quantity: 1 },
            ],
          }),
        ]),
        'another body under the same key that was refused': run([
          ...goldenCalls,
          { ...again(a, { amountCents: 101 }), ...refused },
        ]),
      },
    },
    'recorded-otherwise': {
      broken: run([unanswered(a), b, c], { orders: withOrder(order('a', 101, 2, confirmed, 100)) }),
      legal: {
        'one of two bodies without an answer took effect': run([
          unanswered(again(a, { amountCents: 101 })),
          unanswered(a),
          b,
          c,
        ]),
      },
    },
    'ordered-twice': {
      broken: run([...goldenCalls, { ...again(a, {}), result: { orderId: 'd', status: 'PENDING', amountCents: 100 } }]),
      legal: { 'the same order again': run([...goldenCalls, again(a, {})]) },
    },
    'repeat-refused': {
      broken: run([...goldenCalls, { ...again(a, {}), ...refused }]),
      legal: {
        'a refusal because another body came first': run(
          [unanswered(again(a, { amountCents: 101 })), { ...a, ...refused }, b, c],
          {
            orders: withOrder(order('a', 101, 2, confirmed, 100)),
            payments: withPayments('a', payment('a', ['capture', 101, 115])),
          },
        ),
      },
    },
    'answered-too-early': {
      broken: run([waiting('RESERVED', 999_999 + 100), b, c]),
      legal: {
        'an order that ended at once': run([waiting('CONFIRMED', 110), b, c]),
        'a wait as long as promised': run([waiting('RESERVED', 1_000_100), b, c]),
      },
    },
    'cancel-ignored': {
      broken: run([a, b, c, ...withoutCancelOfB, cancelling('CONFIRMED')]),
      legal: { 'a cancellation in progress': run([a, b, c, ...withoutCancelOfB, cancelling('CANCELLING')]) },
    },
    'rejected-without-reason': {
      broken: rejecting(5),
      legal: {
        'one unit more than was certainly left': rejecting(6),
        'an amount that is declined': rejecting(5, 301),
        'a shortage that is named as the reason': rejecting(6, 100, 'insufficient-stock'),
      },
    },
    'accepted-though-declined': {
      broken: run([placing('a', 301, 2, 100), b, c], { orders: withOrder(order('a', 301, 2, confirmed, 100)) }),
      legal: {
        'an amount at the limit': run([placing('a', 300, 2, 100), b, c], {
          orders: withOrder(order('a', 300, 2, confirmed, 100)),
        }),
      },
    },
  },
  vacuous: { 'No answer could be compared': run([], { orders: goldenLedger.orders }) },
};
