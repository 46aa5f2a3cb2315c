/**
 * Rules about reads of stock:
 * - the counts add up, and none is negative;
 * - the units that a read shows as taken lie between what orders certainly held during it and what they may have held.
 *
 * With eventual stock, which only the ledger can show, `available` may be negative for a while, and a read may be old.
 */
import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { OrderLedger } from '../../../core/evidence/orders.ts';
import { type Findings, numberField, operationIndexes } from '../../evidence/index.ts';
import {
  type Holding,
  Holdings,
  itemsOf,
  type OrderCall,
  quantitiesBySku,
  stockMayBeEventual,
} from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

interface Bounds {
  readonly certain: Holdings;
  readonly possible: Holdings;
}

/** Returns the number of reads. */
export function checkStockReads(
  calls: readonly OrderCall[],
  { attached, revision = 1 }: RunEvidence,
  ledger: OrderLedger | undefined,
  findings: Findings<Clause>,
): number {
  const reads = calls.filter(({ f, completion }) => f === 'read-stock' && completion?.type === 'ok');
  const mayBeEventual = stockMayBeEventual(ledger);
  // An attached system has other customers, whose orders the history doesn't show.
  const hasBounds = ledger?.stock !== undefined && !mayBeEventual && attached !== true && revision >= 2;
  const bounds = hasBounds && reads.length > 0 ? boundsOf(calls, ledger) : undefined;
  for (const read of reads) checkRead(read, mayBeEventual, bounds, findings);
  return reads.length;
}

function checkRead(
  call: OrderCall,
  mayBeEventual: boolean,
  bounds: Bounds | undefined,
  findings: Findings<Clause>,
): void {
  const { invocation, completion } = call;
  const [initial, available, reserved, sold] = ['initial', 'available', 'reserved', 'sold'].map((name) =>
    numberField(completion?.value, name),
  );
  if (initial === undefined || available === undefined || reserved === undefined || sold === undefined) return;
  const data = { sku: invocation.key, initial, available, reserved, sold };
  const sku = invocation.key ?? 'a SKU';
  const operations = operationIndexes(call);
  if ((available < 0 && !mayBeEventual) || reserved < 0 || sold < 0) {
    findings.violation('stock-read-negative', {
      summary: `Stock of ${sku} was read with a negative count: available ${available}, reserved ${reserved}, sold ${sold}.`,
      operations,
      data,
    });
  }
  if (available + reserved + sold !== initial) {
    findings.violation('stock-read-sum', {
      summary: `Stock of ${sku} was read as available ${available} + reserved ${reserved} + sold ${sold}, which does not add up to the initial ${initial}.`,
      operations,
      data,
    });
  }
  if (bounds === undefined || invocation.key === undefined || completion === undefined) return;
  const taken = reserved + sold;
  const atLeast = bounds.certain.atLeast(sku, invocation.time, completion.time);
  const atMost = bounds.possible.atMost(sku, invocation.time, completion.time);
  if (taken >= atLeast && taken <= atMost) return;
  findings.violation('stock-read-stale', {
    summary:
      `Stock of ${sku} was read with ${taken} reserved or sold, but ` +
      (taken < atLeast
        ? `orders that had been confirmed before the read held ${atLeast}.`
        : `the orders that had been placed and had not ended could hold only ${atMost}.`),
    operations,
    data: { ...data, atLeast, atMost },
  });
}

function earliest(times: readonly (number | undefined)[]): number {
  return times.reduce<number>((first, time) => Math.min(first, time ?? first), Number.POSITIVE_INFINITY);
}

/**
 * An order certainly holds its units from the first response that said CONFIRMED until its cancellation is first asked
 * for. It may hold them from the first request that placed it until a response said REJECTED or CANCELLED. A placement
 * that failed counts too: it may have reserved some lines before another was short.
 */
function boundsOf(calls: readonly OrderCall[], { orders }: OrderLedger): Bounds {
  const byOrder = Map.groupBy(calls, ({ orderId }) => orderId);
  const shownAt = (orderId: string | undefined, ...statuses: readonly string[]): number =>
    earliest(
      (orderId === undefined ? [] : (byOrder.get(orderId) ?? []))
        .filter(({ status = '' }) => statuses.includes(status))
        .map(({ completion }) => completion?.time),
    );

  const certain = orders.flatMap(({ orderId, status, items }): Holding[] => {
    const cancellations = (byOrder.get(orderId) ?? []).filter(({ f }) => f === 'cancel-order');
    const [from, to] = [
      shownAt(orderId, 'CONFIRMED'),
      earliest(cancellations.map(({ invocation }) => invocation.time)),
    ];
    // If the shop took an order back by itself, it isn't known when.
    return from < to && (status === 'CONFIRMED' || cancellations.length > 0) ? [{ items, from, to }] : [];
  });

  const placements = calls.filter(({ f }) => f === 'place-order');
  const byKey = Map.groupBy(placements, ({ idempotencyKey, invocation }) => idempotencyKey ?? `#${invocation.index}`);
  const itemsOfOrder = new Map(orders.map(({ orderId, items }) => [orderId, items]));
  const idOfKey = new Map(orders.map(({ idempotencyKey, orderId }) => [idempotencyKey, orderId]));
  const placed = new Set<string | undefined>();
  const possible = [...byKey].map(([key, sameKey]): Holding => {
    const orderId = sameKey.find((call) => call.status !== undefined)?.orderId ?? idOfKey.get(key);
    placed.add(orderId);
    return {
      items: mostOf([...sameKey.map(({ invocation }) => itemsOf(invocation.value)), itemsOfOrder.get(orderId ?? '')]),
      from: earliest(sameKey.map(({ invocation }) => invocation.time)),
      to: shownAt(orderId, 'REJECTED', 'CANCELLED'),
    };
  });
  // An order that no known placement made may hold its units all the time.
  const others = orders.filter(({ orderId }) => !placed.has(orderId));
  const always = others.map(({ items }) => ({ items, from: 0, to: Number.POSITIVE_INFINITY }));
  return { certain: new Holdings(certain), possible: new Holdings([...possible, ...always]) };
}

/** Customers repeat a placement with other quantities, and either body may take effect. */
function mostOf(baskets: readonly (Holding['items'] | undefined)[]): Holding['items'] {
  const most = new Map<string, number>();
  for (const items of baskets) {
    for (const [sku, quantity] of quantitiesBySku(items ?? [])) most.set(sku, Math.max(quantity, most.get(sku) ?? 0));
  }
  return [...most].map(([sku, quantity]) => ({ sku, quantity }));
}
