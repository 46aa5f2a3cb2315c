/** The packed package in a project of its own: the checkout's failures as tests in Vitest and in `node:test`. */
import { cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { processesOf, temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');
const project = temporaryDirectory();
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_ENV)/.test(name)));
const sh = (line: string, env = {}) =>
  execa('sh', ['-c', line], {
    cwd: project.path,
    env: { ...inherited, ...env },
    extendEnv: false,
    reject: false,
    all: true,
  });
const write = (name: string, text: string) => writeFileSync(path.join(project.path, name), text);
const header =
  "import { seamproof } from 'seamproof/vitest'; import { checkout } from './target.ts'; const test = seamproof('./target.ts');";

async function vitest(filter: string, env = {}) {
  const { all, exitCode } = await sh(
    `npx vitest run ${filter} --reporter json --reporter default --outputFile out.json`,
    env,
  );
  const [file] = JSON.parse(readFileSync(path.join(project.path, 'out.json'), 'utf8')).testResults;
  const results = file.assertionResults.map(
    (one: { status: string; failureMessages: string[] }) => one.failureMessages[0] ?? one.status,
  );
  return { all, exitCode, results };
}

describe.runIf(hasOwnNetworksAnd('go', 'mariadbd', 'nats-server'))('the packed package', () => {
  beforeAll(async () => {
    const { stdout } = await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', project.path], {
      cwd: root,
    });
    const { dependencies, devDependencies } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
    const tools = `vitest@${devDependencies.vitest} jiti@${dependencies.jiti}`;
    write('package.json', '{ "type": "module" }');
    const installed = await sh(`npm install --no-audit ./${stdout.split('\n').at(-1)} ${tools}`);
    expect(installed.exitCode, installed.all).toBe(0);
    cpSync(path.join(project.path, 'node_modules/seamproof/examples/checkout'), project.path, { recursive: true });
    expect(await sh('go build -o installed/ .')).toMatchObject({ exitCode: 0 });
    write('fake-timers.js', "import { beforeEach, vi } from 'vitest'; beforeEach(() => void vi.useFakeTimers());");
    write('vitest.config.js', "export default { test: { setupFiles: ['fake-timers.js'] } };");
  }, 600_000);
  afterAll(() => project.remove());

  it('passes the sound set-up, with fake timers on', async () => {
    const { all, ...outcome } = await vitest('failures');
    expect(outcome, all).toEqual({ exitCode: 0, results: Array(13).fill('passed') });
  });

  it('fails each weak one, the race ten times of ten, and attaches the reports', async () => {
    const weak = {
      STABLE_KEYS: 'off',
      OUTBOX: 'off',
      IDEMPOTENT_SHIPPING: 'off',
      COMPARE_AND_SET: 'off',
      SEAMPROOF_HORIZON: '3',
    };
    const { all, results } = await vitest('failures', weak);
    const messages = [
      /INVALID.*charged 2 times/,
      /INVALID.*shipments: 0/,
      /INVALID.*shipments: 2/,
      ...Array(10).fill(/\[ 200, 200 \]/),
    ];
    expect(results, all).toEqual(messages.map((message) => expect.stringMatching(message)));
    const [, report = ''] = /Report: (\S+test-1\.html)/.exec(all) ?? [];
    expect(readFileSync(path.join(project.path, report), 'utf8')).toContain('charged 2 times');
  });

  it('ends faults with their test, and fails one that hit nothing', async () => {
    write(
      'ends.test.js',
      `${header}
      test('unused', async ({ system }) => void (await system.link('api', 'db').on('DROP').loseRequest()));
      test('hangs', { timeout: 1000 }, async ({ system }) => { await system.link('api', 'db').down(); await system.perform(checkout); });
      test('next', async ({ system, expect }) => expect((await system.perform(checkout)).ok).toBe(true));`,
    );
    const { all, results } = await vitest('ends');
    expect(results, all).toEqual([expect.stringContaining('hit nothing'), expect.stringContaining('Error'), 'passed']);
  });

  it('works with node:test', async () => {
    write(
      'plain.mjs',
      `import { test } from 'node:test'; import { createJiti } from 'jiti'; import { start } from 'seamproof';
      const { checkout } = await createJiti(import.meta.url).import('./target.ts');
      test('charges once', async (t) => {
        t.mock.timers.enable();
        const system = await start('./target.ts', { horizon: '2s' });
        t.after(() => system.stop());
        await system.link('api', 'pay.example').on('POST /charges').loseResponse();
        await system.perform(checkout);
      });`,
    );
    expect(await sh('node --test plain.mjs')).toMatchObject({ exitCode: 0 });
    expect(await sh('node --test plain.mjs', { STABLE_KEYS: 'off' })).toMatchObject({
      exitCode: 1,
      all: expect.stringContaining('charged 2 times'),
    });
  });

  it.each(['forks', 'threads'])('leaves nothing when the runner is killed during a fault, with %s', async (pool) => {
    write(
      'killed.test.js',
      `${header} import { writeFileSync } from 'node:fs';
      test('paused', async ({ system }) => {
        const fault = await system.link('api', 'db').on('INSERT').thenPause('callee', { for: '10m' });
        void fetch(system.url() + '/login', { method: 'POST', body: '{"user":"ann"}' }).catch(() => {});
        await fault.reached();
        writeFileSync('${pool}', '');
        await new Promise(() => {});
      });`,
    );
    const runner = sh(`exec node node_modules/vitest/vitest.mjs run killed --pool ${pool}`);
    await expect.poll(() => existsSync(path.join(project.path, pool))).toBe(true);
    const run = realpathSync(path.join(project.path, 'runs/latest'));
    expect((await processesOf(run)).length).toBeGreaterThan(3);
    runner.kill('SIGKILL');
    await expect.poll(() => processesOf(run)).toEqual([]);
    await runner;
  });
});
