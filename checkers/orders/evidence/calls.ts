/**
 * The operations of customers in the order workload, and their results: `place-order`, `cancel-order`, `read-order`,
 * `read-stock`.
 */

import type { RunEvidence } from '../../../core/evidence/index.ts';
import { partOf } from '../../../core/evidence/index.ts';
import type { OrderLedger, OrderStatus } from '../../../core/evidence/orders.ts';
import { ordersPart } from '../../../core/evidence/orders.ts';
import type { Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { pairCalls, type RecordedCall } from '../../evidence/calls.ts';
import { field, numberField, stringField } from '../../evidence/fields.ts';

const orderFunctions: ReadonlySet<string> = new Set(['place-order', 'cancel-order', 'read-order', 'read-stock']);

const statuses: ReadonlySet<string> = new Set<OrderStatus>([
  'PENDING',
  'RESERVED',
  'CONFIRMED',
  'CANCELLING',
  'REJECTING',
  'CANCELLED',
  'REJECTED',
]);

function isOrderStatus(value: unknown): value is OrderStatus {
  return typeof value === 'string' && statuses.has(value);
}

/**
 * Is this a run of the order workload? Other workloads, such as registers, have no orders to check. Orders in the final
 * state count as a sign only when the harness started the pipeline: an attached pipeline may hold orders of earlier
 * users.
 */
export function concernsOrders(evidence: RunEvidence): boolean {
  if (evidence.attached !== true && (partOf(evidence, ordersPart).ledger?.orders.length ?? 0) > 0) return true;
  return evidence.workload === 'orders' || evidence.history.some((operation) => orderFunctions.has(operation.f));
}

/**
 * A target without stock may leave the items of its orders out of the final state. That doesn't say that they have
 * none.
 */
export function showsItems(ledger: OrderLedger | undefined): boolean {
  return ledger !== undefined && (ledger.stock !== undefined || ledger.orders.some(({ items }) => items.length > 0));
}

/**
 * Can stock be eventual, so that each inventory node decides by what it knows? Only the final state can rule that out.
 */
export function stockMayBeEventual(ledger: OrderLedger | undefined): boolean {
  return ledger === undefined || (ledger.stock ?? []).some(({ oversoldUnits }) => oversoldUnits !== undefined);
}

/** One operation of the order workload, with the ids that find its order in the final state. */
export interface OrderCall extends RecordedCall {
  readonly f: string;
  readonly orderId?: string;
  /**
   * The key of the placement or cancellation. With it, an order is found even if the response to its placement was
   * lost.
   */
  readonly idempotencyKey?: string;
  /** The status that the customer was told, on `ok`. */
  readonly status?: OrderStatus;
}

export function statusOf(operation: Operation | undefined): OrderStatus | undefined {
  if (operation?.type !== 'ok') return undefined;
  const status = field(operation.value, 'status');
  return isOrderStatus(status) ? status : undefined;
}

export function orderCalls(history: readonly Operation[]): readonly OrderCall[] {
  return pairCalls(history)
    .filter((call) => orderFunctions.has(call.invocation.f))
    .map((call) => {
      const { invocation, completion } = call;
      const placed = invocation.f === 'place-order';
      const orderId =
        stringField(completion?.value, 'orderId') ??
        stringField(invocation.value, 'orderId') ??
        (placed ? undefined : invocation.key);
      const idempotencyKey =
        stringField(invocation.value, 'idempotencyKey') ??
        (placed ? invocation.key : stringField(invocation.value, 'cancelKey'));
      const status = statusOf(completion);
      return {
        ...call,
        f: invocation.f,
        ...defined({ orderId, idempotencyKey, status }),
      };
    });
}

/** For comparing orders with what was asked for. If the shop sets the prices, customers asked for no amount. */
export function callsAsAsked(evidence: RunEvidence): readonly OrderCall[] {
  const calls = orderCalls(evidence.history);
  if (partOf(evidence, ordersPart).target.orders.prices !== 'catalogue') return calls;
  return calls.map((call) => ({
    ...call,
    invocation: { ...call.invocation, value: { ...(call.invocation.value as object), amountCents: null } },
  }));
}

/**
 * A failed cancellation did nothing, unless a fault delivered a copy of it that took effect. `copied` has the keys of
 * such copies.
 */
export function mayHaveCancelled(
  { f, completion, idempotencyKey = '' }: OrderCall,
  copied: ReadonlySet<string>,
): boolean {
  return f === 'cancel-order' && (completion?.type !== 'fail' || copied.has(idempotencyKey));
}

/** Quantities by SKU. Lines of the same SKU are added up. */
export function quantitiesBySku(
  items: readonly { readonly sku: string; readonly quantity: number }[],
): ReadonlyMap<string, number> {
  const quantities = new Map<string, number>();
  for (const { sku, quantity } of items) quantities.set(sku, (quantities.get(sku) ?? 0) + quantity);
  return quantities;
}

/** The `items` of a `place-order` argument; `undefined` when they are missing or malformed. */
export function itemsOf(value: unknown): readonly { readonly sku: string; readonly quantity: number }[] | undefined {
  const items = field(value, 'items');
  if (!Array.isArray(items)) return undefined;
  const read: { sku: string; quantity: number }[] = [];
  for (const item of items as readonly unknown[]) {
    const sku = stringField(item, 'sku');
    const quantity = numberField(item, 'quantity');
    if (sku === undefined || quantity === undefined) return undefined;
    read.push({ sku, quantity });
  }
  return read;
}

/** For each order, the first operation that may have placed it, or that may have cancelled it. */
export function firstCallsByOrder(
  f: 'place-order' | 'cancel-order',
  calls: readonly OrderCall[],
  { orders }: OrderLedger,
): ReadonlyMap<string, OrderCall> {
  const idsByKey = new Map(orders.map(({ idempotencyKey, orderId }) => [idempotencyKey, orderId]));
  const first = new Map<string, OrderCall>();
  for (const call of calls) {
    const orderId = call.orderId ?? idsByKey.get(call.idempotencyKey ?? '');
    if (call.f === f && call.completion?.type !== 'fail' && orderId !== undefined && !first.has(orderId))
      first.set(orderId, call);
  }
  return first;
}

/** A customer may repeat a call, and gets the same order again. */
export const countOrders = (calls: readonly OrderCall[]): number =>
  new Set(calls.map((call) => call.orderId ?? call.idempotencyKey ?? call)).size;
