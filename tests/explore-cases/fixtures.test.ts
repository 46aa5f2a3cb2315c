/** One small run of `harness test` whose command can have only one customer at a time. */
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { startHarness } from '../test-support/whole-run.ts';
import { projectOf } from './support/project.ts';

it.runIf(hasOwnNetworksAnd('redis-server', 'curl'))('a command hides no second charge by cleaning up', async () => {
  const project = await projectOf('cleans-up');
  const { code, stdout } = await project.test({
    command: './journey.sh by-store',
    horizon: '1s',
    options: { BUG: 'pay' },
    more: ['--nemesis', 'lost-response:from=api:to=cache,retry-storm', '--fail-fast'],
  });
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/Customers come one at a time.*DOUBLED.*cache\/paid/);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/retry storms are untested, because/i);
  expect(code, stdout).toBe(1);

  // Such a run has no rate.
  const shrunk = await startHarness(project.file('.'), 'shrink runs/latest --runs 1 --max-runs 1'.split(' ')).finished;
  expect(shrunk.code, shrunk.stdout + shrunk.stderr).toBe(0);
});
