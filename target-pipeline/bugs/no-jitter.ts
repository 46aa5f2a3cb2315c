import type { Bug } from './bug.ts';

/**
 * Without jitter, clients that failed together retry together, in waves (Brooker, "Exponential Backoff And Jitter",
 * 2015).
 */
export const noJitter: Bug = {
  name: 'no-jitter',
  description: 'The back-off is exponential but not random, so requests that failed together are retried together.',
  nemesis: 'retry-storm',
  workload: 'orders',
  caughtBy: 'bounded-retries',
  apply: (components) => ({
    ...components,
    retryLayer: {
      ...components.retryLayer,
      createBackoff:
        ({ baseMs, capMs }) =>
        (retry) =>
          Math.min(capMs, baseMs * 2 ** (retry - 1)),
    },
  }),
};
