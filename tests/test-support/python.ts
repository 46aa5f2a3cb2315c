/** Python, for tests that run the example store. */
import { spawnSync } from 'node:child_process';

/** Whether it is here, after saying so if it isn't. With `CI_REQUIRE_ALL=1` that is an error. */
export function hasPython(): boolean {
  if (spawnSync('python3', ['--version']).error === undefined) return true;
  if (process.env['CI_REQUIRE_ALL'] === '1') throw new Error('CI_REQUIRE_ALL=1, but there is no python3 to run the example store');
  console.warn('Skipped: the tests of the example store need python3.');
  return false;
}
