/**
 * Adds to a counter and reads it. Every read must lie between what was added and what may have been. All additions are
 * positive, because mistakes of both signs cancel: if -1, +3 and -2 are each applied twice, the sum is still right.
 */
import { workloadFrom } from './define.ts';
import { numberOf } from './results.ts';

const readShare = 0.3;
const largest = 5;
const key = 'counter';

export const counter = workloadFrom({
  name: 'counter',
  description: 'Adds to a counter, and reads it.',
  checkers: ['counter', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 10,
  operations: { add: {}, read: { readOnly: true, result: numberOf } },
  next: ({ random }) =>
    random.float() < readShare ? { f: 'read', key } : { f: 'add', key, value: random.int(1, largest) },
  last: [{ f: 'read', key }],
});
