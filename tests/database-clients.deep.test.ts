/**
 * A database that clients call in its own protocol, with `client: redis({ … })`. For PostgreSQL, CI runs
 * `examples/run-all`.
 */
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { type FinishedRun, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const examples = path.resolve(import.meta.dirname, '../examples');
const directory = temporaryDirectory();
afterAll(() => directory.remove());

const run = (target: string, rest: string): Promise<FinishedRun> =>
  runHarness(directory.path, `test --target ${examples}/${target}.ts --seed 3 --json ${rest}`);

it.runIf(hasOwnNetworksAnd('redis-server'))('Redis loses what a primary confirmed while it was cut off', async () => {
  const finished = await run(
    'redis-sentinel/target',
    '--workload set --time 14 --nemesis partition:targets=redis-1:durationMs=8000',
  );
  const { verdict, checkers } = finished.report();
  expect(verdict, finished.stderr).toBe('invalid');
  expect(checkers['set']?.summary).toMatch(/lost/);
});
