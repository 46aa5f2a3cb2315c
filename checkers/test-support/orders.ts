/**
 * A golden order run with one SKU, of which there are ten pieces. `a` was confirmed, `b` was confirmed and then
 * cancelled, and `c` was rejected because the stock was too low.
 */

import type { LedgerOrder, LedgerPayment, LedgerStock, OrderStatus } from '../../core/evidence/orders.ts';
import type { Ledger } from '../../harness/api/exports/ledger.ts';
import type { GoldenEvidence } from './evidence.ts';
import { type CallRecord, evidenceOf, historyOf, ledgerOf } from './evidence.ts';

export const sku = 'mug';

/** A timestamp. Timestamps sort in the order of their counts. */
export function stamp(count: number): string {
  return `hlc-${String(count).padStart(6, '0')}`;
}

/** An order that went through the states of `path`, one every ten ticks from `since` on. */
export function order(
  orderId: string,
  amountCents: number,
  quantity: number,
  path: readonly OrderStatus[],
  since: number,
): LedgerOrder {
  return {
    orderId,
    status: path.at(-1) ?? 'PENDING',
    amountCents,
    items: [{ sku, quantity }],
    transitions: path.map((status, at) => ({ status, hlc: stamp(since + 10 * at) })),
    ageMs: 5000,
    idempotencyKey: `key-${orderId}`,
  };
}

/** A payment with a refund is voided, so that nothing can be captured afterwards. */
export function payment(
  orderId: string,
  ...records: readonly (readonly ['capture' | 'refund', number, number])[]
): LedgerPayment {
  return {
    orderId,
    voided: records.some(([kind]) => kind === 'refund'),
    records: records.map(([kind, amountCents, at]) => ({
      kind,
      amountCents,
      hlc: stamp(at),
      idempotencyKey: `${orderId}:${kind}:0`,
    })),
  };
}

export const confirmed: readonly OrderStatus[] = ['PENDING', 'RESERVED', 'CONFIRMED'];
export const cancelled: readonly OrderStatus[] = [...confirmed, 'CANCELLING', 'CANCELLED'];
export const rejected: readonly OrderStatus[] = ['PENDING', 'REJECTING', 'REJECTED'];

export const stock: LedgerStock = {
  sku,
  initial: 10,
  available: 8,
  reserved: 0,
  sold: 2,
  reservations: [
    { orderId: 'a', quantity: 2, state: 'committed' },
    { orderId: 'b', quantity: 3, state: 'released' },
  ],
};

export const goldenLedger: Ledger = ledgerOf({
  orders: [order('a', 100, 2, confirmed, 100), order('b', 200, 3, cancelled, 200), order('c', 400, 50, rejected, 300)],
  payments: [payment('a', ['capture', 100, 115]), payment('b', ['capture', 200, 215], ['refund', 200, 235])],
  stock: [stock],
  events: [{ orderId: 'a', type: 'order-confirmed', hlc: stamp(120) }],
});

export function placing(
  orderId: string,
  amountCents: number,
  quantity: number,
  from: number,
  status: OrderStatus = 'PENDING',
): CallRecord {
  return {
    f: 'place-order',
    value: { idempotencyKey: `key-${orderId}`, items: [{ sku, quantity }], amountCents },
    from,
    to: from + 10,
    outcome: 'ok',
    result: { orderId, status, amountCents },
  };
}

export function reading(orderId: string, status: OrderStatus, from: number, to = from + 10): CallRecord {
  return { f: 'read-order', key: orderId, from, to, outcome: 'ok', result: { orderId, status } };
}

export const goldenCalls: readonly CallRecord[] = [
  placing('a', 100, 2, 100),
  placing('b', 200, 3, 200),
  placing('c', 400, 50, 300),
  reading('a', 'RESERVED', 120),
  reading('a', 'CONFIRMED', 400),
  reading('b', 'CONFIRMED', 410),
  { f: 'cancel-order', key: 'b', from: 500, to: 510, outcome: 'ok', result: { orderId: 'b', status: 'CANCELLED' } },
  {
    f: 'read-stock',
    key: sku,
    from: 520,
    to: 530,
    outcome: 'ok',
    result: { initial: 10, available: 8, reserved: 0, sold: 2 },
  },
];

export function readingStock(available: number, reserved: number, sold: number): CallRecord {
  return {
    f: 'read-stock',
    key: sku,
    from: 600,
    to: 610,
    outcome: 'ok',
    result: { initial: 10, available, reserved, sold },
  };
}

/** The golden payments as reported by a target that keeps neither their idempotency keys nor their timestamps. */
export const barePayments: readonly LedgerPayment[] = goldenLedger.payments.map((each) => ({
  ...each,
  records: each.records.map((record) => ({ ...record, idempotencyKey: '', hlc: '' })),
}));

/** The golden orders, with `replacement` in place of the order with the same id. */
export function withOrder(replacement: LedgerOrder): readonly LedgerOrder[] {
  return goldenLedger.orders.map((each) => (each.orderId === replacement.orderId ? replacement : each));
}

/** The golden payments, with `payments` in place of those of this order. */
export function withPayments(orderId: string, ...payments: readonly LedgerPayment[]): readonly LedgerPayment[] {
  return [...goldenLedger.payments.filter((each) => each.orderId !== orderId), ...payments];
}

export function orderRun(ledger: Partial<Ledger> = {}, calls: readonly CallRecord[] = goldenCalls): GoldenEvidence {
  return evidenceOf({ history: historyOf(calls), ledger: { ...goldenLedger, ...ledger } });
}

export function withoutLedger(evidence: GoldenEvidence): GoldenEvidence {
  const { ledger: _, ...rest } = evidence;
  return rest;
}

/** The same run, but the target had only `quiesceMs` to finish its pending work. */
export function cutShort(evidence: GoldenEvidence, quiesceMs = 5000): GoldenEvidence {
  return { ...evidence, windows: [{ name: 'quiesce', from: 0, to: quiesceMs * 1e6 }] };
}
