/**
 * Somebody's own pipeline, in another language: the example store, found wrong where it is wrong, and right where it is
 * right.
 */
import { copyFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasProgram } from './test-support/needs.ts';
import { readTrafficOf, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const example = path.resolve(import.meta.dirname, '../examples/lagging-store');
const load = '--workload registers --time 5 --rate 100 --seed 1';

describe.runIf(hasProgram('python3'))('a store whose followers lag', () => {
  const directory = temporaryDirectory();
  afterAll(() => directory.remove());

  it('is invalid where any node answers reads, and the run can be judged again', async () => {
    // Described by what `harness init` writes.
    expect((await runHarness(directory.path, 'init')).code).toBe(0);
    copyFileSync(path.join(example, 'store.py'), path.join(directory.path, 'store.py'));
    const run = await runHarness(directory.path, `test --target ./target.ts ${load} --json`);
    const { verdict, checkers } = run.report();
    expect({ code: run.code, verdict }, run.stderr).toEqual({ code: 1, verdict: 'invalid' });
    expect(checkers['linearizable']).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringMatching(/no order .* explains .*read\(\)/),
    });
    expect(await runHarness(directory.path, 'check runs/latest')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('read'),
    });
  });

  it('is valid where the primary answers them, through the proxies between the nodes', async () => {
    const run = await runHarness(directory.path, `test ${load} --target-option readFrom=primary --json`, {
      SEAMPROOF_TARGET: path.join(example, 'target.ts'),
    });
    const { verdict, summary, runDirectory } = run.report();
    expect({ code: run.code, verdict, summary }, run.stderr).toEqual({
      code: 0,
      verdict: 'valid',
      summary: 'Every property that was exercised holds: linearizable.',
    });
    const edges = new Set(readTrafficOf(runDirectory).map(({ edge }) => edge));
    expect(edges).toContain('store-2->store-1');
  });
});
