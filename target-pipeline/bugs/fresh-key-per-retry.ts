/**
 * The client makes the key when it sends a request, not when the saga plans the step. So every attempt gets a new key.
 * In 2012 Knight Capital's router sent the same child orders again and again, because nothing told it that they were
 * already filled (SEC release 34-70694, 2013).
 */
import type { Bug } from './bug.ts';

export const freshKeyPerRetry: Bug = {
  name: 'fresh-key-per-retry',
  description: 'Each retry of a request gets a new idempotency key, so its receiver takes it for a new request.',
  nemesis: 'lost-response:to=payment',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({
    ...components,
    keyOfAttempt: ({ planned, attempt, round }) => `${planned}~${round}.${attempt}`,
  }),
};
