/**
 * The leader stores the new state first and publishes the event afterwards. If it dies in between, the event is lost.
 * This is one of two ways in which a dual write fails; a transactional outbox prevents it (Richardson, "Microservices
 * Patterns", 2018, section 3.3.7).
 */
import type { MakeTransition } from '../saga/index.ts';
import type { Bug } from './bug.ts';

const publishLast: MakeTransition = async ({ events, publish, store }) => {
  const record = await store('left-out');
  for (const event of events) {
    if (record?.transitions.some(({ hlc }) => hlc === event.hlc)) await publish(event);
  }
  return record;
};

export const publishAfterCommit: Bug = {
  name: 'publish-after-commit',
  description: 'An event is published only after the order has changed, so a crash between the two loses the event.',
  nemesis: 'latency:from=order:to=replica:requestMs=100:durationMs=15000,kill:targets=leaders',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, sagaRules: { ...components.sagaRules, makeTransition: publishLast } }),
};
