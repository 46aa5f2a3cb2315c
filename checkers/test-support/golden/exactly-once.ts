/** Variants of the golden orders, in which one refund was delivered twice. */
import type { Clause } from '../../orders/exactly-once/clauses.ts';
import { again, captureA, duplicateRun, goldenEffects, without } from '../duplicates.ts';
import { unanswered } from '../effects.ts';
import {
  cancelled,
  confirmed,
  goldenLedger,
  order,
  payment,
  placing,
  sku,
  stock,
  withOrder,
  withoutLedger,
  withPayments,
} from '../orders.ts';
import type { Golden } from './golden.ts';

const [a] = goldenLedger.orders;
const twoLines = a === undefined ? [] : withOrder({ ...a, items: [1, 1].map((quantity) => ({ sku, quantity })) });
const reservedTwice = {
  stock: [
    { ...stock, reservations: [1, 1].map((quantity) => ({ orderId: 'a', quantity, state: 'committed' as const })) },
  ],
};

/** Order `a` was captured with this idempotency key. */
const capturedUnder = (idempotencyKey: string) =>
  duplicateRun(goldenEffects, {
    payments: withPayments('a', {
      orderId: 'a',
      voided: false,
      records: payment('a', ['capture', 100, 115]).records.map((record) => ({ ...record, idempotencyKey })),
    }),
  });

/** The placement of `c` failed, although its payment was captured. The order went through the states of `path`. */
const declined = (path: Parameters<typeof order>[3], ...records: Parameters<typeof payment>[1][]) =>
  duplicateRun(
    [...goldenEffects, { orderId: 'c', step: 'capture', at: 50 }, { orderId: 'c', step: 'refund', at: 55 }],
    {
      orders: withOrder(order('c', 400, 50, path, 300)),
      payments: [...goldenLedger.payments, payment('c', ...records)],
    },
    [{ ...placing('c', 400, 50, 300), outcome: 'fail', result: null, code: 'payment-declined' }],
  );

const mutated = { ...again, at: 99, requestDigest: 'mutated' };
const refusedBody = { ...mutated, responseDigest: 'problem', status: 422, problem: 'idempotency-key-reused' };

export const exactlyOnceGolden: Golden<Clause> = {
  clauses: {
    'effect-twice': {
      broken: duplicateRun(goldenEffects, {
        payments: withPayments('b', payment('b', ['capture', 200, 215], ['refund', 200, 235], ['refund', 200, 236])),
      }),
      legal: {
        'a SKU reserved once for each line that names it': duplicateRun(goldenEffects, {
          orders: twoLines,
          ...reservedTwice,
        }),
      },
    },
    'effect-missing': {
      broken: duplicateRun(goldenEffects, { payments: withPayments('a') }),
      legal: {
        'an order that cost nothing, cancelled without a refund': duplicateRun(
          [...goldenEffects, { orderId: 'd', step: 'capture', at: 50 }],
          {
            orders: [...goldenLedger.orders, order('d', 0, 0, cancelled, 400)],
            payments: [...goldenLedger.payments, payment('d', ['capture', 0, 415])],
          },
        ),
        'an order that costs nothing': duplicateRun(
          goldenEffects,
          { orders: withOrder(order('a', 0, 2, confirmed, 100)), payments: withPayments('a') },
          [placing('a', 0, 2, 100)],
        ),
      },
    },
    'effect-without-call': {
      broken: duplicateRun(without(captureA)),
      legal: { 'a request without a response': duplicateRun([...without(captureA), { ...captureA, ...unanswered }]) },
    },
    'failed-yet-charged': {
      broken: declined(['PENDING', 'RESERVED', 'REJECTING', 'REJECTED'], ['capture', 400, 315]),
      legal: {
        'an order that was refunded': declined(
          ['PENDING', 'RESERVED', 'REJECTING', 'REJECTED'],
          ['capture', 400, 315],
          ['refund', 400, 325],
        ),
        'an order that is still being rejected': declined(['PENDING', 'RESERVED', 'REJECTING'], ['capture', 400, 315]),
      },
    },
    'answers-differ': {
      broken: duplicateRun([...goldenEffects, { ...again, at: 99, responseDigest: 'another' }]),
      legal: {
        'a duplicate that was refused while the first request was in flight': duplicateRun([
          ...goldenEffects,
          { ...again, at: 61, responseDigest: 'another', status: 409, problem: 'idempotency-key-in-flight' },
        ]),
      },
    },
    'key-shared': {
      broken: capturedUnder('b:capture:0'),
      legal: { 'keys that differ in one character': capturedUnder('b:capture:1') },
    },
    'other-body-accepted': {
      broken: duplicateRun([...goldenEffects, mutated]),
      legal: {
        'another body that was refused': duplicateRun([...goldenEffects, refusedBody]),
        'a body that was not recorded, next to one that was refused': duplicateRun([
          ...goldenEffects,
          refusedBody,
          { ...again, at: 100, requestDigest: undefined },
        ]),
      },
    },
  },
  vacuous: {
    'None of 7 keys was delivered twice': duplicateRun(without(again)),
    'No service sent another a request with an effect': duplicateRun([]),
    'The run has no final state': withoutLedger(duplicateRun()),
  },
};
