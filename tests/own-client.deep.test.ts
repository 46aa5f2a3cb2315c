/** A client of the user's own that does everything wrong. It costs single operations, never the run or its evidence. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

interface Line {
  readonly type: string;
  readonly value: unknown;
  readonly error?: { readonly code: string };
}

it('has an unknown outcome where it throws, hangs, blocks its thread, fills the memory or ends the thread, and goes on', async () => {
  const target = path.join(import.meta.dirname, 'test-support/misbehaving-target.ts');
  const run = await runHarness(
    directory.path,
    `test --target ${target} --workload acts --time 20 --seed 1 --target-option given=2 --json`,
  );
  const report = run.report();
  expect({ code: run.code, summary: report.summary }, run.stderr).toEqual({
    code: 0,
    summary: 'Every property that was exercised holds: assertions, counted.',
  });
  const lines = readFileSync(path.join(report.runDirectory, 'history.jsonl'), 'utf8').trim().split('\n');
  const ends = lines.map((line) => JSON.parse(line) as Line).filter(({ type }) => type !== 'invoke');
  const endOf = (value: number): string | undefined => {
    const end = ends.find((each) => each.value === value);
    return end === undefined ? undefined : `${end.type} ${end.error?.code ?? ''}`.trim();
  };
  expect(Object.fromEntries([1, 3, 5, 7, 9, 11].map((value) => [value, endOf(value)]))).toEqual({
    1: 'info timeout',
    3: 'info unexpected-response',
    5: 'info timeout',
    7: 'fail refused',
    9: 'ok',
    11: 'info unexpected-response',
  });
  // Without it, a read that throws during a fault would make the run unknown.
  expect(ends.find(({ value }) => value === 3)?.error).toMatchObject({ thrownWhile: 'connected' });
  // The thread may be found blocked before or after the deadline of the operation.
  for (const value of [15, 40, 60]) expect(endOf(value), run.stderr).toMatch(/^info (client-failed|timeout)$/);
  expect(ends.at(-1)).toMatchObject({ type: 'ok' });
  expect(run.stderr).toContain('its code blocked it');
  expect(run.stderr).toContain('nobody listens');
  // What a client prints must not mix with the results of the harness.
  expect(readFileSync(path.join(report.runDirectory, 'client.log'), 'utf8')).toContain('initial: {"ready":true}');
});
