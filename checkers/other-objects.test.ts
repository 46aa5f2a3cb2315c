/** Several workloads have an operation `read`. Each checker must leave the objects of the others alone. */
import { expect, it } from 'vitest';
import { checkBank } from './bank.ts';
import { linearizableChecker } from './linearizable/index.ts';
import { type CallRecord, evidenceOf, historyOf, noLimits } from './test-support/evidence.ts';

const call = (f: string, value: unknown, from: number, result: unknown, key?: string): CallRecord => ({
  f,
  value,
  from,
  to: from + 5,
  outcome: 'ok',
  result,
  ...(key === undefined ? {} : { key }),
});

it('reads of a set are no reads of a register', async () => {
  const history = historyOf([call('add', 1, 10, 1, 'set'), call('read', null, 20, [1], 'set')]);
  expect(linearizableChecker.applies?.(evidenceOf({ history }))).toBe(false);
  expect(await linearizableChecker.check(evidenceOf({ history }), noLimits)).toMatchObject({ verdict: 'unknown' });
});

it('a bank is held to the money with which it began, although most reads miss the same amount', () => {
  const reads = [20, 19, 19, 19].map((total, at) => call('read', null, 20 + 10 * at, { a: 10, b: total - 10 }));
  const history = historyOf([call('transfer', { from: 'a', to: 'b', amount: 1 }, 10, null), ...reads]);
  const { evidence } = checkBank(evidenceOf({ history, initial: { a: 10, b: 10 } }));
  expect(evidence.map(({ summary }) => summary)).toEqual(
    Array(3).fill('A read shows a total of 19, but the accounts began with 20.'),
  );
});
