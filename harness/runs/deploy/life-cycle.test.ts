import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ServiceLife, Target } from '../../system/index.ts';
import { scriptTarget } from '../test-support/index.ts';
import { openDeployment } from './test-support/open-deployment.ts';

interface Given extends Partial<ServiceLife> {
  readonly script: string;
  readonly sign?: ReturnType<NonNullable<Target['signOf']>>;
}

const stays = 'exec sleep 600';
const always = { afterSuccess: true, attemptsMax: Number.POSITIVE_INFINITY };
const check = (script: string) => ({ argv: ['sh', '-c', `cd "$SHARED"; ${script}`], timeoutMs: 30_000 });

/** Services without ports, whose scripts share a folder. Time passes only when the test says so. */
async function open(given: Readonly<Record<string, Given>>) {
  const shared = mkdtempSync(path.join(tmpdir(), 'seamproof-life-'));
  onTestFinished(() => rmSync(shared, { recursive: true }));
  const target = scriptTarget(
    {},
    {
      nodes: () => Object.keys(given).map((name) => ({ name, role: name })),
      clientRole: 'api',
      prepare: () => undefined,
      start: ({ name }) => ({ argv: ['sh', '-c', `cd "$SHARED"; ${given[name]?.script}`], env: { SHARED: shared } }),
      ready: () => Promise.resolve(true),
      signOf: (role) => given[role]?.sign,
    },
  );
  const usual = { dependsOn: new Map(), restart: undefined, healthCheck: undefined };
  const lives = new Map(Object.entries(given).map(([name, life]) => [name, { ...usual, ...life }]));
  const time = { ns: 0, stepNs: 0 };
  const now = (): number => {
    time.ns += time.stepNs;
    return time.ns;
  };
  const opened = await openDeployment(target, { lives, now });
  return {
    ...opened,
    time,
    read: (file: string) => readFileSync(path.join(shared, file), 'utf8'),
    texts: () => opened.remarks.all.map(({ text }) => text),
  };
}

describe('a service', () => {
  it('starts after the jobs and the health checks that it depends on, and jobs are no nodes afterwards', async () => {
    const { deployment, healthy, read, texts } = await open({
      db: { script: stays, healthCheck: check('echo check >> order; [ $(grep -c check order) -ge 2 ]') },
      migrate: { script: 'echo migrate >> order', dependsOn: new Map([['db', 'service_healthy']]) },
      api: {
        script: `echo api >> order; echo up; ${stays}`,
        sign: /up/,
        dependsOn: new Map([['migrate', 'service_completed_successfully']]),
      },
      seed: { script: 'true' },
    });
    await healthy();
    expect(read('order')).toMatch(/^check\ncheck\nmigrate\n(?:check\n)?api\n/);
    expect([...deployment.addresses.keys()]).toEqual(['db', 'api']);
    expect(texts()).toEqual([]);
  });

  it('starts beside the services that it does not depend on', async () => {
    const meets = (own: string, other: string): Given => ({
      script: `touch ${own}; until [ -e ${other} ]; do sleep 0.05; done; echo ${own} >> order; echo up; ${stays}`,
      sign: /up/,
    });
    const { healthy, read } = await open({
      api: meets('api', 'billing'),
      gateway: { ...meets('gateway', 'gateway'), dependsOn: new Map([['api', 'service_started']]) },
      billing: meets('billing', 'api'),
    });
    await healthy();
    expect(read('order')).toMatch(/api.*gateway/s);
  });

  it.each([
    ['migrate', 'exit 3', 'migrate exited with 3'],
    ['api', 'exit 0', 'api exited with 0'],
  ])('is no job if it fails, or if clients are to call it: %s', async (name, script, message) => {
    const { healthy } = await open({ [name]: { script } });
    await expect(healthy()).rejects.toThrow(message);
  });

  it('is ready once its log matches, and must match again after a restart', async () => {
    const { healthy, driver } = await open({
      api: { script: `mkdir once && printf '\\033[1mup\\033[0m\\n'; echo other; ${stays}`, sign: /^up$/ },
    });
    await healthy();
    await healthy();
    await driver.restart('api');
    await expect(healthy(300)).rejects.toThrow('api (');
  });

  it('without a port is ready a second after its first connection, else after 10 s, which the run says', async () => {
    const { healthy, plane, time, texts } = await open({ worker: { script: stays }, cron: { script: stays } });
    plane.hasCalled = (node) => node === 'worker';
    await expect(healthy(300)).rejects.toThrow('worker (');
    time.stepNs = 2e9;
    await healthy();
    expect(texts()).toEqual([expect.stringMatching(/^cron lists no port .* ready after 10 s.*`expose`/)]);
  });

  it.each(['no-such-curl -f || exit 1', 'exec /app/only-in-the-image', 'no-such-curl 2>/dev/null'])(
    'has no health check if its program is missing, which the run says: %s',
    async (script) => {
      const { healthy, time, texts } = await open({ api: { script: stays, healthCheck: check(script) } });
      time.stepNs = 10e9;
      await healthy();
      expect(texts()[0]).toMatch(/^the health check of api can't run on this machine.*not found$/);
    },
  );

  it('is started again by its policy, as often as that allows', async () => {
    const fails = 'echo >> starts; [ $(wc -l < starts) -ge 3 ] || exit 1';
    const api = { script: `${fails}; echo up; ${stays}`, sign: /up/ };
    await (await open({ api: { ...api, restart: always } })).healthy();
    const { healthy, read } = await open({ api: { ...api, restart: { afterSuccess: false, attemptsMax: 1 } } });
    await expect(healthy()).rejects.toThrow('api exited with 1');
    expect(read('starts')).toBe('\n\n');
  });
});
