/** An application and its test agree on a port that only their code names, and no variable names the database. */
import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { type Flags, type Project, patient, projectOf } from './support/project.ts';

const database = 'DATABASE_URL=postgres://postgres@localhost/postgres';
const flagsFor = (start: string, command = 'node suite.mjs'): Flags => ({
  command,
  horizon: '1s',
  more: ['--start', start],
});
const only = ['lost-request*INSERT notes'];

async function bareProject(): Promise<Project> {
  const project = await projectOf('own-port');
  for (const name of ['compose.yaml', 'target.ts']) rmSync(project.file(name), { force: true });
  return project;
}

describe.runIf(hasOwnNetworksAnd('psql'))('a failed start', patient, () => {
  it('gets a fresh database and the port at which the application listens, and prints one report', async () => {
    const report = await (await bareProject()).explore({ ...flagsFor('node api.mjs'), only });
    expect(report.verdict).toBe('valid');
  });

  it('gets the profile that has the database, and the port that the test calls', async () => {
    const project = await bareProject();
    const db =
      'image: postgres, ports: ["5432:5432"], profiles: [pg], environment: { POSTGRES_HOST_AUTH_METHOD: trust }';
    writeFileSync(project.file('compose.yaml'), `services: { db: { ${db} } }`);
    const { code, stderr } = await project.run({ ...flagsFor('OBEYS_PORT=yes node api.mjs'), only });
    expect(stderr).toMatch(/restarting as: .*PORT=23471 COMPOSE_PROFILES=pg /);
    expect(code).toBe(0);
  });

  it('under load too, ends with a script if the tests never call the application', async () => {
    const { code, stderr } = await (await bareProject()).test(flagsFor(`${database} PORT=23471 node api.mjs`, 'true'));
    expect(stderr).toMatch(/never called your application.*curl .*npx harness test .* -- sh journey\.sh\n$/s);
    expect(code).toBe(4);
  });
});
