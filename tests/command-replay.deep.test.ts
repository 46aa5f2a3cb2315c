import { rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { patient, projectOf } from './explore-cases/support/project.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { startHarness } from './test-support/whole-run.ts';

it.runIf(hasOwnNetworksAnd('curl', 'psql') && findPostgresql())(
  'prepares a scaled application once, and replays it without its target',
  patient,
  async () => {
    const { file } = await projectOf('base');
    rmSync(file('compose.yaml'));
    writeFileSync(file('.env'), 'DATABASE_URL=postgres://app:secret@localhost:5432/app\n');
    // A second run of the schema would fail.
    const prepare = 'psql -v ON_ERROR_STOP=1 $DATABASE_URL -f schema.sql';
    const system = ['--start', 'PORT=8080 node api.mjs', '--prepare', prepare, '--scale', 'web=2'];
    const load = '--time 8 --rate 2 --horizon 2 -- sh journey.sh'.split(' ');
    const first = await startHarness(file('.'), ['test', ...system, ...load]).finished;
    rmSync(file('runs/.targets'), { recursive: true, force: true });
    const second = await startHarness(file('.'), ['replay', 'runs/latest']).finished;
    for (const { code, stdout, stderr } of [first, second]) {
      expect(code, stdout + stderr).toBe(0);
      expect(stdout).toMatch(/Tested +base, with the command sh journey.sh/);
      expect(stdout).toMatch(/--scale web=2 --start .* -- sh journey.sh/);
    }
  },
);
