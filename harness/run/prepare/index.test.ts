/** Before a run deploys anything, it checks that its target supports its workload. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { prepare as prepareRun } from './index.ts';

/** Prepares a run with a minimal target definition and these additional properties. */
function prepare(workload: string, more: string) {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-prepare-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const target = path.join(directory, 'target.mjs');
  const required = "name: 'shop', nodes: { api: 1 }, clientRole: 'api', start: () => ({ argv: ['shop'], env: {} })";
  writeFileSync(target, `export default { ${required}, ${more} };`);
  return prepareRun({ ...resolveForTest(), target, workload, nemeses: [{ name: 'none', options: {} }] }, registry);
}

const readAndWrite = 'requests: { read: () => ({}), write: () => ({}) }';

it('uses the requests of a target, or the API of the reference pipeline when the target has none', async () => {
  expect(Object.keys((await prepare('registers', readAndWrite)).workload.functions)).toEqual(['read', 'write']);
  expect(Object.keys((await prepare('registers', '')).workload.functions)).toEqual(['read', 'write', 'cas']);
});

it.each([
  ['registers', 'requests: { read: () => ({}) }', 'its `requests` have no write', undefined],
  ['orders', readAndWrite, 'its `requests` have no place-order, read-order', '--workload registers'],
  ['stock', '', 'the target has no `finalReads`', '--workload registers'],
])('refuses %s for a target with "%s"', async (workload, more, reason, advice) => {
  const { problem } = (await prepare(workload, more).catch((error: unknown) => error)) as {
    readonly problem: { readonly advice?: string };
  };
  expect(problem).toMatchObject({ code: 'unsupported-workload', happened: expect.stringContaining(reason) });
  expect(problem.advice).toBe(advice);
});

it('refuses a client whose library is not installed, and names the command that installs it', async () => {
  const client =
    "client: { connect: () => 1, libraries: ['yaml-of-nobody', 'vitest'] }, operations: { read: () => 1, write: () => 1 }";
  const { problem } = (await prepare('registers', client).catch((error: unknown) => error)) as {
    readonly problem: object;
  };
  expect(problem).toMatchObject({
    happened: expect.stringContaining('yaml-of-nobody, which'),
    advice: 'npm install yaml-of-nobody',
  });
});

it('refuses a role for clients that none of the nodes has, also if a function returns them', async () => {
  const nodes = "nodes: () => [{ name: 'checkout', role: 'checkout' }]";
  const { problem } = (await prepare('registers', nodes).catch((error: unknown) => error)) as {
    readonly problem: object;
  };
  expect(problem).toMatchObject({
    happened: expect.stringContaining('`clientRole` of the target shop is api'),
    expected: 'one of checkout',
  });
});
