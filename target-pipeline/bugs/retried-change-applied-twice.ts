/**
 * A proposer that gets no response to its accept request tries again, without checking whether its first attempt was
 * carried out. jetcd retried requests that weren't idempotent in the same way (Jepsen, "jetcd 0.8.2", 2024).
 */
import type { Bug } from './bug.ts';

export const retriedChangeAppliedTwice: Bug = {
  name: 'retried-change-applied-twice',
  description: 'A retried change does not recognize its own earlier attempt in the register, so it is applied twice.',
  // Enough latency that changes of different proposers conflict, and little enough that many changes are made.
  nemesis: 'latency:to=replica:jitterMs=40:durationMs=20000',
  workload: 'unique-registers',
  caughtBy: 'linearizable',
  apply: (components) => ({ ...components, proposerRules: { ...components.proposerRules, recognizes: () => false } }),
};
