/** The operations of customers in several workloads, and the form of their responses. */
import { z } from 'zod';
import { type OrderStatus, orderStatuses } from '../../../../core/evidence/orders.ts';
import type { WorkloadFunction } from '../workload.ts';

const orderStatus = z.enum(orderStatuses);

export interface PlaceOrderValue {
  /** The idempotency key. It also identifies the order before it has an id. */
  readonly orderKey: string;
  readonly customer: string;
  readonly amountCents: number;
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
  /** `terminal`: the response comes only when the order is in a terminal state. */
  readonly wait: 'durable' | 'terminal';
}

export interface CancelOrderValue {
  readonly orderId: string;
  readonly cancelKey: string;
}

/**
 * Properties that a target may leave out. Checkers compare them if they have the form that they have in
 * `PlaceOrderValue`.
 */
const details = {
  customer: z.unknown().exactOptional(),
  items: z.unknown().exactOptional(),
  rejection: z.unknown().exactOptional(),
};
const orderAnswer = z.object({ orderId: z.string().min(1), status: orderStatus, amountCents: z.number(), ...details });
/** The response to a placement may have only a `Location`, and no price. */
const placeAnswer = orderAnswer.extend({ amountCents: z.number().nullable() });
const cancelAnswer = z.object({
  orderId: z.string().min(1),
  status: orderStatus,
  amountCents: z.unknown().exactOptional(),
  ...details,
});
const stockAnswer = z.object({
  sku: z.string(),
  initial: z.int(),
  available: z.int(),
  reserved: z.int(),
  sold: z.int(),
});

export const placeOrder: WorkloadFunction = { result: (answer) => placeAnswer.parse(answer) };

export const readOrder: WorkloadFunction = { pure: true, result: (answer) => orderAnswer.parse(answer) };

export const cancelOrder: WorkloadFunction = { dispensable: true, result: (answer) => cancelAnswer.parse(answer) };

export const readStock: WorkloadFunction = {
  pure: true,
  dispensable: true,
  result: (answer) => stockAnswer.parse(answer),
};

/**
 * The order that a `place-order` created, from the value of its completion. `undefined` when the value contains no
 * order.
 */
export function placedOrder(value: unknown): { readonly orderId: string; readonly status: OrderStatus } | undefined {
  const answer = placeAnswer.safeParse(value);
  return answer.success ? answer.data : undefined;
}
