import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { testCatalogue } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { findTarget } from '../../system/index.ts';
import { callsFor } from '../../workloads/client/index.ts';
import { missingIn } from '../../workloads/kinds/index.ts';
import { registers } from '../../workloads/kinds/registers.ts';
import type { LightContext } from '../command.ts';
import { initCommand } from './init.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-init-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

async function init(file?: string, kind?: string, flags: object = {}): Promise<string> {
  let printed = '';
  const io: LightContext['io'] = {
    stdout: (text) => {
      printed += text;
    },
    stderr: (text) => io.stdout(text),
    isTty: false,
    colour: false,
    signal: new AbortController().signal,
    announceRunDirectory: () => undefined,
    observe: () => Promise.reject(new Error('not needed')) as never,
  };
  await initCommand.run(
    { ...(file === undefined ? {} : { file }), ...(kind === undefined ? {} : { kind }), ...flags },
    {
      io,
      environment: { PATH: directory, DOCKER_HOST: `unix://${directory}/engine.sock` },
      workingDirectory: directory,
      known: {
        commands: [],
        catalogue: testCatalogue,
        models: [],
        formats: [],
        linearizableWorkloads: [],
        completionScripts: { bash: '', zsh: '', fish: '' },
      },
      loadRegistry: () => Promise.reject(new Error('not needed')),
    },
  );
  return printed;
}

describe('harness init', () => {
  it('writes a target that loads without changes and supports the workload registers, and says what to do next', async () => {
    expect(await init()).toContain('npx harness test --target ./target.ts --workload registers');
    const { requests = {} } = await findTarget(path.join(directory, 'target.ts'), registry);
    expect(missingIn(requests, registers)).toEqual([]);
  });

  it('writes the file that docs/reference/target.md shows, which is also valid JavaScript', async () => {
    await init('shop.mjs');
    expect((await findTarget(path.join(directory, 'shop.mjs'), registry)).name).toBe('my-store');
    const page = readFileSync(path.resolve(import.meta.dirname, '../../../docs/reference/target.md'), 'utf8');
    expect(page).toContain(readFileSync(path.join(directory, 'shop.mjs'), 'utf8'));
  });

  it.each([
    ['postgresql', 'bank'],
    ['redis', 'set'],
    ['other', 'registers'],
  ])('writes a target for the kind %s that can perform the workload that it names', async (kind, workload) => {
    expect(await init(undefined, kind)).toContain(`--workload ${workload}`);
    const target = await findTarget(path.join(directory, 'target.ts'), registry);
    const found = registry.workloads.find(({ name }) => name === workload);
    expect(found === undefined ? undefined : missingIn(callsFor(target, found)?.operations ?? {}, found)).toEqual([]);
  });

  it('names the kinds that there are', async () => {
    await expect(init(undefined, 'postgres')).rejects.toMatchObject({ problem: { advice: '--kind postgresql' } });
  });

  it("falls back on a template if the application's files can't be used, unless a flag asks for them", async () => {
    writeFileSync(path.join(directory, 'Procfile'), 'web: serve -p 4000\napi: serve -p 4000');
    await expect(init(undefined, undefined, { prepare: 'migrate' })).rejects.toThrow(/would both listen/);
    expect(await init()).toMatch(/^note: web and api would both listen.*--workload registers/s);
  });

  it('never overwrites a file', async () => {
    writeFileSync(path.join(directory, 'target.ts'), 'mine');
    await expect(init()).rejects.toMatchObject({ problem: { happened: 'target.ts already exists' } });
    expect(readFileSync(path.join(directory, 'target.ts'), 'utf8')).toBe('mine');
  });

  it.each(['shop', 'shop.py', 'nowhere/shop.ts'])('rejects %s, which no run could load', async (file) => {
    await expect(init(file)).rejects.toMatchObject({ problem: { code: 'invalid-value' } });
  });
});

describe('the .gitignore after harness init', () => {
  const ignored = (): string => readFileSync(path.join(directory, '.gitignore'), 'utf8');

  it.each([
    ['*.pyc', '*.pyc\n/runs/\n/node_modules/\n'],
    ['node_modules\r\n', 'node_modules\r\n/runs/\n'],
    ['runs/\n/node_modules', 'runs/\n/node_modules'],
  ])('keeps %j, and gets the lines that it lacks', async (before, after) => {
    mkdirSync(path.join(directory, 'node_modules'));
    writeFileSync(path.join(directory, '.gitignore'), before);
    await init();
    expect(ignored()).toBe(after);
  });

  it('gets nothing that git ignores already', async () => {
    execFileSync('git', ['init', '-q', directory]);
    writeFileSync(path.join(directory, '.gitignore'), 'run*\n');
    await init();
    expect(ignored()).toBe('run*\n');
  });

  it("doesn't hide a folder runs of the user's own", async () => {
    mkdirSync(path.join(directory, 'runs'));
    expect(await init()).toContain('--runs-directory');
    expect(ignored).toThrow('ENOENT');
  });
});

