/**
 * A change that keeps the value is a read. Without a prepare it sends no request at all, so it reads from the node's
 * memory.
 */
import type { Bug } from './bug.ts';

export const skipsPrepareToKeep: Bug = {
  name: 'skips-prepare-to-keep',
  description:
    'A node decides from its own last write that a change has nothing to do, although the replicas have a newer value.',
  // The consumer can't pass sales on, so it records them itself. It skips those whose reservations the other node wrote
  // after its last write.
  nemesis: 'partition:kind=edge:from=inventory:to=inventory:durationMs=10000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, proposerRules: { ...components.proposerRules, keepsWithoutPrepare: true } }),
};
