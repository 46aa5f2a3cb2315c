/**
 * Rules about money:
 * - all captures − all refunds = the value of all confirmed orders;
 * - a confirmed order has exactly one capture, of its full amount, and no refund; a cancelled or rejected order keeps
 *   no money;
 * - at every moment, 0 ≤ refunded ≤ captured.
 */

import type { LedgerOrder, LedgerPayment, OrderLedger } from '../../../core/evidence/orders.ts';
import { counted } from '../../../core/util/counted.ts';
import type { Findings } from '../../evidence/index.ts';
import type { Clause } from './clauses.ts';
import type { Progress } from './progress.ts';

type PaymentRecord = LedgerPayment['records'][number];

/** Payment records by order. Several payment nodes may each hold some records of one order. */
function recordsByOrder(ledger: OrderLedger): ReadonlyMap<string, readonly PaymentRecord[]> {
  const records = new Map<string, PaymentRecord[]>();
  for (const payment of ledger.payments) {
    const known = records.get(payment.orderId);
    if (known === undefined) records.set(payment.orderId, [...payment.records]);
    else known.push(...payment.records);
  }
  return records;
}

function sumOf(records: readonly PaymentRecord[], kind: PaymentRecord['kind']): number {
  return records.reduce((sum, record) => (record.kind === kind ? sum + record.amountCents : sum), 0);
}

/** The amount that should remain captured for a finished order; `undefined` while the order is in progress. */
function expectedCents(order: LedgerOrder): number | undefined {
  switch (order.status) {
    case 'CONFIRMED':
      return order.amountCents;
    case 'CANCELLED':
    case 'REJECTED':
      return 0;
    case 'PENDING':
    case 'RESERVED':
    case 'CANCELLING':
    case 'REJECTING':
      return undefined;
    default:
      return order.status satisfies never;
  }
}

export function checkMoney(ledger: OrderLedger, progress: Progress, findings: Findings<Clause>): void {
  const records = recordsByOrder(ledger);
  for (const order of ledger.orders) {
    // While the pipeline is busy, a confirmed order may be cancelled between two reads. Cancelled and rejected orders
    // never change again.
    if (progress.settled || order.status !== 'CONFIRMED')
      checkOrderMoney(order, records.get(order.orderId) ?? [], findings);
  }
  for (const [orderId, recordsOfOrder] of records) checkNeverMoreRefunded(orderId, recordsOfOrder, findings);
  // Last, because a wrong order says more than a wrong total.
  if (progress.settled) checkBalance(ledger, records, findings);
}

function checkBalance(
  ledger: OrderLedger,
  records: ReadonlyMap<string, readonly PaymentRecord[]>,
  findings: Findings<Clause>,
): void {
  let capturedCents = 0;
  let refundedCents = 0;
  for (const recordsOfOrder of records.values()) {
    capturedCents += sumOf(recordsOfOrder, 'capture');
    refundedCents += sumOf(recordsOfOrder, 'refund');
  }
  const confirmedCents = ledger.orders.reduce(
    (sum, order) => (order.status === 'CONFIRMED' ? sum + order.amountCents : sum),
    0,
  );
  const excessCents = capturedCents - refundedCents - confirmedCents;
  if (excessCents === 0) return;
  const suspects = suspectsOf(ledger, records);
  findings.violation('money-balance', {
    summary:
      `Captured ${capturedCents} − refunded ${refundedCents} should equal the ${confirmedCents} cents of confirmed orders, ` +
      `but ${Math.abs(excessCents)} cents are ${excessCents > 0 ? 'too many' : 'missing'}` +
      `${suspects.length === 0 ? '' : `; check ${suspects.slice(0, 5).join(', ')}`}.`,
    data: { capturedCents, refundedCents, confirmedCents, excessCents, suspects },
  });
}

/** Orders whose own payments are wrong, and payments without an order. One of them must explain a wrong balance. */
function suspectsOf(ledger: OrderLedger, records: ReadonlyMap<string, readonly PaymentRecord[]>): readonly string[] {
  const known = new Set(ledger.orders.map(({ orderId }) => orderId));
  const withWrongPayments = ledger.orders.flatMap((order) => {
    const recordsOfOrder = records.get(order.orderId) ?? [];
    return sumOf(recordsOfOrder, 'capture') - sumOf(recordsOfOrder, 'refund') === (expectedCents(order) ?? 0)
      ? []
      : [order.orderId];
  });
  const withoutOrder = [...records.keys()].filter((orderId) => !known.has(orderId));
  return [...withWrongPayments, ...withoutOrder];
}

function checkOrderMoney(order: LedgerOrder, records: readonly PaymentRecord[], findings: Findings<Clause>): void {
  const expected = expectedCents(order);
  if (expected === undefined) return;
  const captures = records.filter(({ kind }) => kind === 'capture');
  const capturedCents = sumOf(records, 'capture');
  const refundedCents = sumOf(records, 'refund');
  const data = { orderId: order.orderId, status: order.status, amountCents: order.amountCents, records };
  if (order.status === 'CONFIRMED') {
    if (captures.length === 1 && records.length === 1 && capturedCents === expected) return;
    // An order that costs nothing needs no capture.
    if (records.length === 0 && expected === 0) return;
    findings.violation('confirmed-money', {
      summary:
        `Order ${order.orderId} is CONFIRMED for ${order.amountCents} cents, so it must have one capture of that amount and no refund; ` +
        counted`it has ${captures.length} capture[s] and ${records.length - captures.length} refund[s]: ${capturedCents} cent[s] taken, ${refundedCents} given back.`,
      data,
    });
  } else if (capturedCents > refundedCents) {
    // The opposite is `refunded-beyond-captured`: no money was kept.
    findings.violation('cancelled-money', {
      summary: `Order ${order.orderId} is ${order.status}, so no captured money may remain, but captured ${capturedCents} − refunded ${refundedCents} = ${capturedCents - refundedCents} cents.`,
      data,
    });
  }
}

function checkNeverMoreRefunded(orderId: string, records: readonly PaymentRecord[], findings: Findings<Clause>): void {
  const negative = records.find(({ amountCents }) => !(amountCents >= 0));
  if (negative !== undefined) {
    findings.violation('money-negative', {
      summary: `Order ${orderId} has a ${negative.kind} of ${negative.amountCents} cents; no record may be negative.`,
      data: { orderId, records },
    });
  }
  const capturedCents = sumOf(records, 'capture');
  const refundedCents = sumOf(records, 'refund');
  if (refundedCents > capturedCents) {
    findings.violation('refunded-beyond-captured', {
      summary: `Order ${orderId} was refunded ${refundedCents} cents though only ${capturedCents} were captured.`,
      data: { orderId, capturedCents, refundedCents, records },
    });
    return;
  }
  // The sums can be right even if a refund came before its capture. Equal stamps leave the order open, so captures go
  // first.
  const inOrder = [...records].sort((a, b) =>
    a.hlc < b.hlc ? -1 : a.hlc > b.hlc ? 1 : a.kind === b.kind ? 0 : a.kind === 'capture' ? -1 : 1,
  );
  let heldCents = 0;
  for (const record of inOrder) {
    heldCents += record.kind === 'capture' ? record.amountCents : -record.amountCents;
    if (heldCents >= 0) continue;
    findings.violation('refund-before-capture', {
      summary: `Order ${orderId} was refunded ${record.amountCents} cents at ${record.hlc}, before that much had been captured.`,
      data: { orderId, records: inOrder },
    });
    return;
  }
}
