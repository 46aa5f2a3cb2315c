/** Each order node keeps what it has read of a SKU for a second. Every response adds up, but may be out of date. */
import type { StockView } from '../services/order/stock-reading.ts';
import type { Bug } from './bug.ts';

const keptMs = 1000;

export const stockFromCache: Bug = {
  name: 'stock-from-cache',
  description: 'Order nodes answer reads of stock from a cache that is up to a second old.',
  nemesis: 'none',
  workload: 'stock',
  // In a burst, reads overlap the orders of their second, so even an old count may be right.
  settings: { arrivals: 'poisson' },
  caughtBy: 'saga',
  apply: (components) => ({
    ...components,
    stockReader(reader, timers) {
      const cache = new Map<string, StockView>();
      return {
        ...reader,
        async read(sku) {
          const cached = cache.get(sku);
          if (cached !== undefined) return cached;
          const view = await reader.read(sku);
          cache.set(sku, view);
          timers.after(keptMs, () => cache.delete(sku));
          return view;
        },
      };
    },
  }),
};
