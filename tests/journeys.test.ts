/** Journeys under load, through `run`, which is `harness test`. */
import path from 'node:path';
import { type RunOptions, run } from 'seamproof';
import { afterAll, describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { readHistoryOf, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const target = new URL('journeys/target.ts', import.meta.url);
const use = path.join(import.meta.dirname, 'journeys/others.ts');
const test = (options: RunOptions) => run({ target, runsDirectory: directory.path, time: 2, seed: 5, ...options });
const losing = { nemesis: 'lost-response:to=pay.example:count=1:windowMs=2500', time: 6 };

describe.concurrent('journeys under load', () => {
  it('are the workload of a target that has some, and each step is an operation', async () => {
    const { verdict, summary, runDirectory } = await test(losing);
    expect(verdict, summary).toBe('valid');
    const names = new Set(readHistoryOf(runDirectory).map(({ f }) => f));
    expect(names).toEqual(new Set(['POST /login', 'POST /checkout', 'lost-response']));
  });

  it('find the customer who paid twice, also in the stored run', async () => {
    const { summary, exitCode, runDirectory } = await test({ ...losing, use, workload: 'fresh-key' });
    expect([exitCode, summary]).toEqual([1, expect.stringContaining('the customer was charged 2 times')]);
    const again = await runHarness(directory.path, `report ${runDirectory}`);
    expect(again.stdout).toContain('The story of fresh-key');
  });
});

describe('a mistake in a journey', () => {
  it('costs only that journey if it throws, hangs or leaks', async () => {
    const { verdict, summary, checkers } = await test({ use, workload: 'careless' });
    expect(verdict, summary).toBe('valid');
    expect(checkers['journeys']?.summary).toContain('2 ended with an error of their own code');
  });

  const mistakes = [
    ['wrong-check', 'failed (never true), but there had been no fault yet'],
    ['anonymous', 'POST /charges at pay.example carries no id of anonymous'],
    ['misspelt', 'POST /chekout of misspelt fails without faults: 404'],
    ['throwing', 'there is no stand-in pay.exmple'],
    ['blocking', 'lost when their thread ended'],
  ] as const;
  it.each(deep ? mistakes : mistakes.slice(0, 1))('is no violation: %s', async (workload, reason) => {
    expect(await test({ use, workload })).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining(reason),
    });
  });
});