describe('harness init beside a compose file', () => {
  const write = (services: string, name = 'compose.yaml'): void =>
    writeFileSync(path.join(directory, name), `services: { ${services} }`);
  const api = "api: { build: ., command: ./api, ports: ['8080:80'] }";

  it('begins with the command that needs no target, and says when to explore', async () => {
    write(api);
    expect(await init()).toMatch(/^.*\n\n {2}npx harness test -- sh order.sh\n\nUse `harness explore` instead/);
    expect(await init('app.ts', undefined, { start: 'node api.js' })).toContain(
      "npx harness test --start 'node api.js' -- sh order.sh",
    );
    expect(await init('store.ts', 'redis')).toMatch(/^Wrote store.ts/);
  });

  it('writes a target that finds the file from its own folder, with a journey', async () => {
    write('web: { build: ., command: ./web, ports: [80] }', 'docker-compose.yml');
    mkdirSync(path.join(directory, 'my tests'));
    expect(await init('my tests/shop.mjs')).toContain("npx harness explore --target './my tests/shop.mjs'");
    const { project, clientRole } = await findTarget(path.join(directory, 'my tests/shop.mjs'), registry);
    expect(clientRole).toBe('web');
    expect(project?.files).toEqual([path.join(directory, 'docker-compose.yml')]);
  });

  it.each([
    ['a database', `db: { image: mariadb, ports: ['3306:3306'] }, api: { image: shop, expose: [80] }`],
    ['an unpublished service', `stock: { build: ., expose: [80] }, ${api}`],
    ['a dashboard', `grafana: { image: grafana/grafana, ports: ['3000:3000'] }, ${api}`],
    ['a catcher of mails', 'mail: { image: axllent/mailpit, ports: [8025] }, api: { build: ., expose: [80] }'],
    ['what it depends on', 'stock: { build: ., ports: [81] }, api: { build: ., ports: [80], depends_on: [stock] }'],
  ])('prefers the API to %s', async (_other, services) => {
    write(services);
    expect(await init()).toContain('Clients call api at port 80');
    expect(readFileSync(path.join(directory, 'target.ts'), 'utf8')).toContain("clientRole: 'api'");
  });

  it.runIf(process.platform === 'linux').each([
    ['mail-worker: { build: . }', "commands: { 'mail-worker': 'exec …' }"],
    ['db: { image: mongo, environment: [MONGO_INITDB_ROOT_USERNAME=root] }', "commands: { db: 'exec mongod"],
    ['cache: { image: bitnami/redis }', 'set up differently'],
    ['docs: { image: httpd }', "without: ['docs']"],
    ['worker: { build: ., command: not-installed }', 'install not-installed or put it on your PATH'],
    ['worker: { build: ., command: bin/work }', 'worker starts bin/work, which is no program on this machine'],
  ])('names what keeps %s from running as a process, and the mend', async (other, advice) => {
    write(`api: { build: ., command: node, ports: [80] }, ${other}`);
    const printed = await init();
    expect(printed).toContain(advice);
    expect(printed).not.toMatch(/api:|api starts|target.ts --driver/);
  });

  it('leaves out the dashboards that no service needs, and never takes one for the API', async () => {
    write(`adminer: { image: 'adminer:4', ports: ['8081:8080'] }, grafana: { image: grafana/grafana, depends_on: [flower] },
      flower: { image: mher/flower }, prometheus: { image: prom/prometheus },
      api: { build: ., command: node, expose: [80], environment: { METRICS: 'http://prometheus:9090' } }`);
    expect(await init()).toContain('Dashboards are left out: adminer, flower, grafana');
    const { project, clientRole } = await findTarget(path.join(directory, 'target.ts'), registry);
    expect([clientRole, project?.without]).toEqual(['api', ['adminer', 'flower', 'grafana']]);
  });

  it('keeps a dashboard that is all there is to call', async () => {
    write('grafana: { image: grafana/grafana, ports: [3000] }, db: { image: postgres, ports: [5432] }');
    expect(await init()).toContain('Clients call grafana');
  });

  it.runIf(process.platform === 'linux')('says how to do without a gateway that only its image can start', async () => {
    write('nginx: { image: nginx, ports: [80], depends_on: [api] }, api: { build: ., command: node, expose: [81] }');
    expect(await init()).toContain("without: ['nginx'] and clientRole: 'api'");
  });

  it('has the command start containers if processes would not run, and there is Docker', async () => {
    write('api: { image: shop, ports: [80], environment: { DB: db } }, db: { image: mysql }');
    for (const name of ['docker', 'engine.sock']) writeFileSync(path.join(directory, name), '');
    const printed = await init();
    expect(printed).toContain('--target ./target.ts --driver docker');
    expect(printed).not.toContain('without:');
  });

  it.runIf(process.platform === 'linux')('has it start processes if the command docker has no engine', async () => {
    write('api: { image: shop, ports: [80] }');
    writeFileSync(path.join(directory, 'docker'), '');
    expect(await init()).toMatch(/or start Docker.*--target .\/target.ts\n/s);
  });

  it.each([
    ['a variable', ', environment: [STRIPE_WEBHOOK_SECRET=hunter2]', '', 'STRIPE_WEBHOOK_SECRET of api'],
    ['a package', '', 'flask\nstripe==12.0.0\n', 'requirements.txt of api'],
  ])('adds the stand-in for Stripe if it sees %s', async (_, settings, requirements, source) => {
    write(`api: { build: ., command: node, ports: [80]${settings} }`);
    writeFileSync(path.join(directory, 'requirements.txt'), requirements);
    expect(await init()).toContain(`api.stripe.com (${source})`);
    const file = path.join(directory, 'target.ts');
    expect((await findTarget(file, registry)).standIns?.['api.stripe.com']?.routes).toHaveProperty([
      'POST /v1/refunds',
    ]);
    expect(readFileSync(file, 'utf8')).not.toContain('hunter2');
  });

  it('adds a stand-in for each outside host, with nothing else of its URL, and no guess about keys', async () => {
    const environment = {
      PAY_URL: 'https://shop:hunter2@API.pay.example/v1/hunter2',
      EMAIL_HOST: 'relay.example:587',
      MAILER_DSN: 'smtps://smtp.example',
      MAIL_ADDRESS: 'shop@sender.example',
      STOCK_URL: 'http://stock-1:80',
      OWN_URL: 'http://localhost:80',
      PUBLIC_URL: 'https://shop.example',
      SENTRY_DSN: 'https://key@sentry.example/1',
      DATABASE_URL: 'postgres://db.example/shop',
    };
    write(`api: { build: ., ports: [80], depends_on: [mail], environment: ${JSON.stringify(environment)} },
      stock: { build: ., container_name: stock-1 }, mail: { image: 'mailhog/mailhog:v1' }`);
    const printed = await init();
    const file = path.join(directory, 'target.ts');
    const { standIns, project } = await findTarget(file, registry);
    const mail = { protocol: 'smtp', routes: {} };
    expect(standIns).toEqual({
      mail,
      'api.pay.example': { routes: { 'POST /*': expect.any(Function) } },
      'relay.example': mail,
      'smtp.example': mail,
    });
    expect(project?.without).toEqual(['mail']);
    expect(printed).toContain('api.pay.example (PAY_URL of api)');
    expect(printed + readFileSync(file, 'utf8')).not.toContain('hunter2');
  });

  it.runIf(process.platform === 'linux')('takes the command and the port from a Dockerfile', async () => {
    write('worker: { build: ., command: node worker.js }, api: { build: . }');
    writeFileSync(path.join(directory, 'Dockerfile'), 'FROM node\nCOPY . .\nEXPOSE 3000\nCMD ["node", "api.js"]');
    expect(await init()).toMatch(/Clients call api.*Services run as processes[^:]*Run:/s);
  });

  it('writes the template of --kind all the same', async () => {
    write(api);
    expect(await init(undefined, 'redis')).toContain('--workload set');
  });

  it.each([
    ['worker: { build: . }', 'has a port'],
    ['db: { image: postgres, ports: [5432] }, cache: { image: redis, ports: [7000] }', 'only stores have a port'],
    ['api: { build: ., depends_on: [db] }', 'db, which is no service'],
  ])('writes nothing for %s, and says why', async (services, why) => {
    write(services);
    await expect(init()).rejects.toMatchObject({ problem: { happened: expect.stringContaining(why) } });
    expect(existsSync(path.join(directory, 'target.ts'))).toBe(false);
  });
});
