import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { callsFor } from '../../client/index.ts';
import { testCatalogue } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { findTarget } from '../../targets/index.ts';
import { missingIn } from '../../workloads/index.ts';
import { registers } from '../../workloads/registers.ts';
import type { LightContext } from '../command.ts';
import { initCommand } from './init.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-init-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

async function init(file?: string, kind?: string): Promise<string> {
  let printed = '';
  const io: LightContext['io'] = {
    stdout: (text) => {
      printed += text;
    },
    stderr: () => undefined,
    isTty: false,
    colour: false,
    signal: new AbortController().signal,
    announceRunDirectory: () => undefined,
    observe: () => Promise.reject(new Error('not needed')) as never,
  };
  await initCommand.run(
    { ...(file === undefined ? {} : { file }), ...(kind === undefined ? {} : { kind }) },
    {
      io,
      environment: {},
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

  it('writes the file that docs/guides/http-service.md shows, which is also valid JavaScript', async () => {
    await init('shop.mjs');
    expect((await findTarget(path.join(directory, 'shop.mjs'), registry)).name).toBe('my-store');
    const page = readFileSync(path.resolve(import.meta.dirname, '../../../docs/guides/http-service.md'), 'utf8');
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

  it('never overwrites a file', async () => {
    writeFileSync(path.join(directory, 'target.ts'), 'mine');
    await expect(init()).rejects.toMatchObject({ problem: { happened: 'target.ts already exists' } });
    expect(readFileSync(path.join(directory, 'target.ts'), 'utf8')).toBe('mine');
  });

  it.each(['shop', 'shop.py', 'nowhere/shop.ts'])('rejects %s, which no run could load', async (file) => {
    await expect(init(file)).rejects.toMatchObject({ problem: { code: 'invalid-value' } });
  });
});

describe('harness init beside a compose file', () => {
  const write = (services: string, name = 'compose.yaml'): void =>
    writeFileSync(path.join(directory, name), `services: { ${services} }`);
  const api = "api: { build: ., command: ./api, ports: ['8080:80'] }";

  it('writes a target that finds the file from its own folder, with a journey', async () => {
    write('web: { build: ., command: ./web, ports: [80] }', 'docker-compose.yml');
    mkdirSync(path.join(directory, 'tests'));
    expect(await init('tests/shop.mjs')).toContain(
      'npx harness test --target ./tests/shop.mjs --workload visit --time',
    );
    const { project, clientRole } = await findTarget(path.join(directory, 'tests/shop.mjs'), registry);
    expect(clientRole).toBe('web');
    expect(project?.files).toEqual([path.join(directory, 'docker-compose.yml')]);
  });

  it.each([
    ['a database', `db: { image: mariadb, ports: ['3306:3306'] }, api: { image: shop, expose: [80] }`],
    ['an unpublished service', `stock: { build: ., expose: [80] }, ${api}`],
    ['a dashboard', `grafana: { image: grafana/grafana, ports: ['3000:3000'] }, ${api}`],
    ['what it depends on', 'stock: { build: ., ports: [81] }, api: { build: ., ports: [80], depends_on: [stock] }'],
  ])('prefers the API to %s, and names the driver that images need', async (_other, services) => {
    write(services);
    expect(await init()).toMatch(/Clients call api.*--driver docker/s);
    expect(readFileSync(path.join(directory, 'target.ts'), 'utf8')).toContain("clientRole: 'api'");
  });

  it.runIf(process.platform === 'linux')('says how to do without Docker if only commands are missing', async () => {
    write('api: { build: ., ports: [80] }, mail-worker: { build: . }, db: { image: postgres }');
    expect(await init()).toContain("{ privateFiles: true, commands: { api: 'exec …', 'mail-worker': 'exec …' } }");
  });

  it.runIf(process.platform === 'linux')('takes the command and the port from a Dockerfile', async () => {
    write('worker: { build: ., command: node worker.js }, api: { build: . }');
    writeFileSync(path.join(directory, 'Dockerfile'), 'FROM node\nCOPY . .\nEXPOSE 3000\nCMD ["node", "api.js"]');
    expect(await init()).toMatch(/Clients call api.*run as processes/s);
  });

  it.each(['cache: { image: bitnami/redis }', 'db: { image: mysql }'])(
    'offers no commands beside %s',
    async (other) => {
      write(`api: { build: ., ports: [80] }, ${other}`);
      expect(await init()).not.toContain('commands');
    },
  );

  it('writes the template of --kind all the same', async () => {
    write(api);
    expect(await init(undefined, 'redis')).toContain('--workload set');
  });

  it.each([
    ['worker: { build: . }', 'has a port'],
    ['api: { build: ., depends_on: [db] }', 'db, which is no service'],
  ])('writes nothing for %s, and says why', async (services, why) => {
    write(services);
    await expect(init()).rejects.toMatchObject({ problem: { happened: expect.stringContaining(why) } });
    expect(existsSync(path.join(directory, 'target.ts'))).toBe(false);
  });
});
