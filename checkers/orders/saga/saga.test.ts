import { describe, expect, it } from 'vitest';
import { clausesOf } from '../../test-support/evidence.ts';
import {
  cancelled,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  payment,
  reading,
  readingStock,
  withoutLedger,
} from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, a correct run', () => {
  it('is valid, and counts what it examined', () => {
    const result = checkSaga(orderRun());
    expect(result).toMatchObject({
      verdict: 'valid',
      examined: { acknowledgedOrders: 3, confirmed: 1, cancelled: 1, rejected: 1, paymentRecords: 3, stockReads: 1 },
    });
  });

  it('is valid when an order with an unknown outcome exists, and when it does not', () => {
    const calls = goldenCalls.map((call, at) =>
      at === 2 ? { ...call, outcome: 'info' as const, result: null, code: 'timeout' } : call,
    );
    expect(checkSaga(orderRun({}, calls)).verdict).toBe('valid');
    expect(checkSaga(orderRun({ orders: goldenLedger.orders.slice(0, 2) }, calls)).verdict).toBe('valid');
  });
});

describe('saga, not exercised', () => {
  it('is unknown without a final state, but reads that contradict each other are still violations', () => {
    expect(checkSaga(withoutLedger(orderRun())).verdict).toBe('unknown');
    expect(checkSaga(withoutLedger(orderRun({}, [...goldenCalls, reading('a', 'RESERVED', 411)]))).verdict).toBe(
      'invalid',
    );
  });

  it('allows a negative stock read when no ledger shows whether stock is eventual', () => {
    expect(checkSaga(withoutLedger(orderRun({}, [...goldenCalls, readingStock(-1, 5, 6)]))).verdict).toBe('unknown');
    expect(clausesOf(checkSaga(withoutLedger(orderRun({}, [...goldenCalls, readingStock(5, -1, 6)]))))).toEqual([
      'stock-read-negative',
    ]);
  });

  it('is unknown when the ledger does not have an acknowledged order', () => {
    const orders = goldenLedger.orders.filter(({ orderId }) => orderId !== 'c');
    expect(checkSaga(orderRun({ orders }))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('1 acknowledged order'),
    });
  });

  it('is unknown when no order was acknowledged', () => {
    const calls = goldenCalls.filter(({ f }) => f !== 'place-order');
    expect(checkSaga(orderRun({}, calls)).verdict).toBe('unknown');
  });

  it('counts every violation of a rule but shows only some', () => {
    const orders = Array.from({ length: 50 }, (_, at) => order(`x${at}`, 1, 1, cancelled, 1000));
    const payments = orders.map(({ orderId }) => payment(orderId, ['capture', 1, 2000]));
    const result = checkSaga(orderRun({ orders, payments, stock: [], events: [] }, []));
    expect(result.summary).toContain('cancelled-money: 50');
    expect(result.evidence.filter(({ data }) => data?.['clause'] === 'cancelled-money')).toHaveLength(20);
  });
});
