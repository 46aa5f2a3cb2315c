/**
 * Nodes take their stamps from the wall clock alone. If a node's clock is behind, the effects on that node seem to come
 * before their causes. Cassandra lost acknowledged writes because of such clocks (Kingsbury, "The trouble with
 * timestamps", 2013).
 */
import { createHybridLogicalClock } from '../events/hybrid-logical-clock.ts';
import type { Bug } from './bug.ts';

const behindMs = 400;

export const stampsByWallClock: Bug = {
  name: 'stamps-by-wall-clock',
  description: `Timestamps come from the wall clock alone, and the clocks of payment nodes are ${behindMs} ms behind.`,
  nemesis: 'none',
  workload: 'orders',
  caughtBy: 'causal',
  apply: (components, node) => ({
    ...components,
    createClock(options) {
      const wallMs = node.startsWith('payment') ? () => options.wallMs() - behindMs : options.wallMs;
      const clock = createHybridLogicalClock({ ...options, wallMs });
      return { now: () => clock.now(), after: () => clock.now() };
    },
  }),
};
