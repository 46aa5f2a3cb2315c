/**
 * What a shop promises its customers. The workload `orders` uses it to choose orders, and checkers hold the shop to it.
 */
import type { z } from 'zod';
import type { OrderPromises } from '../evidence/orders.ts';
import { loosePart } from './loose-part.ts';

export interface OrdersTarget {
  /** Absent: customers only do what every shop can answer, and less can be checked. */
  readonly orders?: OrderPromises;
}

export const ordersFields = {
  orders: loosePart<OrderPromises>({
    prices: true,
    idempotencyKeys: true,
    paymentRecords: true,
    paymentRequests: true,
    declinesAboveCents: true,
    scarceSkus: true,
    waitsForEndMs: true,
    announcesEnds: true,
  }),
} satisfies Record<keyof OrdersTarget, z.ZodType>;

export function orderPromisesOf(target: object): OrderPromises {
  return (target as OrdersTarget).orders ?? {};
}

/** What `valid` doesn't cover for this target, and why. */
export function notJudgedOfOrders(target: object): readonly string[] {
  const { prices, idempotencyKeys, paymentRecords, paymentRequests } = orderPromisesOf(target);
  return [
    prices === 'catalogue' && 'whether an order has the right price for its items, because the shop sets the prices',
    idempotencyKeys === false && 'repeated placements, because the shop takes no idempotency keys',
    paymentRecords === false && 'money, because the target reads no records of payments',
    paymentRequests === false &&
      'the responses to repeated payments, because the target names no requests that move money',
  ].filter((text) => text !== false);
}
