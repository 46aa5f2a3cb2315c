/**
 * Seeded bugs in whole runs: each is caught by the checker it names, and the reference under the same faults is not
 * accused.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { oracle } from '../checkers/linearizable/test-support/oracle.ts';
import { casRegister } from '../checkers/models/register.ts';
import type { RunVerdict } from '../core/history/index.ts';
import { bugs } from '../target-pipeline/bugs/index.ts';
import { deep } from './test-support/cases.ts';
import { nodesLeft, readHistoryOf, runExpecting, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const slowReplicas = 'latency:to=replica:kind=replica-write:jitterMs=400:durationMs=10000';

/** What these notice is shown with what else is told of their runs. */
const shownIn: Readonly<Record<string, string>> = {
  fencing: 'a test below',
  'bounded-retries': 'retry-storm.test.ts',
  linearizable: 'the last test below',
};

/** The others have golden evidence, and most of their bugs have a scenario on virtual time. */
const inEveryCommit: readonly string[] = ['exactly-once'];

/**
 * One for each other checker that a bug names: enough to see that every one of them notices in a whole run.
 * `harness bugs` runs them all.
 */
const oneForEachChecker = [...new Set(bugs.map(({ caughtBy }) => caughtBy))]
  .filter((checker) => !(checker in shownIn) && (deep || inEveryCommit.includes(checker)))
  .flatMap((checker) => bugs.find((bug) => bug.caughtBy === checker) ?? []);

describe.each(oneForEachChecker)('$name under $nemesis', ({ name, workload, nemesis, caughtBy }) => {
  it(`is caught by ${caughtBy}`, async () => {
    const run = await runHarness(
      directory.path,
      `test --workload ${workload} --nemesis ${nemesis} --time 25 --seed 21 --bug ${name} --json`,
    );
    const { checkers, summary } = run.report();
    expect({ code: run.code, verdict: checkers[caughtBy]?.verdict, summary }).toEqual({
      code: 1,
      verdict: 'invalid',
      summary: expect.stringContaining(caughtBy),
    });
  });
});

if (deep)
  describe.each([
    { workload: 'registers', nemesis: slowReplicas },
    { workload: 'stock', nemesis: 'latency:from=order:to=payment:responseMs=600' },
  ])('the reference with $workload under $nemesis', ({ workload, nemesis }) => {
    it('is valid', async () => {
      const run = await runExpecting(
        'valid',
        directory.path,
        `test --workload ${workload} --nemesis ${nemesis} --time 20 --seed 22 --json`,
      );
      expect(run.report().summary).toMatch(/^Every property that was exercised holds/);
      expect(run.code).toBe(0);
      expect(nodesLeft(directory.path)).toEqual([]);
    });
  });

it('the reference makes one refund although a lost response has it requested twice', async () => {
  const fault = 'lost-response:to=payment:name=POST*refund:count=1';
  const run = await runExpecting(
    'valid',
    directory.path,
    `test --nemesis ${fault} --time 20 --rate 15 --seed 24 --json`,
  );
  const { verdict, summary, runDirectory } = run.report();
  expect(verdict, summary).not.toBe('invalid');
  // Under a fault that is aimed by name, the checker judges all the same, but only its violations count.
  const { checkers, notExercised }: RunVerdict = JSON.parse(
    readFileSync(path.join(runDirectory, 'verdict.json'), 'utf8'),
  );
  expect({ ...notExercised, ...checkers }['exactly-once']?.examined['provenRefunds']).toBeGreaterThan(0);
});

describe('pause-leader against a replica that skips the fence', () => {
  it('is invalid, and names the replica, the key and both tokens', async () => {
    const run = await runHarness(
      directory.path,
      'test --nemesis pause-leader --time 20 --seed 12 --bug fence-one-replica-skips --json',
    );
    expect(run.code).toBe(1);
    const { fencing } = run.report().checkers;
    expect(fencing?.verdict).toBe('invalid');
    const violation = fencing?.evidence.find(({ kind }) => kind === 'violation');
    expect(violation?.data).toMatchObject({
      replica: 'replica-2',
      key: expect.stringMatching(/^(order|log|payment|stock|lease)\//),
      token: expect.any(Number),
      higherToken: expect.any(Number),
    });
    const { token, higherToken } = { token: 0, higherToken: 0, ...violation?.data };
    expect(higherToken).toBeGreaterThan(token);
  });
});

if (deep)
  describe('read-no-write-back with --fail-fast', () => {
    it('is caught by linearizable, which ends a run of ten minutes there, with the operations that contradict each other', async () => {
      const run = await runHarness(
        directory.path,
        `test --workload registers --nemesis ${slowReplicas} --time 10m --seed 23 --bug read-no-write-back --fail-fast --json`,
      );
      expect(run.code).toBe(1);
      expect(run.stderr).toContain('stopped early');
      const { checkers, runDirectory } = run.report();
      const named =
        checkers['linearizable']?.evidence.find(({ data }) => data?.['core'] !== undefined)?.operations ?? [];
      // Their number depends on chance. It is one if a read saw the value of a cas that failed in the end.
      const operations = readHistoryOf(path.resolve(directory.path, runDirectory)).filter(({ index }) =>
        named.includes(index),
      );
      expect(oracle(operations, casRegister)).toBe(false);
      expect(nodesLeft(directory.path)).toEqual([]);
    });
  });
