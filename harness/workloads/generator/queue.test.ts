import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dequeue, emptyQueue, enqueue, type Queue } from './queue.ts';

test('times leave a queue in the order in which they came, and no earlier queue changes', async () => {
  const times = (queue: Queue): number[] =>
    queue.oldest === undefined ? [] : [queue.oldest.time, ...times(dequeue(queue))];
  await fc.assert(
    fc.property(fc.array(fc.boolean()), (steps) => {
      const queues = [{ queue: emptyQueue, expected: [] as number[] }];
      steps.forEach((adds, step) => {
        const { queue, expected } = queues.at(-1) as (typeof queues)[number];
        queues.push(
          adds
            ? { queue: enqueue(queue, step), expected: [...expected, step] }
            : { queue: dequeue(queue), expected: expected.slice(1) },
        );
      });
      for (const { queue, expected } of queues) {
        expect(times(queue)).toEqual(expected);
        expect(queue.length).toBe(expected.length);
      }
    }),
  );
});
