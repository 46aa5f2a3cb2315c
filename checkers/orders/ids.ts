/**
 * Ids of orders: two customers must not get the same order id. One customer who repeats a request with the same key
 * must get the same id.
 */
import type { Operation } from '../../core/history/index.ts';
import { type Findings, operationIndexes } from '../evidence/index.ts';
import type { GivenIds } from '../unique-ids.ts';
import { orderCalls } from './evidence/index.ts';

const clause = 'order-given-twice';

export const orderIds: GivenIds = { name: 'orders', clause, check: checkOrders };

function checkOrders(history: readonly Operation[], findings: Findings<string>): number {
  const firstCalls = new Map<string, ReturnType<typeof orderCalls>[number]>();
  for (const call of orderCalls(history)) {
    const { f, orderId, idempotencyKey, completion } = call;
    if (f !== 'place-order' || completion?.type !== 'ok' || orderId === undefined || idempotencyKey === undefined)
      continue;
    const first = firstCalls.get(orderId);
    if (first === undefined) firstCalls.set(orderId, call);
    else if (first.idempotencyKey !== idempotencyKey) {
      findings.violation(clause, {
        summary: `Two placements got the same order id ${orderId}: ${first.idempotencyKey} and ${idempotencyKey}.`,
        operations: operationIndexes(first, call),
        data: { orderId, idempotencyKeys: [first.idempotencyKey, idempotencyKey] },
      });
    }
  }
  return firstCalls.size;
}
