import { expect, it } from 'vitest';
import { parseLine } from '../../../checkers/effects/index.ts';
import { retryMarksIn } from './retry-marks.ts';

const effectsOf = (lines: readonly string[]) => lines.map((line) => ({ ...parseLine(line), kind: 'rows' as const }));
const payout = 'payouts cents=500';

function marksIn(usual: readonly string[], retried: readonly string[]): readonly string[] {
  return retryMarksIn({
    usual: effectsOf([...usual, payout]),
    path: effectsOf(['jobs n=0 step=new', 'jobs n=1 step=running holder=*', ...usual]),
    retried: effectsOf(retried),
    final: effectsOf(retried),
    isOfClaim: (table) => table !== 'payouts' && table !== 'alerts',
  });
}

it.each([
  ['a count', 'jobs n=1', 'jobs n=2', ['jobs.n']],
  [
    'a count of retries, and the error',
    'jobs retry_count=0',
    'jobs retry_count=1 why=expired',
    ['jobs.retry_count', 'jobs.why'],
  ],
  ['a later deadline', 'jobs until=+30s', 'jobs until=+35s', ['jobs.until']],
  ['credits', 'jobs credits_used=1', 'jobs credits_used=2', []],
  ['a balance', 'jobs balance=-5 n=1', 'jobs balance=-10 n=2', []],
  ['another outcome', 'jobs n=1 note=sent', 'jobs n=2 note=skipped', []],
  ['a value that is missing', 'jobs n=1 file=*', 'jobs n=2', []],
  ['a lock that stays', 'jobs n=1', 'jobs locked_by=main n=2', ['jobs.n']],
  ['unfinished work', 'jobs n=1', 'jobs n=2 holder=*', []],
])("in the job's own row, %s: %s and %s leave out %j", (_, usual, retried, marks) => {
  expect(marksIn([usual], [retried, payout])).toEqual(marks);
});

it.each([
  ['an abandoned run', ['runs ended=*'], 'runs', ['runs']],
  ['a log of equal rows', ['job_attempts at=*'], 'job_attempts at=*', ['job_attempts']],
  ['an equal row that may be an effect', ['tickets at=*'], 'tickets at=*', []],
  ['a fee of the claim', ['fees cents=5 try=1'], 'fees cents=5 try=2', []],
  ['a charge of the claim', ['charges try=1'], 'charges try=2', []],
  ['a lease', [], 'locks expires_at=*', ['locks']],
  ['a lock without an end', [], 'locks taken_at=*', []],
  ['a row that the claim has not written', [], 'alerts', []],
])('%s beside %j: %s leaves out %j', (_, usual, extra, marks) => {
  expect(marksIn(usual, [...usual, extra, payout])).toEqual(marks);
});

it('learns nothing from a customer who lacks an effect', () => {
  expect(marksIn(['jobs n=1'], ['jobs n=2'])).toEqual([]);
});

it.each([
  ['shipments', []],
  ['job_runs', ['job_runs']],
])('if the stale worker completes its row in %s, that leaves out %j', (table, marks) => {
  const [begun, done] = [`${table} step=begun`, `${table} step=done`];
  const [usual, retried, final] = [[done], [begun, done], [done, done]].map(effectsOf) as never[];
  expect(
    retryMarksIn({ usual, retried, final, path: effectsOf([begun, done]), isOfClaim: () => true } as never),
  ).toEqual(marks);
});
