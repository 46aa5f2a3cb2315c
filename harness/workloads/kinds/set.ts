/** Adds numbers to a set, each once, and reads all of it. What was added must be there, and stay. */
import { workloadFrom } from './define.ts';
import { listOf } from './results.ts';

const readShare = 0.1;
const key = 'set';

export const set = workloadFrom({
  name: 'set',
  description: 'Adds elements to a set, and reads all of it now and then and at the end.',
  checkers: ['set', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 10,
  operations: { add: {}, read: { readOnly: true, result: listOf } },
  next: ({ index, random }) => (random.float() < readShare ? { f: 'read', key } : { f: 'add', key, value: index }),
  last: [{ f: 'read', key }],
});
