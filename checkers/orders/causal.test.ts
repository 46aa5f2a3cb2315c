import { describe, expect, it } from 'vitest';
import type { OrderLedger } from '../../core/evidence/orders.ts';
import { clausesOf, evidenceOf, ledgerOf, logOf } from '../test-support/evidence.ts';
import { barePayments, goldenLedger, order, orderRun, payment, stamp, withoutLedger } from '../test-support/orders.ts';
import { causal, checkCausal } from './causal.ts';

const events: OrderLedger['events'] = [
  { orderId: 'a', type: 'order-confirmed', hlc: stamp(120) },
  { orderId: 'b', type: 'order-confirmed', hlc: stamp(220) },
  { orderId: 'b', type: 'order-cancelled', hlc: stamp(240) },
];
const judge = (parts: Partial<OrderLedger> = {}) => checkCausal(orderRun({ events, ...parts }));
const eventsAs = (...changed: OrderLedger['events']) => clausesOf(judge({ events: changed }));

describe('causal', () => {
  it('is valid when every event and effect comes after its cause', () => {
    expect(judge()).toMatchObject({
      verdict: 'valid',
      examined: { events: 3, eventsWithTheirCause: 3, eventsInOrder: 1, effectsWithTheirCause: 6 },
    });
  });

  it('does not compare effects without a stamp', () => {
    expect(judge({ payments: barePayments })).toMatchObject({
      verdict: 'valid',
      examined: { effectsWithTheirCause: 0 },
    });
  });

  it('is violated by an event that is stamped before the state it announces', () => {
    expect(eventsAs({ orderId: 'a', type: 'order-confirmed', hlc: stamp(119) })).toEqual(['event-before-its-cause']);
    expect(judge({ events: [{ orderId: 'a', type: 'order-confirmed', hlc: stamp(121) }] }).verdict).toBe('valid');
  });

  it('is violated by an event for a state that the order never had and cannot reach', () => {
    expect(eventsAs({ orderId: 'c', type: 'order-confirmed', hlc: stamp(400) })).toEqual(['event-without-its-cause']);
  });

  it('allows an event for a state that the order reached after it was read', () => {
    const reserved = [order('a', 100, 2, ['PENDING', 'RESERVED'], 100), ...goldenLedger.orders.slice(1)];
    expect(judge({ orders: reserved }).verdict).toBe('valid');
    expect(
      eventsAs(
        { orderId: 'a', type: 'order-confirmed', hlc: stamp(120) },
        { orderId: 'a', type: 'order-cancelled', hlc: stamp(500) },
      ),
    ).toEqual([]);
  });

  it('is violated when the events of an order are out of order, by their stamps or by their states', () => {
    const [, confirmation, cancellation] = events;
    if (confirmation === undefined || cancellation === undefined) throw new Error('the golden events are gone');
    expect(eventsAs(cancellation, confirmation)).toEqual(['order-not-kept']);
    expect(eventsAs(cancellation, { ...confirmation, hlc: stamp(250) })).toEqual(['order-not-kept']);
    expect(eventsAs(confirmation, { ...cancellation, hlc: confirmation.hlc })).toContain('order-not-kept');
  });

  it('skips copies of an event and events of other orders', () => {
    const [a, confirmation, cancellation] = events;
    if (a === undefined || confirmation === undefined || cancellation === undefined)
      throw new Error('the golden events are gone');
    expect(judge({ events: [confirmation, cancellation, a, confirmation, cancellation] }).verdict).toBe('valid');
  });

  it('orders events of unknown types by their stamps alone', () => {
    const shipped = (at: number) => ({ orderId: 'a', type: 'order-shipped', hlc: stamp(at) });
    expect(eventsAs(shipped(500), shipped(400))).toEqual(['order-not-kept']);
    expect(eventsAs(shipped(400), shipped(500))).toEqual([]);
  });

  it('is violated by an effect that is not after the step which caused it', () => {
    const early = (at: number) =>
      clausesOf(judge({ payments: [payment('a', ['capture', 100, at]), ...goldenLedger.payments.slice(1)] }));
    expect(early(110)).toEqual(['effect-before-its-cause']);
    expect(early(111)).toEqual([]);
    expect(early(119)).toEqual([]);
    expect(early(120)).toEqual(['state-before-its-cause']);
    const refund = (at: number) =>
      clausesOf(judge({ payments: [payment('b', ['capture', 200, 215], ['refund', 200, at])] }));
    expect(refund(230)).toEqual(['effect-before-its-cause']);
    expect(refund(240)).toEqual(['state-before-its-cause']);
  });

  it('is violated when a consumer received an event stamped before its cause, and quotes the log line', () => {
    const line = logOf('inventory-1', 'event.before-its-cause', { event: 'a:order-confirmed' });
    const result = checkCausal({ ...orderRun({ events }), logs: [line] });
    expect(clausesOf(result)).toEqual(['stamped-before-its-cause']);
    expect(result.evidence[0]?.logLines).toEqual([{ node: 'inventory-1', line: line.line }]);
  });

  it('is unknown when there is nothing to compare or no final state', () => {
    expect(judge({ events: [], payments: [] }).verdict).toBe('unknown');
    expect(checkCausal(withoutLedger(orderRun())).verdict).toBe('unknown');
  });

  it('applies to orders whose states or events are recorded', () => {
    expect(causal.applies?.(orderRun())).toBe(true);
    expect(causal.applies?.(evidenceOf({ workload: 'orders', ledger: ledgerOf() }))).toBe(false);
    expect(causal.applies?.(evidenceOf({ workload: 'orders', ledger: ledgerOf({ events }) }))).toBe(true);
    expect(causal.applies?.(orderRun({ events: [] }))).toBe(true);
    expect(causal.applies?.(evidenceOf({ workload: 'registers' }))).toBe(false);
  });
});
