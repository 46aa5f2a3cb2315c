/**
 * The shop finds an order by its idempotency key, and doesn't compare the body. A customer who corrects an order before
 * trying again believes that the correction was accepted. The IETF draft "The Idempotency-Key HTTP Header Field" asks
 * for a fingerprint for this reason.
 */
import type { Bug } from './bug.ts';

export const repeatedKeyOtherOrder: Bug = {
  name: 'repeated-key-other-order',
  description: 'A repeated idempotency key returns the first order, even if the customer asks for something else.',
  nemesis: 'none',
  workload: 'orders',
  caughtBy: 'answers',
  apply: (components) => ({ ...components, customerRules: { ...components.customerRules, isSameRequest: () => true } }),
};
