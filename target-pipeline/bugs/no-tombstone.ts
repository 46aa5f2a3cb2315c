/**
 * The inventory forgets an order when it releases its stock. A reserve request that was delayed on its way then finds
 * nothing that forbids it. In a store that deletes without a tombstone, a late write undoes the delete (DeCandia and
 * others, "Dynamo", SOSP 2007, section 4; Cassandra's zombie rows).
 */
import { decideInOneChange, type ReleaseStock } from '../services/inventory/holding.ts';
import { release } from '../services/inventory/stock.ts';
import type { Bug } from './bug.ts';

const releaseAndForget: ReleaseStock = (registers, { request, ...register }, options) =>
  decideInOneChange(
    registers,
    register,
    (stock) => {
      const decision = release(stock, request);
      if (decision.kind !== 'apply') return decision;
      const { [request.orderId]: _released, ...reservations } = decision.stock.reservations;
      return { ...decision, stock: { ...decision.stock, reservations } };
    },
    options,
  );

export const noTombstone: Bug = {
  name: 'no-tombstone',
  description:
    'Releasing stock leaves no tombstone, so a reserve request that arrives after the cancellation takes the stock for good.',
  nemesis: 'latency:to=inventory:kind=effect:jitterMs=6000:durationMs=10000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, releaseStock: releaseAndForget }),
};
