/** An application outside a compose file, while the team's own database and development server run on its ports. */
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import {
  ask,
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from '../test-support/postgresql.ts';
import { startHarness } from '../test-support/whole-run.ts';
import { type Project, patient, projectOf } from './support/project.ts';
import { expectFinding } from './support/verdicts.ts';

const playwright = '../playwright test';
const migrate = 'psql "$DATABASE_URL" -c "create table if not exists orders (id text)"';
const oneTrial = { horizon: '1s', only: ['lost-request web>db INSERT'], failFast: true } as const;

async function projectWith(files: Readonly<Record<string, string>>, port = 3000, projects = '[{}]'): Promise<Project> {
  const project = await projectOf('app-on-host');
  for (const name of ['compose.yaml', 'target.ts']) rmSync(project.file(name));
  symlinkSync(
    path.resolve(import.meta.dirname, '../../node_modules/@playwright'),
    project.file('../node_modules/@playwright'),
  );
  symlinkSync('node_modules/@playwright/test/cli.js', project.file('../playwright'));
  const url = `'http://localhost:${port}'`;
  const all = {
    '.env': 'DATABASE_URL=postgres://ann@localhost/shop',
    'playwright.config.ts': `export default {
      use: { baseURL: ${url} },
      projects: ${projects},
      webServer: { command: 'node --env-file=.env api.mjs', port: ${port}, env: { PORT: ${port} } },
    };`,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(project.file(name), text);
  return project;
}

const spec = (body: string): string => `import { execSync } from 'node:child_process';
  import { test } from '@playwright/test';
  ${body}`;
const orders = "test('orders', async ({ request }) => { await request.post('/' + process.env.SEAMPROOF_ID); });";

const target = `import { application, defineJourney, defineTarget } from 'seamproof';
  const parts = application(new URL('.', import.meta.url), { playwright: 'playwright.config.ts', prepare: '${migrate}' });
  export default defineTarget({ name: 'shop', ...parts, horizon: '1s' });
  export const order = defineJourney({
    name: 'order',
    run: async (t) => void (await t.fetch('/' + t.id('order'), { method: 'POST' })),
    async check(t, { ok }) {
      const rows = await t.sql('db', 'select from orders where id = $1', ['/' + t.id('order')]);
      if (ok && rows.length !== 1) throw new Error('the order is lost');
    },
  });`;

/** The command lines of the processes that have this in their environment. */
function processesWith(mark: string): readonly string[] {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      return readFileSync(`/proc/${pid}/environ`).includes(mark) ? readFileSync(`/proc/${pid}/cmdline`, 'utf8') : [];
    } catch {
      return [];
    }
  });
}

