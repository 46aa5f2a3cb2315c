/**
 * What a shop promises its customers. The workload `orders` uses it to choose orders, and checkers hold the shop to it.
 */
import type { z } from 'zod';
import { loosePart } from '../../../core/contracts/loose-part.ts';
import type { OrderPromises } from '../../../core/evidence/orders.ts';

export interface OrdersTarget {
  /** Absent: customers only do what every shop can answer, and less can be checked. */
  readonly orders?: OrderPromises;
}

export const ordersFields = {
  orders: loosePart<OrderPromises>({
    declinesAboveCents: true,
    scarceSkus: true,
    waitsForEndMs: true,
    announcesEnds: true,
  }),
} satisfies Record<keyof OrdersTarget, z.ZodType>;

export function orderPromisesOf(target: object): OrderPromises {
  return (target as OrdersTarget).orders ?? {};
}
