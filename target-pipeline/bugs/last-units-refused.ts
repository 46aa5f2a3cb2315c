/** The comparison of the stock with the quantity is off by one, so the last units are never sold. */
import { decideInOneChange, type ReserveStock } from '../services/inventory/holding.ts';
import { reserve } from '../services/inventory/stock.ts';
import type { Bug } from './bug.ts';

const keepOneUnit: ReserveStock = (registers, { request, ...register }, options) =>
  decideInOneChange(
    registers,
    register,
    (stock) => {
      const decision = reserve({ ...stock, available: stock.available - 1 }, request);
      return decision.kind === 'apply'
        ? { ...decision, stock: { ...decision.stock, available: decision.stock.available + 1 } }
        : decision;
    },
    options,
  );

export const lastUnitsRefused: Bug = {
  name: 'last-units-refused',
  description: 'An order for exactly the units that are left is refused, as if there were too few.',
  nemesis: 'none',
  workload: 'stock',
  settings: { time: '35' },
  caughtBy: 'answers',
  apply: (components) => ({ ...components, reserveStock: keepOneUnit }),
};
