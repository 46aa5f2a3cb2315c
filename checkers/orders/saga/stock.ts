/**
 * Rules about stock, for each SKU:
 * - no count is negative, initial = available + reserved + sold, and nothing is reserved once the pipeline is quiet;
 * - sold = the quantities of all confirmed orders, and never more than the initial stock;
 * - a confirmed order has one committed reservation for each item; a cancelled or rejected order holds no stock.
 *
 * Eventual stock may be oversold for a while. The pipeline must take the oversold units back before it is quiet.
 */
import type { LedgerOrder, LedgerStock, OrderLedger } from '../../../core/evidence/orders.ts';
import type { Findings } from '../../evidence/index.ts';
import { quantitiesBySku } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';
import type { Progress } from './progress.ts';

type Reservation = LedgerStock['reservations'][number];

export function checkStock(ledger: OrderLedger, progress: Progress, findings: Findings<Clause>): void {
  if (ledger.stock === undefined) return;
  const sold = quantitiesBySku(
    ledger.orders.filter(({ status }) => status === 'CONFIRMED').flatMap(({ items }) => items),
  );
  const ordersById = new Map(ledger.orders.map((order) => [order.orderId, order]));
  const confirmedBySku = Map.groupBy(
    ledger.orders.flatMap((order) =>
      order.status === 'CONFIRMED' ? [...quantitiesBySku(order.items).keys()].map((sku) => ({ sku, order })) : [],
    ),
    ({ sku }) => sku,
  );
  for (const stock of ledger.stock) {
    const confirmed = (confirmedBySku.get(stock.sku) ?? []).map(({ order }) => order);
    // First, because a wrong order says more than a wrong total.
    checkReservations(stock, ordersById, confirmed, progress, findings);
    checkCounters(stock, progress, findings);
    if (progress.settled) checkNothingReserved(stock, findings);
    checkSold(stock, sold.get(stock.sku) ?? 0, confirmed, progress, findings);
  }
  const known = new Set(ledger.stock.map(({ sku }) => sku));
  for (const [sku, quantity] of sold) {
    if (known.has(sku) || quantity === 0) continue;
    findings.violation('sold-unknown-sku', {
      summary: `Confirmed orders sold ${quantity} of ${sku}, which the inventory does not have.`,
      data: { sku, confirmedQuantity: quantity },
    });
  }
}

function countersOf({ sku, initial, available, reserved, sold }: LedgerStock) {
  return { sku, initial, available, reserved, sold };
}

function mayBeTakenBack({ oversoldUnits }: LedgerStock, progress: Progress): boolean {
  return oversoldUnits !== undefined && !progress.settled;
}

function checkCounters(stock: LedgerStock, progress: Progress, findings: Findings<Clause>): void {
  const { sku, initial, available, reserved, sold } = stock;
  const data = countersOf(stock);
  const counts = mayBeTakenBack(stock, progress) ? { reserved, sold } : { available, reserved, sold };
  const negative = Object.entries(counts).find(([, count]) => !(count >= 0));
  if (negative !== undefined) {
    findings.violation('stock-negative', {
      summary: `Stock of ${sku}: ${negative[0]} is ${negative[1]}; no count may be negative.`,
      data,
    });
  }
  if (initial !== available + reserved + sold) {
    findings.violation('stock-sum', {
      summary: `Stock of ${sku}: available ${available} + reserved ${reserved} + sold ${sold} = ${available + reserved + sold}, but the initial stock was ${initial}.`,
      data,
    });
  }
}

function checkNothingReserved(stock: LedgerStock, findings: Findings<Clause>): void {
  const { sku, reserved } = stock;
  if (reserved > 0) {
    const holders = stock.reservations.filter(({ state }) => state === 'reserved').map(({ orderId }) => orderId);
    findings.violation('stock-still-reserved', {
      summary: `Stock of ${sku}: ${reserved} still reserved after the pipeline became quiet${holders.length === 0 ? '' : `, by ${holders.slice(0, 5).join(', ')}`}.`,
      data: { ...countersOf(stock), holders },
    });
  }
}

