import { expect, it } from 'vitest';
import { type CallRecord, evidenceOf, historyOf } from '../test-support/evidence.ts';
import { checkSet } from './index.ts';

it('names a doubled element once, however many reads show it, and dates it by its addition', () => {
  const read = (from: number): CallRecord => ({ f: 'read', result: [41, 41], outcome: 'ok', from, to: from + 1 });
  const history = historyOf([{ f: 'add', value: 41, outcome: 'ok', from: 0, to: 1 }, read(2), read(4)]);
  expect(checkSet(evidenceOf({ history }))).toMatchObject({
    summary: 'Element 41 is in the set 2 times. Clients added it 1 time.',
    violations: [{ clause: 'duplicated', count: 1, operations: [1] }],
  });
});
