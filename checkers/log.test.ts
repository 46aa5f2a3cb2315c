import { expect, it } from 'vitest';
import { checkLog } from './log.ts';
import { type CallRecord, clausesOf, evidenceOf, historyOf } from './test-support/evidence.ts';

const append: CallRecord = { f: 'append', value: 'a', from: 10, to: 15, outcome: 'ok', result: 0 };
const poll = (result: readonly unknown[], at: number): CallRecord => ({
  f: 'poll',
  value: { from: 0 },
  from: at,
  to: at + 5,
  outcome: 'ok',
  result,
});
const judge = (readsMayLag: boolean, ...calls: readonly CallRecord[]) =>
  checkLog(
    evidenceOf({
      history: historyOf(calls),
      target: { readsMayLag },
      windows: [{ name: 'final-reads', from: 100, to: 200 }],
    }),
  );

it('an empty poll skips an entry, unless the target says that reads may lag', () => {
  const calls = [append, poll([], 30), poll([[0, 'a']], 40)];
  expect(clausesOf(judge(false, ...calls))).toEqual(['skipped']);
  expect(judge(true, ...calls).verdict).toBe('valid');
});

it('where reads may lag, only an empty poll of the final reads shows that an entry is lost', () => {
  expect(judge(true, append, poll([], 30)).verdict).toBe('unknown');
  expect(clausesOf(judge(true, append, poll([], 100)))).toEqual(['lost']);
});

it('a lost entry is placed where it was acknowledged, not where it was missed', () => {
  const { evidence, violations } = judge(false, append, poll([], 100));
  expect(evidence[0]).toMatchObject({ operations: [0, 1, 2, 3], data: { originIndex: 1 } });
  expect(violations?.[0]?.operations).toEqual([1]);
});

it('an overwritten entry counts once, however many polls show it', () => {
  const other = { ...append, value: 'b', from: 20, to: 25 };
  const { violations } = judge(false, append, other, poll([[0, 'b']], 30), poll([[0, 'b']], 40));
  expect(violations).toMatchObject([{ clause: 'offset-reused', count: 1, operations: [1] }]);
});