function checkSold(
  stock: LedgerStock,
  confirmedQuantity: number,
  confirmed: readonly LedgerOrder[],
  progress: Progress,
  findings: Findings<Clause>,
): void {
  const { sku, initial, sold } = stock;
  const data = { ...countersOf(stock), confirmedQuantity };
  if (progress.settled && sold !== confirmedQuantity) {
    findings.violation('sold-as-confirmed', {
      summary: `Stock of ${sku}: ${sold} sold, but confirmed orders add up to ${confirmedQuantity}.`,
      data: { ...data, suspects: suspectsOf(stock, confirmed) },
    });
  }
  const highestSold = Math.max(sold, confirmedQuantity);
  if (highestSold > initial && !mayBeTakenBack(stock, progress)) {
    findings.violation('oversold', {
      summary: `Stock of ${sku}: oversold by ${highestSold - initial}: ${highestSold} sold of ${initial}.`,
      data,
    });
  }
}

/**
 * Confirmed orders without a committed reservation, and committed reservations without a confirmed order. One of them
 * explains the difference.
 */
function suspectsOf(stock: LedgerStock, confirmed: readonly LedgerOrder[]): readonly string[] {
  const committed = new Set(
    stock.reservations.filter(({ state }) => state === 'committed').map(({ orderId }) => orderId),
  );
  const wanted = new Set(confirmed.map(({ orderId }) => orderId));
  return [
    ...[...wanted].filter((orderId) => !committed.has(orderId)),
    ...[...committed].filter((orderId) => !wanted.has(orderId)),
  ].slice(0, 20);
}

function checkReservations(
  stock: LedgerStock,
  ordersById: ReadonlyMap<string, LedgerOrder>,
  confirmed: readonly LedgerOrder[],
  progress: Progress,
  findings: Findings<Clause>,
): void {
  const byOrder = Map.groupBy(stock.reservations, ({ orderId }) => orderId);
  const committedQuantity = stock.reservations.reduce(
    (sum, { state, quantity }) => (state === 'committed' ? sum + quantity : sum),
    0,
  );
  // Old, final reservations may have been folded into the counters. If none was, a missing reservation was never made.
  const complete = committedQuantity === stock.sold;
  for (const order of confirmed) {
    if (progress.settled && complete && !byOrder.has(order.orderId)) checkConfirmed(stock, order, [], findings);
  }
  for (const [orderId, reservations] of byOrder) {
    const order = ordersById.get(orderId);
    if (progress.settled && order?.status === 'CONFIRMED') checkConfirmed(stock, order, reservations, findings);
    if (order?.status === 'CANCELLED' || order?.status === 'REJECTED')
      checkGivenBack(stock, order, reservations, findings);
  }
}

function checkConfirmed(
  stock: LedgerStock,
  order: LedgerOrder,
  reservations: readonly Reservation[],
  findings: Findings<Clause>,
): void {
  const lines = order.items.filter(({ sku }) => sku === stock.sku);
  const wanted = lines.reduce((sum, { quantity }) => sum + quantity, 0);
  const committed = reservations.filter(({ state }) => state === 'committed');
  const held = committed.reduce((sum, { quantity }) => sum + quantity, 0);
  // Two lines of one SKU may be reserved together or separately.
  if (held === wanted && committed.length <= lines.length && committed.length === reservations.length) return;
  findings.violation('confirmed-stock', {
    summary:
      `Order ${order.orderId} is CONFIRMED with ${wanted} of ${stock.sku}, so exactly that quantity must be committed; ` +
      `it has ${reservations.length === 0 ? 'no reservation' : reservations.map(({ state, quantity }) => `${quantity} ${state}`).join(', ')}.`,
    data: { orderId: order.orderId, sku: stock.sku, wanted, reservations },
  });
}

function checkGivenBack(
  stock: LedgerStock,
  order: LedgerOrder,
  reservations: readonly Reservation[],
  findings: Findings<Clause>,
): void {
  const holding = reservations.filter(({ state, quantity }) => state !== 'released' && quantity > 0);
  if (holding.length === 0) return;
  findings.violation('cancelled-stock', {
    summary: `Order ${order.orderId} is ${order.status}, but still holds ${holding.map(({ state, quantity }) => `${quantity} ${state}`).join(', ')} of ${stock.sku}.`,
    data: { orderId: order.orderId, sku: stock.sku, reservations },
  });
}
