/**
 * Each order node caches the orders that it has read. It still returns the cached copy after another node has changed
 * the order. Stale reads from a node that believes itself up to date are the classic finding of Jepsen ("Call me maybe:
 * MongoDB stale reads", 2015).
 */
import type { OrderRecord } from '../saga/index.ts';
import { type ReadOrder, readFromQuorum } from '../services/order/reading.ts';
import type { Bug } from './bug.ts';

const cachedOrdersMax = 1000;

function readThroughCache(): ReadOrder {
  const cache = new Map<string, OrderRecord>();
  return async (registers, orderId, deadlineMs) => {
    const cached = cache.get(orderId);
    if (cached !== undefined) return { kind: 'done', result: cached };
    const outcome = await readFromQuorum(registers, orderId, deadlineMs);
    if (cache.size >= cachedOrdersMax) cache.clear();
    if (outcome.kind === 'done' && outcome.result !== null) cache.set(orderId, outcome.result);
    return outcome;
  };
}

export const readsFromCache: Bug = {
  name: 'reads-from-cache',
  description: 'Order nodes serve reads from a cache that is not updated when an order changes.',
  nemesis: 'none',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, readOrder: readThroughCache() }),
};
