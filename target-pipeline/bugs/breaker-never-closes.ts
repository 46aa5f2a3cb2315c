import type { Bug } from './bug.ts';

/** The breaker never becomes half-open, so it blocks every request to the service for ever. */
export const breakerNeverCloses: Bug = {
  name: 'breaker-never-closes',
  description:
    'An open circuit breaker never lets a probe request through, so it stays open after the service has recovered.',
  nemesis: 'retry-storm',
  workload: 'orders',
  caughtBy: 'bounded-retries',
  apply: (components) => ({
    ...components,
    retryLayer: {
      ...components.retryLayer,
      createBreaker: (options, clock, onChange) =>
        components.retryLayer.createBreaker({ ...options, openMs: Number.POSITIVE_INFINITY }, clock, onChange),
    },
  }),
};
