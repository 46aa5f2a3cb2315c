import type { CircuitBreaker, RetryBudget } from '../resilience/index.ts';
import type { Bug } from './bug.ts';

const unlimitedBudget: RetryBudget = {
  recordFirstAttempt: () => undefined,
  tryRetry: () => true,
  available: () => Number.MAX_SAFE_INTEGER,
};
const alwaysClosed: CircuitBreaker = { tryRequest: () => () => undefined, state: () => 'closed' };

/**
 * Unlimited retries kept many metastable failures going (Huang and others, "Metastable Failures in the Wild", OSDI
 * 2022).
 */
export const unboundedRetries: Bug = {
  name: 'unbounded-retries',
  description:
    'Failed requests are retried until their deadline, with no maximum, no retry budget and no circuit breaker.',
  nemesis: 'retry-storm',
  workload: 'orders',
  caughtBy: 'bounded-retries',
  apply: (components) => ({
    ...components,
    retryLayer: {
      ...components.retryLayer,
      policy: { ...components.retryLayer.policy, attemptsMax: Number.MAX_SAFE_INTEGER },
      createBudget: () => unlimitedBudget,
      createBreaker: () => alwaysClosed,
    },
  }),
};
