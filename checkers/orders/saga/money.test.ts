import { describe, expect, it } from 'vitest';
import { clausesOf } from '../../test-support/evidence.ts';
import {
  barePayments,
  confirmed,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  payment,
  withOrder,
} from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, money', () => {
  it('does not compare the order of payments without stamps', () => {
    expect(checkSaga(orderRun({ payments: barePayments })).verdict).toBe('valid');
  });

  it('is violated when money is missing from the balance, and names the order', () => {
    const payments = goldenLedger.payments.slice(1);
    const result = checkSaga(orderRun({ payments }));
    expect(clausesOf(result)).toEqual(['confirmed-money', 'money-balance']);
    expect(result.evidence.find(({ data }) => data?.['clause'] === 'money-balance')?.data).toMatchObject({
      excessCents: -100,
      suspects: ['a'],
    });
  });

  it('is violated when a confirmed order was captured twice', () => {
    const payments = [payment('a', ['capture', 100, 115], ['capture', 100, 116]), ...goldenLedger.payments.slice(1)];
    expect(clausesOf(checkSaga(orderRun({ payments })))).toEqual(['confirmed-money', 'money-balance']);
  });

  it('is violated when a confirmed order was refunded', () => {
    const payments = [payment('a', ['capture', 100, 115], ['refund', 100, 116]), ...goldenLedger.payments.slice(1)];
    expect(clausesOf(checkSaga(orderRun({ payments })))).toEqual(['confirmed-money', 'money-balance']);
  });

  it('is violated when a free order has a refund in place of its capture', () => {
    const orders = withOrder(order('c', 0, 0, confirmed, 300));
    const payments = [...goldenLedger.payments, payment('c', ['refund', 0, 315])];
    expect(clausesOf(checkSaga(orderRun({ orders, payments }, goldenCalls.slice(0, 2))))).toContain('confirmed-money');
  });

  it('is violated when two orders were charged wrongly though the balance is right', () => {
    const payments = [payment('a', ['capture', 50, 115]), payment('b', ['capture', 250, 215], ['refund', 200, 235])];
    expect(clausesOf(checkSaga(orderRun({ payments })))).toEqual(['cancelled-money', 'confirmed-money']);
  });

  it('is violated when a cancelled order keeps what it captured', () => {
    const payments = goldenLedger.payments.map((each) =>
      each.orderId === 'b' ? payment('b', ['capture', 200, 215]) : each,
    );
    expect(clausesOf(checkSaga(orderRun({ payments })))).toEqual(['cancelled-money', 'money-balance']);
  });

  it('is violated when more was refunded than captured, and does not say that money was kept', () => {
    const payments = goldenLedger.payments.map((each) =>
      each.orderId === 'b' ? payment('b', ['capture', 200, 215], ['refund', 300, 235]) : each,
    );
    expect(clausesOf(checkSaga(orderRun({ payments })))).toEqual(['money-balance', 'refunded-beyond-captured']);
  });

  it('is violated by a negative record', () => {
    const payments = goldenLedger.payments.map((each) =>
      each.orderId === 'b' ? payment('b', ['capture', -5, 215], ['refund', -5, 235]) : each,
    );
    expect(clausesOf(checkSaga(orderRun({ payments })))).toContain('money-negative');
  });
});
