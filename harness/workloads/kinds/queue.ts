/**
 * Puts values into a queue, each once, and takes them out. At the end it is emptied, so that nothing can hide in it.
 */
import { workloadFrom } from './define.ts';
import type { LastOperation } from './next-operation.ts';

const enqueueShare = 0.5;
const key = 'queue';

function untilEmpty(value: unknown): LastOperation | undefined {
  return value === null ? undefined : { f: 'dequeue', key, followedBy: untilEmpty };
}

export const queue = workloadFrom({
  name: 'queue',
  description: 'Puts values into a queue and takes them out, until it is empty at the end.',
  checkers: ['queue', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 10,
  operations: {
    enqueue: {},
    dequeue: {
      result: (answer) => {
        if (answer === undefined)
          throw new Error('dequeue returned nothing; return the value that came out, or null if the queue is empty');
        return answer;
      },
    },
  },
  next: ({ index, random }) =>
    random.float() < enqueueShare ? { f: 'enqueue', key, value: index } : { f: 'dequeue', key },
  last: [{ f: 'dequeue', key, followedBy: untilEmpty }],
});
