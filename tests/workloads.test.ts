/**
 * Every workload for any store: found right where the store keeps its promise, and wrong by its own checker where it
 * doesn't.
 */
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'test-support/promises-target.ts');
/** The workload, and the checker that judges it. */
const judges = {
  registers: 'linearizable',
  bank: 'bank',
  set: 'set',
  counter: 'counter',
  queue: 'queue',
  log: 'log',
  lock: 'lock',
  'unique-ids': 'unique-ids',
};

describe.concurrent.each(Object.entries(judges))('%s', (workload, checker) => {
  const directory = temporaryDirectory();
  afterAll(() => directory.remove());

  it.each([
    ['kept', 0, 'valid'],
    ['broken', 1, 'invalid'],
  ] as const)('finds a promise that is %s', async (promises, code, verdict) => {
    const run = await runHarness(
      directory.path,
      `test --target ${target} --workload ${workload} --target-option promises=${promises} --time 3 --rate 60 --seed 1 --json`,
    );
    const report = run.report();
    expect(
      { code: run.code, verdict: report.verdict, [checker]: report.checkers[checker]?.verdict },
      `${run.stderr}${report.summary}`,
    ).toEqual({
      code,
      verdict,
      [checker]: verdict,
    });
  });
});
