/** Before a run deploys anything, it checks that its target supports its workload. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ResolvedConfig } from '../../config/index.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { prepare as prepareRun } from './index.ts';
import { partsWithoutEffect } from './without-effect.ts';

/** Prepares a run with a minimal target definition and these additional properties. */
function prepare(workload: string, more: string, settings: Partial<ResolvedConfig> = {}) {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-prepare-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const target = path.join(directory, 'target.mjs');
  const required = "name: 'shop', nodes: { api: 1 }, clientRole: 'api', start: () => ({ argv: ['shop'], env: {} })";
  writeFileSync(target, `export default { ${required}, ${more} };`);
  return prepareRun(
    { ...resolveForTest(), target, workload, nemeses: [{ name: 'none', options: {} }], ...settings },
    registry,
  );
}

const readAndWrite = 'requests: { read: () => ({}), write: () => ({}) }';

it('uses the requests of a target, or the API of the reference pipeline when the target has none', async () => {
  expect(Object.keys((await prepare('registers', readAndWrite)).workload.functions)).toEqual(['read', 'write']);
  expect(Object.keys((await prepare('registers', '')).workload.functions)).toEqual(['read', 'write', 'cas']);
});

it('lets the warm-up lower only the default rate of the reference pipeline', async () => {
  const config = { ...resolveForTest(), nemeses: [{ name: 'none', options: {} }] };
  const { fitsLoad, plan } = await prepareRun(config, registry);
  expect(fitsLoad).toBe(true);
  const kept = await Promise.all([
    prepareRun({ ...config, rate: 30 }, registry),
    prepareRun({ ...config, bug: 'no-jitter' }, registry),
    prepareRun({ ...config, thresholds: ['latency.p99<1s'] }, registry),
    prepareRun(config, registry, plan),
    prepare('registers', readAndWrite),
  ]);
  expect(kept.map((one) => one.fitsLoad)).toEqual([false, false, false, false, false]);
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

describe('retry-storm', () => {
  const storm = { nemeses: [{ name: 'retry-storm', options: {} }], timeMs: 75_000 };
  const numbers =
    'attemptsMax: 3, budgetShare: 0.2, budgetFloorPerSecond: 5, budgetWindowMs: 1e4, timeoutMs: 1e3, longestBackoffMs: 1e3';
  const shop = (toRole: string, more = 'onTimeMs: 3e3') =>
    `nodes: { api: 1, payment: 1, bank: 1 }, classify: () => ({}), finalReads: () => ({}), work: { payment: () => true },
     retries: { edge: { fromRole: 'api', toRole: '${toRole}' }, ${numbers}, ${more} }`;

  it.each([
    ['`retries` has no valid `onTimeMs`', 'orders', shop('payment', '')],
    ['names paymnet, but the roles are api, payment, bank', 'orders', shop('paymnet')],
    ['no `work` to measure the capacity of bank', 'orders', shop('bank')],
    ['the workload registers puts on payment is unknown', 'registers', shop('payment')],
  ])('is refused before the run: %s', async (reason, workload, definition) => {
    await expect(prepare(workload, definition, storm)).rejects.toMatchObject({
      problem: { code: 'unsupported-fault', happened: expect.stringContaining(reason) },
    });
  });

  it('is accepted if nothing is missing, or if other checkers judge it', async () => {
    await expect(prepare('orders', shop('payment'), storm)).resolves.toHaveProperty('plan');
    await expect(prepare('orders', shop('bank'), { ...storm, checkers: ['saga'] })).resolves.toHaveProperty('plan');
  });
});

it("refuses a service named client, whose links would be those of the harness's clients", async () => {
  const project = 'project: { files: [], outside: [], variablesOf: () => ({}) }';
  const nodes = "nodes: () => ['api', 'client'].map((name) => ({ name, role: name }))";
  await expect(prepare('registers', `${project}, ${nodes}`)).rejects.toThrow('is named client');
});

const pay = "{ routes: { 'POST /charges': () => new Response() } }";

it.each([
  [`'https://pay.example': ${pay}`, {}, /without scheme or port: \{ 'pay.example': standIn\(/],
  [`localhost: ${pay}`, {}, /expected stand-ins by host name/],
  ["'pay.example': () => 1", {}, /expected a stand-in with `routes`/],
  [`api: ${pay}`, {}, /api is the name of a stand-in, and also of a node or role/],
  [`'pay.example': ${pay}`, { attach: 'shop' }, /would still call the real pay.example/],
  [`'pay.example': ${pay}`, { nemeses: [{ name: 'kill', options: { targets: 'pay.example' } }] }, /no such node/],
])('refuses the stand-ins { %s } with %j', async (standIns, settings, message) => {
  await expect(prepare('registers', `standIns: { ${standIns} }`, settings)).rejects.toThrow(message);
});

describe('pause-leader for a target without `leader`', () => {
  const nemeses = [{ name: 'pause-leader', options: { heldKeys: 3 } }];
  const ofCommand = { nemeses, command: ['sh', 'order.sh'] };

  it('observes the customers of a command, and tells of an option that has no effect then', async () => {
    const prepared = await prepare('order', 'nodes: { api: 1, worker: 2 }', ofCommand);
    expect(partsWithoutEffect(prepared)).toContainEqual(expect.stringContaining('heldKeys has no effect'));
  });

  it('is refused if no node can have a successor', async () => {
    await expect(prepare('order', 'nodes: { api: 1, worker: 1 }', ofCommand)).rejects.toMatchObject({
      problem: { advice: '--scale worker=2' },
    });
  });

  it('needs the description under a workload, which has no baseline', async () => {
    await expect(prepare('registers', 'nodes: { api: 2 }', { nemeses })).rejects.toMatchObject({
      problem: { expected: expect.stringContaining('`leader`') },
    });
  });
});
