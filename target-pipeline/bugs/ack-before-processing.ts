/**
 * The consumer commits its offset when it fetches a batch, not when it has processed it. So each event is processed at
 * most once, and some never. A Kafka consumer with automatic commits loses events in this way when it crashes (Kreps
 * and others, Kafka documentation, "Message Delivery Semantics").
 */
import type { TakeBatch } from '../events/consumer.ts';
import type { Bug } from './bug.ts';

const acknowledgeFirst: TakeBatch = async ({ process, acknowledge }) => {
  if (!(await acknowledge())) return false;
  await process();
  return true;
};

export const ackBeforeProcessing: Bug = {
  name: 'ack-before-processing',
  description:
    'The consumer commits its offset before it processes the events, so a crash in between loses these events.',
  // The response to each commit of the offset is slowed down. So nearly every crash comes between the commit and the
  // first effect.
  nemesis:
    'latency:from=inventory:to=replica:kind=replica-write:key=offset/:responseMs=600:durationMs=12000,kill:targets=inventory',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, takeBatch: acknowledgeFirst }),
};
