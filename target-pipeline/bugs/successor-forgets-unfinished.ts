/**
 * A new leader handles new orders, but not those that the previous leader left unfinished. Recovery must look for sagas
 * in progress (Garcia-Molina and Salem, "Sagas", SIGMOD 1987, section 5). After GitHub's failover of 21 October 2018,
 * more than five million webhook events and 80,000 Pages builds were still waiting to be processed.
 */
import type { Bug } from './bug.ts';

export const successorForgetsUnfinished: Bug = {
  name: 'successor-forgets-unfinished',
  description:
    'A new leader does not look for orders that the previous leader left unfinished, so they stay unfinished.',
  nemesis: 'latency:from=order:to=payment:responseMs=400:durationMs=15000,kill:targets=leaders',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, sagaRules: { ...components.sagaRules, findUnfinished: async () => [] } }),
};
