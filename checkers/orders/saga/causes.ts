/**
 * Rule: every effect has a cause, and comes after it. Payments, reservations and events exist only for recorded orders.
 * Money is captured only after the order was recorded, and never after its payment was voided. (`money.ts` checks that
 * a refund comes after its capture.)
 */
import type { LedgerOrder, OrderLedger } from '../../../core/evidence/orders.ts';
import type { Findings } from '../../evidence/index.ts';
import type { Clause } from './clauses.ts';

export function checkCauses(ledger: OrderLedger, findings: Findings<Clause>): void {
  const orders = new Map(ledger.orders.map((order) => [order.orderId, order]));
  checkPayments(ledger, orders, findings);
  for (const { sku, reservations } of ledger.stock ?? []) {
    for (const { orderId, quantity, state } of reservations) {
      // A released reservation without an order is legal: it only blocks a late reserve, and holds no stock.
      if (state === 'released' || orders.has(orderId)) continue;
      findings.violation('stock-without-order', {
        summary: `${quantity} of ${sku} are ${state} for order ${orderId}, which does not exist.`,
        data: { orderId, sku, quantity, state },
      });
    }
  }
  for (const { orderId, type, hlc } of ledger.events) {
    if (orders.has(orderId)) continue;
    findings.violation('event-without-order', {
      summary: `The log has an event ${type} of order ${orderId}, which does not exist.`,
      data: { orderId, type, hlc },
    });
  }
}

function checkPayments(
  ledger: OrderLedger,
  orders: ReadonlyMap<string, LedgerOrder>,
  findings: Findings<Clause>,
): void {
  // A different payment node may hold the record of the refund.
  const refunded = new Set(
    ledger.payments.flatMap(({ orderId, records }) => (records.some(({ kind }) => kind === 'refund') ? [orderId] : [])),
  );
  for (const { orderId, records, voided } of ledger.payments) {
    const order = orders.get(orderId);
    const capture = records.find(({ kind }) => kind === 'capture');
    const data = { orderId, voided, records };
    if (order === undefined && records.length > 0) {
      findings.violation('payment-without-order', {
        summary: `Order ${orderId} has ${records.map(({ kind, amountCents }) => `a ${kind} of ${amountCents}`).join(' and ')} cents, but does not exist.`,
        data,
      });
    }
    if (capture === undefined) continue;
    // A refund also voids the payment, to block later captures. If a payment is voided and has no refund, there was
    // nothing to refund when the cancellation came, so the capture came after it.
    if (voided && !refunded.has(orderId)) {
      findings.violation('capture-after-void', {
        summary: `Order ${orderId} has a capture of ${capture.amountCents} cents, but its payment had been voided before. A voided payment must refuse every capture.`,
        data,
      });
    }
    const placed = order?.transitions[0];
    if (placed !== undefined && capture.hlc !== '' && capture.hlc < placed.hlc) {
      findings.violation('capture-before-order', {
        summary: `Order ${orderId} was captured at ${capture.hlc}, before it was recorded at ${placed.hlc}.`,
        data: { ...data, placedAt: placed.hlc },
      });
    }
  }
}
