/** One small run of an application without a compose file, whose test makes up its amount. */
import { rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { projectOf } from './support/project.ts';
import { expectFinding } from './support/verdicts.ts';

it.runIf(hasOwnNetworksAnd('redis-server', 'curl'))('--start finds a second debit of a random amount', async () => {
  const project = await projectOf('habits');
  for (const name of ['compose.yaml', 'target.ts']) rmSync(project.file(name));
  writeFileSync(project.file('.env'), 'PORT=8080\nREDIS_URL=redis://localhost:6379\n');
  const report = await project.explore({
    command: 'sh journey.sh debits',
    horizon: '1s',
    failFast: true,
    only: ['lost-response web>*'],
    more: ['--start', 'node api.mjs'],
  });
  expectFinding(report, 'doubled', /value=-2×\$amount/);
  expect(report.exploration.journeys[0]?.sight).toEqual({ writes: 1, seen: 1 });
});
