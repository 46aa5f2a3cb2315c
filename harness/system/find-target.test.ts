/** Targets in files of users: the harness finds them by path, fills in defaults, and explains mistakes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { defined } from '../../core/util/defined.ts';
import { defineTarget, type TargetDefinition } from '../api/exports/target.ts';
import { UsageError } from '../config/index.ts';
import { problemOf as problemFrom } from '../config/test-support/index.ts';
import { registry } from '../registry.ts';
import { completeTarget as complete } from './complete-target.ts';
import { findTarget } from './find-target.ts';
import type { DeploymentOptions, NodePlacement } from './target.ts';

const completeTarget = (definition: TargetDefinition) => complete(definition, registry.conventions);

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-target-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const forever = new AbortController().signal;
const deployment: DeploymentOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  leaseMs: 2000,
  inventoryConsistency: 'linearizable',
};
const placement: NodePlacement = {
  host: '127.0.0.1',
  port: 7,
  dataDirectory: '/data',
  nodeExecutable: 'node',
  pathOf: (file) => file,
  peers: () => new Map([['db-1', 'http://127.0.0.1:8']]),
  ports: { main: 7 },
  hostOf: (node) => node,
};
const minimal: TargetDefinition = {
  name: 'shop',
  nodes: { api: 2, db: 1 },
  clientRole: 'api',
  start: (_node, { port }, { targetOptions }) => ({
    argv: ['shop', String(port)],
    env: { MODE: String(targetOptions['mode']) },
  }),
};

async function problemOf(text: string, name = 'target.ts'): Promise<UsageError['problem']> {
  writeFileSync(path.join(directory, name), text);
  const error: unknown = await findTarget(path.join(directory, name), registry, name).catch(
    (reason: unknown) => reason,
  );
  if (!(error instanceof UsageError)) throw new Error(`expected a UsageError, got ${String(error)}`);
  return error.problem;
}

describe('a target in a file', () => {
  it('can import seamproof/target in TypeScript, even where the package is not installed', async () => {
    const file = path.join(directory, 'target.ts');
    writeFileSync(
      file,
      `import { defineTarget, type TargetNode } from 'seamproof/target';
       const argv = ({ name }: TargetNode): string[] => ['shop', name];
       export default defineTarget({ name: 'shop', nodes: { api: 2 }, clientRole: 'api', start: (node) => ({ argv: argv(node), env: {} }) });`,
    );
    const target = await findTarget(file, registry);
    expect(target.name).toBe('shop');
    expect(target.start({ name: 'api-2', role: 'api' }, placement, deployment)).toEqual({
      argv: ['shop', 'api-2'],
      env: {},
    });
  });

  it('can be JavaScript without any import', async () => {
    const file = path.join(directory, 'shop.mjs');
    writeFileSync(
      file,
      "export default { name: 'shop', nodes: { api: 1 }, clientRole: 'api', start: () => ({ argv: ['shop'], env: {} }) };",
    );
    expect((await findTarget(file, registry)).nodes(deployment)).toEqual([{ name: 'api-1', role: 'api' }]);
  });

  const shop = "{ name: 'shop', nodes: { api: 1 }, clientRole: 'api', start: () => ({ argv: ['shop'], env: {} }) }";
  it.each([
    ['shop.cjs', `module.exports = ${shop};`],
    ['shop.js', `module.exports = ${shop};`],
    ['shop.cjs', `const { defineTarget } = require('seamproof/target'); module.exports = defineTarget(${shop});`],
    ['shop.js', `const { defineTarget } = require('seamproof/target'); module.exports = defineTarget(${shop});`],
    ['shop.cts', `import { defineTarget } from 'seamproof/target'; export = defineTarget(${shop});`],
    ['compiled.js', `Object.defineProperty(exports, '__esModule', { value: true }); exports.default = ${shop};`],
    [
      'compiled.cjs',
      `const { defineTarget } = require('seamproof/target'); exports.__esModule = true; exports.default = defineTarget(${shop});`,
    ],
  ])('can be CommonJS: %s with %s', async (name, text) => {
    writeFileSync(path.join(directory, 'package.json'), '{ "type": "commonjs" }');
    writeFileSync(path.join(directory, name), text);
    expect((await findTarget(path.join(directory, name), registry)).name).toBe('shop');
  });

  it('must exist; otherwise the message suggests `harness init`', async () => {
    await expect(findTarget(path.join(directory, 'nope.ts'), registry, './nope.ts')).rejects.toMatchObject({
      problem: {
        code: 'target-file-not-found',
        happened: 'there is no ./nope.ts',
        advice: expect.stringContaining('harness init ./nope.ts'),
      },
    });
  });

  const rest = "clientRole: 'api', start: () => ({ argv: [], env: {} })";
  it.each([
    ['export default {', 'could not be loaded'],
    ["throw new Error('no disk')", 'no disk'],
    ['export const target = {}', 'no target as its default export'],
    [`export default { nodes: { api: 1 }, ${rest} }`, 'name: '],
    [`export default { name: 'shop', ${rest} }`, 'nodes: expected a function, or the number of nodes of each role'],
    [`export default { name: 'shop', nodes: { api: 0 }, ${rest} }`, 'nodes'],
    [
      "export default { name: 'shop', nodes: { api: 1 }, clientRole: 'api', start: 'shop' }",
      'start: expected a function',
    ],
    [
      `export default { name: 'shop', nodes: { api: 1 }, ready: 'health', ${rest} }`,
      "ready: expected a path such as '/health'",
    ],
    [
      `export default { name: 'shop', nodes: { api: 1 }, membership: () => [], ${rest} }`,
      'membership: expected three functions',
    ],
    [
      `export default { name: 'shop', nodes: { api: 1 }, membership: { members: () => [] }, ${rest} }`,
      'membership.leave: expected a function',
    ],
    [`export default { name: 'shop', nodes: { api: 1 }, raedy: '/health', ${rest} }`, 'raedy'],
    [
      `export default { name: 'shop', nodes: { api: 1 }, requests: { raed: () => ({}) }, ${rest} }`,
      'no workload has a function raed, only ',
    ],
    [`export default { name: 'shop', nodes: { db: 1 }, ${rest} }`, 'no nodes of the role api, only of db'],
    [`export default { name: 'shop', nodes: { api: 1 }, calls: { api: ['bd'] }, ${rest} }`, 'no nodes of the role bd'],
  ])('that contains "%s" is refused with a message of one line', async (text, message) => {
    const { code, happened, expected, advice } = await problemOf(text);
    expect(code).toBe('target-file-unreadable');
    expect(happened).toMatch(/^[^\n]*target\.ts[^\n]*$/);
    expect(happened).toContain(message);
    expect(expected).toContain('defineTarget');
    expect(advice).toContain('docs/reference/target.md');
  });
});

describe('the completion of a target', () => {
  it('fills in defaults that are right for every target', () => {
    const target = completeTarget(defineTarget(minimal));
    expect(target.nodes(deployment).map(({ name }) => name)).toEqual(['api-1', 'api-2', 'db-1']);
    expect(target.calls('api')).toEqual([]);
    expect(target.replicaRole).toBe('api');
    expect(target.settings).toEqual([]);
    expect(target).not.toHaveProperty('leader');
    expect(target).not.toHaveProperty('finalReads');
  });

  it('allows --lease when the target has a leader, because faults use it for their waiting time', () => {
    expect(completeTarget({ ...minimal, settings: ['replicas'], leader: async () => undefined }).settings).toEqual([
      'replicas',
      'lease',
    ]);
  });

  it('passes all options of the target to `start`, with their defaults', () => {
    const target = completeTarget({ ...minimal, options: { mode: { default: 'fast', description: 'How.' } } });
    const node = { name: 'api-1', role: 'api' };
    expect(target.start(node, placement, deployment).env).toEqual({ MODE: 'fast' });
    expect(target.start(node, placement, { ...deployment, targetOptions: { mode: 'safe' } }).env).toEqual({
      MODE: 'safe',
    });
  });

  it.each([
    [
      { start: () => ({ argv: ['shop', 8080], env: {} }) as never },
      '`start` of the target shop returned an invalid result: argv: 1: ',
    ],
    [{ start: () => JSON.parse('{') as never }, '`start` of the target shop threw: SyntaxError'],
    [{ nodes: () => [{ name: 'a b', role: 'api' }] }, 'expected letters, digits'],
  ])('reports a mistake in a function of the target, not in the harness: %o', (mistake, message) => {
    const target = completeTarget({ ...minimal, ...mistake });
    const use = () => target.nodes(deployment).map((node) => target.start(node, placement, deployment));
    expect(problemFrom(use)).toMatchObject({
      code: 'target-file-unreadable',
      happened: expect.stringContaining(message),
    });
  });

  it('takes any response as ready without a path, and only a 2xx status with one', async () => {
    const server = createServer(
      (request, response) => void response.writeHead(request.url === '/health' ? 204 : 404).end(),
    );
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const isReady = (ready?: string) =>
      completeTarget({ ...minimal, ...defined({ ready }) }).ready({ name: 'api-1', role: 'api' }, url, forever);
    expect([await isReady(), await isReady('/health'), await isReady('/other')]).toEqual([true, true, false]);
    server.close();
    server.closeAllConnections();
    await expect(isReady()).rejects.toThrow();
  });
});
