import { describe, expect, it } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { effectsOf } from '../test-support/effects.ts';
import { clausesOf, evidenceOf, historyOf } from '../test-support/evidence.ts';
import {
  confirmed,
  goldenCalls,
  goldenLedger,
  order,
  orderRun,
  reading,
  stock,
  withoutLedger,
} from '../test-support/orders.ts';
import { acknowledgedLoss, checkAcknowledgedLoss } from './acknowledged-loss.ts';
import { checkSaga } from './saga/index.ts';

describe('acknowledged-loss', () => {
  it('is valid when everything acknowledged is in the final state', () => {
    expect(checkAcknowledgedLoss(orderRun())).toMatchObject({
      verdict: 'valid',
      examined: { acknowledgedOrders: 3, acknowledgedCancellations: 1 },
    });
  });

  it('counts an order once, however often it was placed or cancelled, as `saga` does', () => {
    const repeated = goldenCalls
      .filter(({ f }) => f === 'place-order' || f === 'cancel-order')
      .map((call) => ({ ...call, from: call.from + 1000, to: call.from + 1010 }));
    const run = orderRun({}, [...goldenCalls, ...repeated]);
    expect(checkAcknowledgedLoss(run).examined).toMatchObject({ acknowledgedOrders: 3, acknowledgedCancellations: 1 });
    expect(checkSaga(run).examined).toMatchObject({ acknowledgedOrders: 3 });
  });

  it('is violated when an acknowledged order is missing', () => {
    const result = checkAcknowledgedLoss(orderRun({ orders: goldenLedger.orders.slice(1) }));
    expect(clausesOf(result)).toEqual(['order-lost']);
    expect(result.summary).toContain('Order a was acknowledged');
    expect(result.evidence[0]?.operations).toHaveLength(2);
  });

  it('is violated when an order that a customer only read is missing', () => {
    const calls = goldenCalls.slice(1);
    expect(clausesOf(checkAcknowledgedLoss(orderRun({ orders: goldenLedger.orders.slice(1) }, calls)))).toEqual([
      'order-lost',
    ]);
  });

  it('is violated when an acknowledged order has another amount or other items', () => {
    const altered = (amountCents: number, quantity: number) => [
      order('a', amountCents, quantity, confirmed, 100),
      ...goldenLedger.orders.slice(1),
    ];
    expect(clausesOf(checkAcknowledgedLoss(orderRun({ orders: altered(101, 2) })))).toEqual(['order-altered']);
    expect(clausesOf(checkAcknowledgedLoss(orderRun({ orders: altered(100, 1) })))).toEqual(['order-altered']);
  });

  it('is violated when an acknowledged cancellation was undone', () => {
    const orders = goldenLedger.orders.map((each) =>
      each.orderId === 'b' ? order('b', 200, 3, confirmed, 200) : each,
    );
    const result = checkAcknowledgedLoss(orderRun({ orders }));
    expect(clausesOf(result)).toEqual(['status-lost']);
    expect(result.evidence[0]?.data).toMatchObject({ orderId: 'b', acknowledged: 'CANCELLED', status: 'CONFIRMED' });
  });

  it('is violated when a confirmed order ends cancelled and no customer cancelled it', () => {
    const calls = goldenCalls.filter(({ f }) => f !== 'cancel-order');
    expect(clausesOf(checkAcknowledgedLoss(orderRun({}, calls)))).toEqual(['status-lost']);
  });

  it('allows a cancellation with an unknown outcome to have happened or not', () => {
    const calls = goldenCalls.map((call) =>
      call.f === 'cancel-order' ? { ...call, outcome: 'info' as const, result: null, code: 'timeout' } : call,
    );
    expect(checkAcknowledgedLoss(orderRun({}, calls)).verdict).toBe('valid');
    const orders = goldenLedger.orders.map((each) =>
      each.orderId === 'b' ? order('b', 200, 3, confirmed, 200) : each,
    );
    expect(checkAcknowledgedLoss(orderRun({ orders }, calls)).verdict).toBe('valid');
  });

  it('allows a pipeline with eventual stock to withdraw an order with oversold units, but no other order', () => {
    const calls = goldenCalls.filter(({ f }) => f !== 'cancel-order');
    const [call] = effectsOf([{ orderId: 'b', step: 'capture', at: 1 }]);
    const withdrawal = { ...call, kind: 'withdrawal', key: 'b', forwardedAt: 1 } as TrafficRecord;
    const run = (oversoldUnits: number | undefined, traffic: readonly TrafficRecord[]) => {
      const eventual = { ...stock, ...defined({ oversoldUnits }) };
      return checkAcknowledgedLoss({ ...orderRun({ stock: [eventual] }, calls), traffic });
    };
    const withdrawn = run(1, [withdrawal]);
    expect([withdrawn.verdict, withdrawn.examined['withdrawnOrders']]).toEqual(['valid', 1]);
    expect(clausesOf(run(1, []))).toEqual(['status-lost']);
    expect(clausesOf(run(1, [{ ...withdrawal, key: 'a' }]))).toEqual(['status-lost']);
    expect(clausesOf(run(0, [withdrawal]))).toEqual(['status-lost']);
    expect(clausesOf(run(undefined, [withdrawal]))).toEqual(['status-lost']);
    const { forwardedAt: _never, ...unsent } = withdrawal;
    expect(clausesOf(run(1, [unsent]))).toEqual(['status-lost']);
  });

  it('lets any order with oversold units count as withdrawn where withdrawals cannot be seen', () => {
    const calls = goldenCalls.filter(({ f }) => f !== 'cancel-order');
    const run = (oversoldUnits: number) =>
      checkAcknowledgedLoss({ ...orderRun({ stock: [{ ...stock, oversoldUnits }] }, calls), attached: true });
    expect(run(1).verdict).toBe('valid');
    expect(clausesOf(run(0))).toEqual(['status-lost']);
  });

  it('allows a failed cancellation to take effect through a copy that a fault delivered', () => {
    const calls = goldenCalls.map((call) =>
      call.f === 'cancel-order'
        ? {
            ...call,
            value: { orderId: 'b', cancelKey: 'cancel-b' },
            outcome: 'fail' as const,
            result: null,
            code: 'not-leader',
          }
        : call,
    );
    const copyOf = (idempotencyKey: string) =>
      effectsOf([{ orderId: 'b', step: 'cancel', at: 1, idempotencyKey, faults: ['duplicated', 'copy'] }]);
    expect(checkAcknowledgedLoss({ ...orderRun({}, calls), traffic: copyOf('cancel-b') }).verdict).toBe('valid');
    expect(clausesOf(checkAcknowledgedLoss({ ...orderRun({}, calls), traffic: copyOf('cancel-a') }))).toEqual([
      'status-lost',
    ]);
  });

  it('is violated when a cancellation failed but the confirmed order is cancelled', () => {
    const calls = goldenCalls.map((call) =>
      call.f === 'cancel-order' ? { ...call, outcome: 'fail' as const, result: null, code: 'not-cancellable' } : call,
    );
    expect(clausesOf(checkAcknowledgedLoss(orderRun({}, calls)))).toEqual(['status-lost']);
  });

  it('is violated when a later read does not find an acknowledged order, but not when it overlaps the placement', () => {
    const missing = (from: number) => ({
      f: 'read-order',
      key: 'a',
      from,
      to: from + 5,
      outcome: 'fail' as const,
      code: 'not-found',
    });
    expect(clausesOf(checkAcknowledgedLoss(orderRun({}, [...goldenCalls, missing(111)])))).toEqual(['order-not-found']);
    expect(checkAcknowledgedLoss(orderRun({}, [...goldenCalls, missing(110)])).verdict).toBe('valid');
  });

  it('does not require orders whose placement failed or has an unknown outcome', () => {
    const calls = goldenCalls.map((call, at) =>
      at === 2 ? { ...call, outcome: 'info' as const, result: null, code: 'timeout' } : call,
    );
    expect(checkAcknowledgedLoss(orderRun({ orders: goldenLedger.orders.slice(0, 2) }, calls)).verdict).toBe('valid');
  });

  it('is unknown when nothing was acknowledged or there is no final state', () => {
    expect(checkAcknowledgedLoss(orderRun({}, [])).verdict).toBe('unknown');
    expect(checkAcknowledgedLoss(withoutLedger(orderRun())).verdict).toBe('unknown');
    expect(checkAcknowledgedLoss(orderRun({ orders: [] }, [reading('q', 'PENDING', 1)])).verdict).toBe('invalid');
  });

  it('does not apply to a run of registers, but applies to a run of orders in which none was placed', () => {
    const registers = evidenceOf({
      workload: 'registers',
      history: historyOf([{ f: 'write', key: 'x', value: 1, from: 1, outcome: 'ok' }]),
    });
    expect(acknowledgedLoss.applies?.(registers)).toBe(false);
    const beforeTheRun = { ...registers, ledger: goldenLedger, attached: true as const };
    expect(acknowledgedLoss.applies?.(beforeTheRun)).toBe(false);
    expect(acknowledgedLoss.applies?.(evidenceOf())).toBe(true);
  });
});

describe('orders without items in the final state', () => {
  const orders = goldenLedger.orders.map((one) => ({ ...one, items: [] }));
  const { stock: _, ...withoutStock } = goldenLedger;

  it('are not altered if the target keeps no stock and shows no items at all', () => {
    expect(checkAcknowledgedLoss({ ...orderRun(), ledger: { ...withoutStock, orders } }).verdict).toBe('valid');
  });

  it('are altered if it keeps stock, or shows the items of other orders', () => {
    expect(clausesOf(checkAcknowledgedLoss(orderRun({ orders })))).toEqual(['order-altered']);
    const mixed = [...orders.slice(0, 1), ...goldenLedger.orders.slice(1)];
    expect(clausesOf(checkAcknowledgedLoss({ ...orderRun(), ledger: { ...withoutStock, orders: mixed } }))).toEqual([
      'order-altered',
    ]);
  });
});
