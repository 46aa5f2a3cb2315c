import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeTested, type ResolvedConfig, replayCommand } from '../../config/index.ts';
import { registry } from '../../registry.ts';
import { prepare } from '../../runs/index.ts';
import { flagsWithoutEffect } from '../../runs/prepare/without-effect.ts';
import { storedConfig } from '../../runs/stored/project-paths.ts';
import { findTarget, scaled, type Target } from '../../system/index.ts';
import type { RegistryContext } from '../command.ts';
import { testCommand } from '../commands/test.ts';
import { parseArguments } from '../parser.ts';
import { adviceIn } from './announce.ts';
import { testConfigOf } from './options.ts';
import { rediscover } from './rediscover.ts';

let top = '';
let shop = '';
const compose = `services:
  db: { image: postgres }
  api: { build: ., command: node api.js, ports: ["3000:80"] }
  worker: { build: ., command: node worker.js, deploy: { replicas: 2 } }`;
const write = (name: string, text = ''): void => writeFileSync(path.join(shop, name), text);

beforeEach(() => {
  top = mkdtempSync(path.join(tmpdir(), 'seamproof-system-'));
  shop = path.join(top, 'shop');
  mkdirSync(shop);
  write('compose.yaml', compose);
});
afterEach(() => rmSync(top, { recursive: true }));

/** `line`: the words after `harness test`, as for a shell. */
async function configOf(line: string): Promise<ResolvedConfig> {
  const words = execFileSync('sh', ['-c', `printf '%s\\n' test ${line}`], { encoding: 'utf8' }).split('\n');
  const { args } = await parseArguments(words.slice(0, -1), [testCommand]);
  const context = { workingDirectory: shop, environment: {}, registry, known: { catalogue: { bugs: [] } } };
  return testConfigOf({ ...args, driver: args['driver'] ?? 'local' }, context as unknown as RegistryContext);
}

async function targetOf(line: string): Promise<Target & { readonly names: readonly string[] }> {
  const config = await configOf(line);
  const target = scaled(await findTarget(config.target, registry), config);
  return { ...target, names: target.nodes(config).map(({ name }) => name) };
}

describe('harness test with a command', () => {
  it('tests the system of the working directory, and says so', async () => {
    const run = await prepare(await configOf("--horizon 3 -- sh 'my order.sh'"), registry);
    expect(run).toMatchObject({ workload: { name: 'command' }, target: { name: 'shop' }, awaitsSilent: true });
    expect(flagsWithoutEffect(['horizon', 'rate', 'accept-file'], run)).toEqual([]);
    expect(describeTested(run.config)).toBe("shop, with the command sh 'my order.sh'");
  });

  it.each([
    ['--', 'no command follows --'],
    ["-- ''", 'no command follows --'],
    ['--workload orders -- true', '--workload and a command'],
    ['--bug no-jitter -- true', '--bug and a command'],
    ['--start true', '--start is for a command'],
    ['--test one', '--test is for a command'],
    ['--accept-file none.yaml -- true', '--accept-file is "none.yaml"'],
  ])('refuses %s', async (line, message) => {
    await expect(configOf(line)).rejects.toThrow(message);
  });

  it.each([
    `--without worker --scale api=2 --test a --test 'b c' -- sh -c 'echo "$SEAMPROOF_ID"' --time`,
    "--start 'web: PORT=4000 node a.js' --start 'jobs: node b.js' --prepare a --prepare b --stripe-webhook /hook -- true",
    '--target reference -- true',
  ])('prints a command that gives the same run: %s', async (line) => {
    const config = await configOf(line);
    const again = replayCommand(config, registry.nemeses);
    expect(again).not.toContain('.targets');
    expect(await configOf(again.replace('npx harness test', ''))).toEqual(config);
  });

  it('keeps its target when a later run has other flags', async () => {
    const { target } = await configOf('--without worker -- true');
    await configOf('-- true');
    expect(readFileSync(target, 'utf8')).toContain("without: ['worker']");
  });

  it('is replayed on the checkout to which it was moved, and from no other folder of its own', async () => {
    const config = await configOf('--without worker -- true');
    const run = path.join(shop, 'runs', config.name, '1');
    const stored = storedConfig(config, run, shop);
    expect(rediscover(stored, run, shop, 'runs')).toEqual({ target: config.target });
    writeFileSync(path.join(top, 'compose.yaml'), compose);
    expect(() => rediscover(stored, run, top, 'runs')).toThrow(`was given in ${shop}`);
    const { target = '' } = rediscover(stored, path.join(top, 'downloads/1'), top, 'runs');
    const { project } = await findTarget(target, registry);
    expect(project).toMatchObject({ files: [path.join(top, 'compose.yaml')], without: ['worker'] });
  });
});

describe('--scale', () => {
  it('wins over a target file, and publishes ports on the first node', async () => {
    const parts = `compose(${JSON.stringify(path.join(shop, 'compose.yaml'))}, { replicas: { api: 3 } })`;
    write(
      'target.ts',
      `import { compose } from 'seamproof'; export default { name: 'a', clientRole: 'api', ...${parts} };`,
    );
    const { names, project } = await targetOf('--target target.ts --scale api=2 --scale worker=1');
    expect(names).toEqual(['db', 'api-1', 'api-2', 'worker']);
    expect(project?.replicas).toEqual({ api: 2, worker: 1 });
    expect(names.map((name) => project?.hostsOf?.({}).get(name)?.published.length)).toEqual([0, 1, 0, 0]);
  });

  it("leads localhost to a process's own port, and otherwise to the first node", async () => {
    rmSync(path.join(shop, 'compose.yaml'));
    write('Procfile', 'web: node api.js\nworker: node worker.js');
    const { names, project } = await targetOf('--scale web=2,worker=2 -- true');
    expect(project?.application?.processes).toEqual(['web-1', 'web-2', 'worker-1', 'worker-2']);
    const callees = names.map((name) => project?.hostsOf?.({}).get(name)?.loopback?.[0]?.to);
    expect(callees).toEqual(['web-1', 'web-2', 'web-1', 'web-1']);
  });

  it.each(['worker', 'worker=0', 'worker=21', 'worker=1.5', '=2', 'worker=2,worker=3', '__proto__=2'])(
    'refuses the value %s',
    async (value) => {
      await expect(configOf(`--scale ${value} -- true`)).rejects.toThrow('--scale is');
    },
  );

  it.each([
    ['wroker=2 -- true', 'no service or process "wroker"'],
    ['worker=2 --without worker -- true', 'no service or process "worker"'],
    ['db=2 -- true', 'db is a store'],
    ['worker=2 --driver docker --attach shop -- true', 'already running'],
    ['order=2', 'the target reference has neither'],
  ])('refuses %s', async (line, message) => {
    await expect(targetOf(`--scale ${line}`)).rejects.toThrow(message);
  });
});

describe('a run of the reference pipeline', () => {
  it.each([
    ['target.ts', '', '--target ./target.ts'],
    ['Procfile', '', '-- <a command'],
    ['playwright.config.ts', '', '-- npx playwright test'],
    ['package.json', '{ "scripts": { "dev": "next dev" } }', "--start 'npm run dev' --"],
  ])('gives the command for a folder with %s', async (file, text, words) => {
    const config = await configOf('--nemesis pause-leader --time 300');
    rmSync(path.join(shop, 'compose.yaml'));
    write('package.json', '{}');
    expect(adviceIn(shop, config, registry.nemeses)).toEqual([]);
    write(file, text);
    expect(adviceIn(shop, config, registry.nemeses)[1]).toContain(`test --nemesis pause-leader --time 300 ${words}`);
  });
});
