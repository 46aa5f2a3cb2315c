/** Systems of several services start as they are, without settings for the harness. */
import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { findPostgresql } from '../test-support/postgresql.ts';
import { type Project, patient, projectOf } from './support/project.ts';
import { expectFinding } from './support/verdicts.ts';

const flags = { command: 'sh journey.sh', horizon: '1s' };
const imports = "import { db, saveOrder } from '../lib/db.mjs'; import { serve, serveOrders } from '../lib/serve.mjs';";

async function projectWith(files: Readonly<Record<string, string>>): Promise<Project> {
  const project = await projectOf('app-on-host');
  rmSync(project.file('target.ts'));
  for (const [name, text] of Object.entries({ 'api.mjs': "import '../base/api.mjs';", ...files }))
    writeFileSync(project.file(name), name.endsWith('.mjs') ? imports + text : text);
  return project;
}

describe.runIf(findPostgresql() !== undefined && hasOwnNetworksAnd('curl'))('several processes', patient, () => {
  it('migrate one after the other under --scale', async () => {
    const project = await projectWith({
      'compose.override.yaml': 'services: { worker: { build: ., command: node worker.mjs, depends_on: [db] } }',
      'worker.mjs': `await db.query('create table if not exists payouts (id text); select pg_sleep(4)');
        setInterval(() => db.query('select from payouts').catch(() => {}), 200);`,
    });
    const report = await project.explore({ ...flags, only: ['lost-request api>db'], more: ['--scale', 'worker=2'] });
    expect(report.verdict).toBe('valid');
  });

  it('call each other through a proxy, at a port of localhost that only their code names', async () => {
    const project = await projectWith({
      'compose.override.yaml': 'services: { api: { profiles: [never] } }',
      Procfile: 'web: PORT=8080 node api.mjs\nbilling: node billing.mjs',
      'api.mjs': "serveOrders((id) => fetch('http://localhost:50051/' + id, { method: 'POST' }).catch(() => {}));",
      'billing.mjs': `import { createServer } from 'node:http';
        createServer(({ url }, response) => saveOrder(url.slice(1)).then(() => response.end())).listen(50051, 'localhost');`,
    });
    expectFinding(await project.explore({ ...flags, only: ['error web>billing'], failFast: true }), 'lost');
  });

  it('are told apart when $SEAMPROOF_URL points at the wrong one', async () => {
    const project = await projectWith({
      'compose.override.yaml': `services:
        api: { ports: ['23411:8080'] }
        admin: { build: ., command: node admin.mjs, ports: ['23412:8080'], depends_on: [api] }`,
      'admin.mjs': 'serve({});',
      'journey.sh': 'curl -fsS -X POST "$SEAMPROOF_URL/orders"',
    });
    const { stdout, stderr } = await project.test(flags);
    expect((stdout + stderr).replace(/\s+/g, ' ')).toContain('points at admin, not at api (localhost:23411)');
  });
});
