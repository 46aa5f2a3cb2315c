/** Projects as users have them: their ports, their stores, and what their services expect of a container. */
import { readdirSync, statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasProgram } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient, projectOf } from './support/project.ts';
import { expectVerdict } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a correct service is valid', patient, () => {
  it('beside a table of 500,000 rows', async () => {
    expectVerdict(await explore('big-tables'), 'valid');
  });

  it.runIf(hasProgram('pgbouncer'))('behind PgBouncer, which is no second store', async () => {
    expectVerdict(await explore('pgbouncer-own-reads'), 'valid');
  });

  it('if its Dockerfile exposes the port of a debugger first', async () => {
    expectVerdict(await explore('expose-first-port', { only: ['lost-response api>db'] }), 'valid');
  });

  it.runIf(hasProgram('redis-server'))('with the accept file that an earlier version has printed', async () => {
    const report = await explore('accept-file-of-aa1cd9d', { only: ['kill-caller api>db INSERT orders'] });
    expectVerdict(report, 'valid');
    expect(report.exploration.endings.map(({ ruling }) => ruling?.is)).toEqual(['accepted', 'accepted']);
  });

  it.each([
    ["a folder to write to, and the user's own stays as it was", 'folder'],
    ['the collation of POSTGRES_INITDB_ARGS', 'collation'],
    ['room for a Unix socket in HOME', 'socket'],
    ['nothing of its container', 'nothing'],
  ])('if it needs %s', async (_, MODE) => {
    const project = await projectOf('process-environment');
    const files = project.file('files');
    const { mode } = statSync(files);
    expectVerdict(await project.explore({ options: { MODE }, only: ['lost-request api>db'] }), 'valid');
    expect([readdirSync(files), statSync(files).mode]).toEqual([['notes.txt'], mode]);
  });
});

describe.runIf(hasOwnNetworksAnd())('a service', patient, () => {
  it('that crashes without a fault is unknown, also if it is restarted', async () => {
    const report = await explore('crash-without-fault', { only: ['lost-response api>'] });
    expect(report).toMatchObject({ verdict: 'unknown', exitCode: 2 });
    expect(report.exploration.doubts).toContainEqual(expect.stringMatching(/\bapi\b.*\b3\b/));
  });

  it('that lists no port is not valid, and the user is told what to expose', async () => {
    const project = await projectOf('no-port');
    const { code, stdout, stderr } = await project.run({ target: 'retrying.ts', more: ['--quiet'] });
    expect(code).toBeOneOf([1, 2, 4, 64]);
    expect(stdout + stderr).toMatch(/8082|expose/);
  });
});
