/**
 * Reads of orders take a connection from a pool, and give it back only if they succeed: the `finally` is missing. A
 * short outage of the store empties the pool. The nodes stay healthy and no data are wrong, but no read ever works
 * again.
 */
import { type ReadOrder, readFromQuorum } from '../services/order/reading.ts';
import type { Bug } from './bug.ts';

const poolSize = 3;

function readThroughPool(): ReadOrder {
  let free = poolSize;
  return async (registers, orderId, deadlineMs) => {
    if (free === 0) return { kind: 'unavailable', reason: 'The pool has no free connection.' };
    free -= 1;
    const outcome = await readFromQuorum(registers, orderId, deadlineMs);
    if (outcome.kind === 'done') free += 1;
    return outcome;
  };
}

export const leakedPool: Bug = {
  name: 'leaked-pool',
  description: 'A read that fails never gives its connection back to the pool, so reads stay broken after an outage.',
  nemesis: 'kill:targets=majority:downMs=6000',
  workload: 'orders',
  settings: { time: '30', 'recover-within': '10' },
  caughtBy: 'recovery',
  apply: (components) => ({ ...components, readOrder: readThroughPool() }),
};
