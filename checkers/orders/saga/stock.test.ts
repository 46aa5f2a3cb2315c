import { describe, expect, it } from 'vitest';
import { clausesOf } from '../../test-support/evidence.ts';
import {
  confirmed,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  payment,
  readingStock,
  stock,
  withOrder,
} from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, stock', () => {
  const stockAs = (parts: Partial<typeof stock>) => clausesOf(checkSaga(orderRun({ stock: [{ ...stock, ...parts }] })));

  it('is violated by a negative count', () => {
    expect(stockAs({ available: -1, initial: 1 })).toEqual(['oversold', 'stock-negative']);
    expect(stockAs({ available: 9, reserved: -1 })).toEqual(['stock-negative']);
  });

  it('is violated when stock is still reserved, and names the orders', () => {
    const reservations = [...stock.reservations, { orderId: 'b', quantity: 1, state: 'reserved' as const }];
    expect(stockAs({ available: 7, reserved: 1 })).toEqual(['stock-still-reserved']);
    const result = checkSaga(orderRun({ stock: [{ ...stock, available: 7, reserved: 1, reservations }] }));
    expect(result.evidence.map(({ summary }) => summary)).toContainEqual(expect.stringContaining('by b'));
  });

  it('is violated when confirmed orders need more than the initial stock', () => {
    const orders = withOrder(order('a', 100, 12, confirmed, 100));
    const oversold = {
      ...stock,
      available: -2,
      sold: 12,
      reservations: [{ orderId: 'a', quantity: 12, state: 'committed' as const }],
    };
    expect(clausesOf(checkSaga(orderRun({ orders, stock: [oversold] }, goldenCalls.slice(1))))).toEqual([
      'oversold',
      'stock-negative',
    ]);
  });

  it('is violated when a confirmed order has no committed reservation', () => {
    expect(stockAs({ reservations: [{ orderId: 'a', quantity: 2, state: 'released' }] })).toEqual(['confirmed-stock']);
    expect(stockAs({ reservations: [{ orderId: 'a', quantity: 1, state: 'committed' }] })).toEqual(['confirmed-stock']);
    expect(
      stockAs({ reservations: [1, 1].map((quantity) => ({ orderId: 'a', quantity, state: 'committed' as const })) }),
    ).toEqual(['confirmed-stock']);
  });

  it('is violated when a confirmed order never reserved stock, even if the counters agree', () => {
    const orders = [...goldenLedger.orders, order('d', 800, 2, confirmed, 400)];
    const payments = [...goldenLedger.payments, payment('d', ['capture', 800, 415])];
    const reservations = ['a', 'c'].map((orderId) => ({ orderId, quantity: 2, state: 'committed' as const }));
    const result = checkSaga(
      orderRun({ orders, payments, stock: [{ ...stock, available: 6, sold: 4, reservations }] }),
    );
    expect(clausesOf(result)).toEqual(['cancelled-stock', 'confirmed-stock']);
    expect(result.evidence.find(({ data }) => data?.['clause'] === 'confirmed-stock')?.data).toMatchObject({
      orderId: 'd',
      wanted: 2,
    });
  });

  it('is violated when a cancelled order holds stock', () => {
    expect(stockAs({ reservations: [{ orderId: 'b', quantity: 2, state: 'committed' }], sold: 2 })).toContain(
      'cancelled-stock',
    );
  });

  it('is violated when confirmed orders sold a SKU that the inventory does not have', () => {
    expect(clausesOf(checkSaga(orderRun({ stock: [] })))).toEqual(['sold-unknown-sku']);
  });

  it('is not checked where a pipeline keeps no stock', () => {
    const run = orderRun();
    const { stock: _, ...withoutStock } = goldenLedger;
    const result = checkSaga({ ...run, ledger: withoutStock });
    expect(result).toMatchObject({ verdict: 'valid', examined: { skus: 0 } });
    expect(result.summary).toContain('and money agrees with them');
  });

  it('is violated by a stock read that is negative or does not add up', () => {
    expect(clausesOf(checkSaga(orderRun({}, [...goldenCalls, readingStock(-1, 5, 6)])))).toEqual([
      'stock-read-negative',
    ]);
    expect(clausesOf(checkSaga(orderRun({}, [...goldenCalls, readingStock(5, 3, 1)])))).toEqual(['stock-read-sum']);
  });

  it('allows negative reads of eventual stock, if the oversold units are taken back by the end', () => {
    const oversold = readingStock(-1, 5, 6);
    const eventual = checkSaga(orderRun({ stock: [{ ...stock, oversoldUnits: 1 }] }, [...goldenCalls, oversold]));
    expect([eventual.verdict, eventual.examined['oversoldUnits']]).toEqual(['valid', 1]);
    const notTakenBack = { ...stock, available: -1, sold: stock.sold + stock.available + 1, oversoldUnits: 1 };
    expect(clausesOf(checkSaga(orderRun({ stock: [notTakenBack] }, [...goldenCalls, oversold])))).toContain(
      'stock-negative',
    );
  });
});
