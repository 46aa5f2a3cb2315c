/**
 * The leader publishes the event first and stores the new state afterwards. If the change fails, the event reports
 * something that never happened. (A dual write; Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 11.)
 */
import type { MakeTransition } from '../saga/index.ts';
import type { Bug } from './bug.ts';

const publishFirst: MakeTransition = async ({ events, publish, store }) => {
  for (const event of events) if (!(await publish(event))) return undefined;
  return store('left-out');
};

export const publishBeforeCommit: Bug = {
  name: 'publish-before-commit',
  description:
    'An event is published before the order changes, so the event is wrong if a customer cancels in between.',
  // The latency leaves customers time to cancel between the event and the state change.
  nemesis: 'latency:from=order:to=replica:requestMs=150:durationMs=10000,kill:targets=leaders',
  workload: 'orders',
  caughtBy: 'causal',
  apply: (components) => ({ ...components, sagaRules: { ...components.sagaRules, makeTransition: publishFirst } }),
};
