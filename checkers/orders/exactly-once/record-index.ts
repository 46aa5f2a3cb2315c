/** Finds the ledger's payments and reservations by the step that made them, and payments also by idempotency key. */
import type { LedgerPayment, LedgerStock, OrderLedger } from '../../../core/evidence/orders.ts';
import { stepName } from '../evidence/index.ts';

export type PaymentRecord = LedgerPayment['records'][number];

export interface OrderPayment extends PaymentRecord {
  readonly orderId: string;
}

export interface OrderReservation {
  readonly orderId: string;
  readonly sku: string;
  readonly state: LedgerStock['reservations'][number]['state'];
}

export interface RecordIndex {
  readonly payments: readonly OrderPayment[];
  /** By `stepName(orderId, kind)`. */
  readonly paymentsByStep: ReadonlyMap<string, readonly OrderPayment[]>;
  /** Only payments whose key was recorded. */
  readonly paymentsByKey: ReadonlyMap<string, readonly OrderPayment[]>;
  /** By `stepName(orderId, 'reserve-<sku>')`. */
  readonly reservationsByStep: ReadonlyMap<string, readonly OrderReservation[]>;
}

/** Several payment nodes may each hold some records of one order. The index combines them. */
export function indexRecords(ledger: OrderLedger): RecordIndex {
  const payments = ledger.payments.flatMap(({ orderId, records }) => records.map((record) => ({ ...record, orderId })));
  const paymentsByStep = new Map<string, OrderPayment[]>();
  const paymentsByKey = new Map<string, OrderPayment[]>();
  for (const payment of payments) {
    add(paymentsByStep, stepName(payment.orderId, payment.kind), payment);
    if (payment.idempotencyKey !== '') add(paymentsByKey, payment.idempotencyKey, payment);
  }
  const reservationsByStep = new Map<string, OrderReservation[]>();
  for (const { sku, reservations } of ledger.stock ?? []) {
    for (const { orderId, state } of reservations)
      add(reservationsByStep, stepName(orderId, `reserve-${sku}`), { orderId, sku, state });
  }
  return { payments, paymentsByStep, paymentsByKey, reservationsByStep };
}

function add<Item>(groups: Map<string, Item[]>, key: string, item: Item): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}
