/** Fixes that repair only the trial at which `--fail-fast` has stopped. */
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { runHarness } from '../test-support/whole-run.ts';
import { patient, projectOf } from './support/project.ts';

it.runIf(hasOwnNetworksAnd('psql'))('only a fix of the whole step is called fixed', patient, async () => {
  const project = await projectOf('recheck-half-fix');
  const deploy = (fix: string) => writeFileSync(project.file('start.sh'), `FIX=${fix} exec node web.mjs\n`);
  const recheck = (fix: string) => {
    deploy(fix);
    return runHarness(project.file('.'), 'explore --recheck all --lanes 1');
  };
  deploy('off');
  await project.explore({ command: 'sh journey.sh', horizon: '1s', failFast: true, more: ['--start', 'sh start.sh'] });
  for (const fix of ['half', 'swallow']) expect((await recheck(fix)).code, fix).toBeOneOf([1, 2]);
  expect(await recheck('on')).toMatchObject({ code: 0, stdout: expect.stringContaining('FIXED') });
});
