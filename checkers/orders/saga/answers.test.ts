import { describe, expect, it } from 'vitest';
import { effectsOf } from '../../test-support/effects.ts';
import { clausesOf } from '../../test-support/evidence.ts';
import {
  confirmed,
  cutShort,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  payment,
  placing,
  reading,
  readingStock,
  stock,
  withOrder,
} from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, responses to customers', () => {
  it('is violated when an acknowledged order is stuck, and reports its age and last step', () => {
    const orders = withOrder(order('c', 400, 50, ['PENDING', 'REJECTING'], 300));
    const result = checkSaga(orderRun({ orders }));
    expect(clausesOf(result)).toEqual(['stuck']);
    expect(result.summary).toMatch(
      /still REJECTING at the end of the run, and had been for 5\.0 s.*to REJECTING at hlc-000310/,
    );
  });

  it('reports a stuck order that was never acknowledged, but not as a violation', () => {
    const calls = goldenCalls.filter((_, at) => at !== 2);
    const result = checkSaga(
      orderRun({ orders: withOrder(order('c', 400, 50, ['PENDING', 'REJECTING'], 300)) }, calls),
    );
    expect(result.verdict).toBe('valid');
    expect(result.examined['unfinished']).toBe(1);
    expect(result.evidence[0]?.summary).toContain('never acknowledged');
  });

  it('is violated when a placement failed but its order exists', () => {
    const calls = goldenCalls.map((call, at) =>
      at === 2 ? { ...call, outcome: 'fail' as const, result: null, code: 'overloaded' } : call,
    );
    const result = checkSaga(orderRun({}, calls));
    expect(clausesOf(result)).toEqual(['failed-yet-happened']);
    expect(result.evidence[0]?.operations).toHaveLength(2);
  });

  it('allows the order of a failed placement when a fault delivered a copy of it that may have made the order', () => {
    const failing = goldenCalls.map((call, at) =>
      at === 2 ? { ...call, outcome: 'fail' as const, result: null, code: 'overloaded' } : call,
    );
    const judgeWith = (faults: readonly string[], fields: object = {}) => {
      const traffic = effectsOf([
        { orderId: 'c', step: 'placing', at: 60, idempotencyKey: 'key-c', kind: undefined, faults, ...fields },
      ]);
      return clausesOf(checkSaga({ ...orderRun({}, failing), traffic }));
    };
    expect(judgeWith(['duplicated', 'copy'])).toEqual([]);
    expect(judgeWith(['duplicated', 'copy'], { status: 503, problem: 'overloaded' })).toEqual(['failed-yet-happened']);
    expect(judgeWith(['duplicated'])).toEqual(['failed-yet-happened']);
  });

  it('allows a failed placement to leave a rejected order, but no other order', () => {
    const failing = (code: string) =>
      goldenCalls.map((call, at) => (at === 2 ? { ...call, outcome: 'fail' as const, result: null, code } : call));
    expect(checkSaga(orderRun({}, failing('insufficient-stock'))).verdict).toBe('valid');
    // The response may come before the order is fully undone, and the run may end in between.
    const undoing = withOrder(order('c', 400, 50, ['PENDING', 'REJECTING'], 300));
    expect(checkSaga(cutShort(orderRun({ orders: undoing }, failing('insufficient-stock'))))).toMatchObject({
      verdict: 'unknown',
    });
    const orders = withOrder(order('c', 400, 0, confirmed, 300));
    const payments = [...goldenLedger.payments, payment('c', ['capture', 400, 315])];
    expect(
      clausesOf(
        checkSaga(
          orderRun({ orders, payments, stock: [{ ...stock, reservations: [] }] }, failing('insufficient-stock')),
        ),
      ),
    ).toEqual(['failed-yet-happened']);
  });

  it('allows the order of a failed placement when another attempt with the same key may have made it', () => {
    const again = {
      ...placing('c', 400, 50, 700),
      outcome: 'fail' as const,
      result: null,
      code: 'idempotency-key-reused',
    };
    expect(checkSaga(orderRun({}, [...goldenCalls, again])).verdict).toBe('valid');
    const { outcome: _o, to: _t, ...open } = placing('c', 400, 50, 300);
    expect(checkSaga(orderRun({}, [...goldenCalls.filter((_, at) => at !== 2), open, again])).verdict).toBe('valid');
  });

  it('is violated when a cancellation failed but its order is cancelled, unless another cancellation may have done it', () => {
    const cancelling = (code: string, ledger: Parameters<typeof orderRun>[0] = {}, ...others: typeof goldenCalls) => {
      const failing = {
        f: 'cancel-order',
        key: 'b',
        value: { orderId: 'b', cancelKey: 'cancel-b' },
        from: 500,
        outcome: 'fail' as const,
        code,
      };
      return checkSaga(orderRun(ledger, [...goldenCalls.filter(({ f }) => f !== 'cancel-order'), failing, ...others]));
    };
    expect(clausesOf(cancelling('overloaded'))).toEqual(['failed-yet-happened']);
    expect(cancelling('overloaded').summary).toBe(
      'Cancelling order b was recorded as failed (overloaded), but it is CANCELLED.',
    );
    expect(cancelling('not-cancellable').verdict).toBe('valid');
    expect(cancelling('overloaded', {}, { f: 'cancel-order', key: 'b', from: 600 }).verdict).toBe('valid');
    expect(cancelling('overloaded', { stock: [{ ...stock, oversoldUnits: 1 }] }).verdict).toBe('valid');
    const neverConfirmed = withOrder(order('b', 200, 3, ['PENDING', 'RESERVED', 'CANCELLING', 'CANCELLED'], 200));
    const unread = goldenCalls.filter(({ f, key }) => f !== 'cancel-order' && key !== 'b');
    const failing = { f: 'cancel-order', key: 'b', from: 500, outcome: 'fail' as const, code: 'overloaded' };
    expect(checkSaga(orderRun({ orders: neverConfirmed }, [...unread, failing])).verdict).toBe('valid');
  });

  it('is violated when a later read shows an earlier state', () => {
    const result = checkSaga(orderRun({}, [...goldenCalls, reading('a', 'RESERVED', 411)]));
    expect(clausesOf(result)).toEqual(['read-went-backwards']);
    expect(result.evidence[0]?.operations).toHaveLength(4);
  });

  it('allows concurrent reads to disagree, including reads that touch at one instant', () => {
    expect(checkSaga(orderRun({}, [...goldenCalls, reading('a', 'RESERVED', 405)])).verdict).toBe('valid');
    expect(checkSaga(orderRun({}, [...goldenCalls, reading('a', 'RESERVED', 410)])).verdict).toBe('valid');
  });

  it('is violated when a read of stock still shows the units of an order that had been cancelled', () => {
    const calls = [...goldenCalls, reading('c', 'REJECTED', 320), readingStock(5, 0, 5)];
    const result = checkSaga({ ...orderRun({}, calls), revision: 2 });
    expect(clausesOf(result)).toEqual(['stock-read-stale']);
    expect(result.evidence[0]?.summary).toContain('could hold only 2');
  });

  it('allows a repeated placement to get its first response again', () => {
    expect(checkSaga(orderRun({}, [...goldenCalls, placing('a', 100, 2, 800)])).verdict).toBe('valid');
  });

  it('is violated when a read contradicts the state in an earlier response to the placement', () => {
    const calls = [placing('a', 100, 2, 100, 'CONFIRMED'), reading('a', 'PENDING', 200), ...goldenCalls.slice(1, 3)];
    expect(clausesOf(checkSaga(orderRun({}, calls)))).toEqual(['read-went-backwards']);
  });
});
