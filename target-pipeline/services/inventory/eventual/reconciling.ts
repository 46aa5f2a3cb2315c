/**
 * Corrects an oversold SKU: withdraws its newest confirmed orders until the remaining ones can be delivered. For an
 * order, that is the same as a cancellation by the customer: the payment is refunded and the stock released.
 */
import type { Runtime } from '../../../runtime/port.ts';
import type { EventualBook } from './eventual-book.ts';

export interface ReconcilingOptions {
  readonly book: EventualBook;
  readonly orderUrls: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface Withdrawal {
  readonly sku: string;
  readonly orderId: string;
  readonly quantity: number;
}

/**
 * Returns the newest sold orders that must be withdrawn to cover the missing units. The orders in `withdrawn` are
 * already on their way. Reserved orders are left alone, because their sagas will sell or release them.
 */
export function withdrawalsDue(book: EventualBook, withdrawn: ReadonlySet<string>): readonly Withdrawal[] {
  return book.skus().flatMap((sku) => {
    let missing = -book.counters(sku).available;
    if (missing <= 0) return [];
    const sold = [...book.entries(sku)].filter(([, { state }]) => state === 'committed');
    for (const [orderId, { quantity }] of sold) if (withdrawn.has(orderId)) missing -= quantity;
    const due: Withdrawal[] = [];
    for (const [orderId, { quantity }] of sold.sort(([, a], [, b]) => (a.hlc < b.hlc ? 1 : -1))) {
      if (missing <= 0) break;
      if (withdrawn.has(orderId)) continue;
      due.push({ sku, orderId, quantity });
      missing -= quantity;
    }
    return due;
  });
}

/** Runs until `signal` is aborted. */
export async function reconcile(runtime: Runtime, options: ReconcilingOptions): Promise<void> {
  const { book, intervalMs, signal } = options;
  const withdrawnUnits = runtime.metrics.counter(
    'stock_reconciled_units_total',
    'Units taken back from orders because they were sold twice.',
  );
  const withdrawn = new Set<string>();
  while (!signal.aborted) {
    for (const due of withdrawalsDue(book, withdrawn)) {
      if (!(await withdraw(runtime, options, due.orderId))) continue;
      withdrawn.add(due.orderId);
      withdrawnUnits.inc({}, due.quantity);
      runtime.log.warn('stock.reconciled', { sku: due.sku, orderId: due.orderId, units: due.quantity });
    }
    await runtime.timers.sleep(intervalMs, signal).catch(() => undefined);
  }
}

/**
 * Resolves `true` once an order node has accepted the withdrawal. Repeating it is harmless, because the idempotency key
 * is the same.
 */
async function withdraw(
  runtime: Runtime,
  { orderUrls, timeoutMs, signal }: ReconcilingOptions,
  orderId: string,
): Promise<boolean> {
  for (const url of orderUrls) {
    try {
      const response = await runtime.transport.request({
        url: `${url}/orders/${encodeURIComponent(orderId)}/withdraw`,
        method: 'POST',
        headers: { 'idempotency-key': `oversold:${orderId}` },
        deadlineMs: timeoutMs,
        signal,
      });
      if (response.status < 300) return true;
    } catch (error) {
      runtime.log.info('stock.reconciling-failed', { orderId, message: String(error) });
    }
  }
  return false;
}
