/**
 * The shop takes an order for finished as soon as it is stored. So a customer who waits for the end is not told whether
 * it succeeded.
 */
import type { Bug } from './bug.ts';

export const answersBeforeTheEnd: Bug = {
  name: 'answers-before-the-end',
  description: 'A customer who waits for the end of an order gets an answer as soon as the order is stored.',
  nemesis: 'none',
  workload: 'orders',
  caughtBy: 'answers',
  apply: (components) => ({ ...components, customerRules: { ...components.customerRules, hasEnded: () => true } }),
};
