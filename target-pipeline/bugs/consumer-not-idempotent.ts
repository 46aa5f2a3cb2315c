/**
 * The consumer counts a sale again when it reads the same event again. Logs deliver at least once: a consumer gets a
 * batch again if it could not commit its offset, or crashed before. An effect that isn't idempotent then happens twice
 * (Helland, "Idempotence Is Not a Medical Condition", ACM Queue 2012).
 */
import type { Sell } from '../services/inventory/stock.ts';
import type { Bug } from './bug.ts';

const countEveryTime: Sell = (stock, orderIds, hlc) =>
  orderIds.reduce((now, orderId) => {
    const known = now.reservations[orderId];
    if (known === undefined || known.state === 'released') return now;
    return {
      ...now,
      reserved: now.reserved - known.quantity,
      sold: now.sold + known.quantity,
      reservations: { ...now.reservations, [orderId]: { ...known, state: 'committed', hlc } },
    };
  }, stock);

export const consumerNotIdempotent: Bug = {
  name: 'consumer-not-idempotent',
  description: 'The consumer counts a sale again each time it reads the same event.',
  nemesis: 'error-burst:from=inventory:to=replica:kind=replica-write:key=offset/:durationMs=5000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, sell: countEveryTime }),
};