describe.runIf(hasOwnNetworksAnd('curl', 'psql') && findPostgresql())('an application on the host', patient, () => {
  it("is explored without a change of the team's database, server or files", async () => {
    const [data, port] = [await postgresDirectory(), await freePort()];
    let calls = 0;
    const server = createServer((caller) => {
      calls += 1;
      caller.destroy();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const project = await projectWith(
      {
        '.env': `DATABASE_URL=postgres://postgres@localhost:${port}/postgres`,
        'seed.sh': `touch seeded ../backend/seeded; for host in 127.0.0.1 "$PWD/../server"; do
          psql -h "$host" -p ${port} -U postgres -c "create table if not exists seeds (id text)" || true; done`,
        // This also runs while the tests are listed.
        'order.spec.js': spec(`execSync('sh seed.sh'); ${orders}`),
      },
      (server.address() as AddressInfo).port,
    );
    const sockets = project.file('../server');
    for (const folder of [sockets, project.file('../backend')]) mkdirSync(folder);
    chmodSync(sockets, 0o777);
    await createDatabase(data);
    await serveDatabase(data, port, { settings: [`unix_socket_directories=${sockets}`] });
    await ask(port, "create table orders (id text); insert into orders values ('mine')");

    const more = ['--prepare', migrate, '--prepare', 'sh seed.sh && cd ../backend'];
    const report = await project.explore({ ...oneTrial, more, command: playwright });
    expect(await ask(port, "select tablename from pg_tables where schemaname = 'public'")).toBe('orders');
    expect(await ask(port, 'select id from orders')).toBe('mine');
    expect([calls, ['seeded', '../backend/seeded'].map(project.file).filter(existsSync)]).toEqual([0, []]);
    expectFinding(report, 'lost', /orders/);
  });

  it.each([
    ['SIGINT', 'test', migrate],
    ['SIGKILL', 'test', migrate],
    ['SIGINT', 'preparation', 'sleep 987'],
  ] as const)('leaves no process after %s during the %s', async (signal, _, prepare) => {
    const project = await projectWith({ 'journey.sh': 'setsid sleep 987 & curl localhost:3000; wait' });
    const folder = project.file('.');
    const words = ['explore', '--lanes', '1', '--prepare', prepare, '--', 'sh', 'journey.sh'];
    const { child, finished } = startHarness(folder, words, { MARK: folder });
    onTestFinished(() => void child.kill('SIGKILL'));
    const running = () => expect.poll(() => processesWith(`MARK=${folder}`), { timeout: 120_000, interval: 250 });
    await running().toContain(['sleep', '987', ''].join('\0'));
    child.kill(signal);
    await running().toEqual([]);
    await finished;
  });

  it('runs a set-up project once, no teardown, and a serial group as one journey', async () => {
    const files = {
      'before.js': spec("test('logs in', () => { execSync('mkdir session'); });"),
      'after.js': spec("test('logs out', () => { execSync('rmdir session'); });"),
      'order.spec.js': spec(`test('is idle', () => {});
        test.describe.serial('checkout', () => { test('has a session', () => { execSync('ls session'); }); ${orders} });`),
    };
    const projects = `[{ name: 'in', testMatch: 'before.js', teardown: 'out' }, { name: 'out', testMatch: 'after.js' },
      { name: 'all', dependencies: ['in'] }]`;
    const project = await projectWith(files, 3000, projects);
    const only = ['checkout: lost-request web>db INSERT'];
    expectFinding(
      await project.explore({ ...oneTrial, only, more: ['--prepare', migrate], command: playwright }),
      'lost',
    );
  });

  it.runIf(hasOwnNetworksAnd('mariadbd', 'mongod', 'redis-server'))('gets a fresh store for each URL', async () => {
    const project = await projectWith({
      '.env': 'A=mysql://ann:secret@localhost/shop\nB=mongodb://localhost/shop\nC=redis://:secret@[::1]:6390',
      'journey.sh': 'curl -fsX POST "$SEAMPROOF_URL/$SEAMPROOF_ID"',
      'api.mjs': `import { createServer } from 'node:http';
        import Redis from 'ioredis';
        import { MongoClient } from 'mongodb';
        import mysql from 'mysql2/promise';
        const { A, B, C, PORT } = process.env;
        const [sql, mongo, redis] = [mysql.createPool(A), new MongoClient(B).db(), new Redis(C, { family: 6 })];
        await sql.query('create table if not exists orders (id text)');
        createServer(async ({ method, url }, response) => {
          if (method !== 'POST') return response.end();
          await sql.query('insert into orders values (?)', [url]).catch(() => {});
          await mongo.collection('parcels').insertOne({ url });
          await redis.set(url, 'paid');
          response.end();
        }).listen(PORT);`,
    });
    symlinkSync(
      path.resolve(import.meta.dirname, '../../node_modules/mongodb'),
      project.file('../node_modules/mongodb'),
    );
    const report = await project.explore({ ...oneTrial, command: 'sh journey.sh' });
    expect([report.exitCode, report.exploration.journeys[0]?.sight]).toEqual([1, { writes: 3, seen: 3 }]);
  });

  it('starts each entry of webServer, with a proxy between them', async () => {
    const project = await projectWith({
      'order.spec.js': spec(orders),
      'front.mjs': `import { createServer } from 'node:http';
        createServer(async ({ method, url }, response) => {
          if (method === 'POST') await fetch('http://localhost:4000' + url, { method }).catch(() => undefined);
          response.end();
        }).listen(3000, 'localhost');`,
      'playwright.config.ts': `export default { use: { baseURL: 'http://localhost:3000' }, webServer: [
        { name: 'API', command: 'node --env-file=.env api.mjs', port: 4000, env: { PORT: 4000 } },
        { command: 'node front.mjs', url: 'http://localhost:3000' },
      ] };`,
    });
    const flags = { ...oneTrial, only: ['error web>api POST'], more: ['--prepare', migrate] };
    expectFinding(await project.explore({ ...flags, command: playwright }), 'lost', /orders/);
  });

  it('blames no trial for a compilation that outlasts the customer, and names a server action', async () => {
    const project = await projectWith({
      'journey.sh': 'curl -fsm 2 -X POST -H "next-action: a1" "$SEAMPROOF_URL/orders?$SEAMPROOF_ID"',
    });
    mkdirSync(project.file('.next/dev'), { recursive: true });
    for (const name of ['.next/dev/lock', '.next/trace']) writeFileSync(project.file(name), 'mine');
    const more = ['--start', 'node compiling.mjs', '--prepare', migrate];
    const only = ['kill-caller', 'restart', 'journey: lost-response client>web POST /orders'];
    const { verdict, exploration } = await project.explore({ horizon: '1s', only, more, command: 'sh journey.sh' });
    expect([verdict, exploration.endings, exploration.doubts]).toEqual(['valid', [], []]);
    const made = exploration.trials.flatMap(({ name, status }) => (status === 'made' ? name : []));
    expect(made).toContain('journey: lost-response client>web POST /orders (buy)');
    expect(readdirSync(project.file('.next/dev'))).toEqual(['lock']);
    expect(readFileSync(project.file('.next/trace'), 'utf8')).toBe('mine');
  });

  it('runs under load', async () => {
    const project = await projectWith({ 'target.ts': target });
    const line = 'test --target target.ts --nemesis none --rate 3 --time 5';
    const { code, stdout, stderr } = await startHarness(project.file('.'), line).finished;
    expect(code, stdout + stderr).toBe(0);
  });

  it("runs in Vitest's fixture", async () => {
    const project = await projectWith({
      'target.ts': target,
      'order.test.js': `import { seamproof } from 'seamproof/vitest';
        seamproof('./target.ts')('loses an order', async ({ system, expect }) => {
          await system.link('web', 'db').on('INSERT orders').loseRequest();
          for (const id of ['/lost', '/kept']) await fetch(system.url('web') + id, { method: 'POST' });
          await system.settled();
          expect(await system.sql('db', 'select id from orders')).toEqual([{ id: '/kept' }]);
        });`,
    });
    const vitest = path.resolve(import.meta.dirname, '../../node_modules/vitest');
    symlinkSync(vitest, project.file('../node_modules/vitest'));
    const options = { cwd: project.file('.'), reject: false, all: true } as const;
    const { exitCode, all } = await execa(process.execPath, [`${vitest}/vitest.mjs`, 'run'], options);
    expect(exitCode, all).toBe(0);
  });

  it('runs from the target that init writes', async () => {
    const project = await projectWith({ 'journey.sh': 'curl -fsX POST "$SEAMPROOF_URL/$SEAMPROOF_ID"' });
    rmSync(project.file('playwright.config.ts'));
    const init = await startHarness(project.file('.'), ['init', '--start', 'node api.mjs', '--prepare', migrate])
      .finished;
    expect(init.stdout).toMatch(/db +a fresh postgres +\(DATABASE_URL\) +localhost:5432/);
    expectFinding(await project.explore({ ...oneTrial, target: 'target.ts', command: 'sh journey.sh' }), 'lost');
  });
});
