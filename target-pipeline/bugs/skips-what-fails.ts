/**
 * "Log and continue": the consumer acknowledges a batch that it couldn't process, so that the batch doesn't block the
 * next ones. Its events are lost. (Hohpe and Woolf, "Enterprise Integration Patterns", 2003, on invalid-message and
 * dead-letter channels that nobody watches.)
 */
import type { TakeBatch } from '../events/consumer.ts';
import type { Bug } from './bug.ts';

const acknowledgeEvenFailures: TakeBatch = async ({ process, acknowledge }) => {
  await process().catch(() => false);
  return acknowledge();
};

export const skipsWhatFails: Bug = {
  name: 'skips-what-fails',
  description: 'When the consumer fails to process some events, it skips them and continues with the next ones.',
  nemesis: 'error-burst:from=inventory:to=replica:kind=replica-write:key=stock/:durationMs=5000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, takeBatch: acknowledgeEvenFailures }),
};
