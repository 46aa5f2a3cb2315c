/**
 * Rules about a customer who repeats a request: the same key gives the same order, and the same body is never refused
 * as another one.
 */
import { isDeepStrictEqual } from 'node:util';
import type { LedgerOrder } from '../../../core/evidence/orders.ts';
import { type Findings, operationIndexes } from '../../evidence/index.ts';
import type { OrderCall } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

/** Returns how many keys were sent at least twice. */
export function checkRepeats(
  calls: readonly OrderCall[],
  orders: readonly LedgerOrder[],
  findings: Findings<Clause>,
): number {
  const recorded = Map.groupBy(orders, ({ idempotencyKey }) => idempotencyKey);
  const placements = calls.filter(({ f }) => f === 'place-order');
  let repeated = 0;
  for (const [key, sameKey] of Map.groupBy(placements, ({ idempotencyKey }) => idempotencyKey)) {
    if (key === undefined) continue;
    if (sameKey.length > 1) repeated += 1;
    const ids = new Set((recorded.get(key) ?? []).map(({ orderId }) => orderId));
    for (const { completion, orderId } of sameKey)
      if (completion?.type === 'ok' && orderId !== undefined) ids.add(orderId);
    if (ids.size > 1) {
      findings.violation('ordered-twice', {
        summary: `A customer placed one order, also repeatedly, under the key ${key}. The shop made ${ids.size} orders of it: ${[...ids].join(', ')}.`,
        operations: operationIndexes(...sameKey),
        data: { idempotencyKey: key, orderIds: [...ids] },
      });
    }
    const refused = sameKey.find(({ completion }) => completion?.error?.code === 'idempotency-key-reused');
    if (
      refused === undefined ||
      sameKey.some(({ invocation }) => !isDeepStrictEqual(invocation.value, refused.invocation.value))
    )
      continue;
    findings.violation('repeat-refused', {
      summary: `The shop refused to repeat the order with the key ${key}, as if it had been another one. The customer had always sent the same.`,
      operations: operationIndexes(...sameKey),
      data: { idempotencyKey: key },
    });
  }
  return repeated;
}
