/** Nothing that a user defines is ignored in silence, and nothing that has its use gets a note. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadCatalogue } from '../../cli/catalogue.ts';
import { resolveConfig } from '../../config/index.ts';
import { registry } from '../../registry.ts';
import { prepare } from './index.ts';
import { flagsWithoutEffect, partsWithoutEffect } from './without-effect.ts';

const catalogue = await loadCatalogue(registry, []);
const unused = () => expect.unreachable();

async function notesOn(parts: string, flags: Record<string, string | boolean> = {}): Promise<readonly string[]> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-effect-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const target = path.join(directory, 'target.mjs');
  writeFileSync(
    target,
    `const f = () => ({}); export default { name: 'shop', nodes: { api: 1 }, start: f, ${parts} };`,
  );
  const sources = { flags: { workload: 'registers', ...flags }, environment: {} };
  const config = resolveConfig({ ...sources, catalogue, drawSeed: () => 1, readSchedule: unused, readText: unused });
  const run = await prepare({ ...config, target }, registry);
  return [...partsWithoutEffect(run), ...flagsWithoutEffect(Object.keys(flags), run)];
}

it.each([
  ['headerNames: { idempotencykey: "key" }', /^`headerNames.idempotencykey` .* did you mean idempotencyKey/],
  ['fenceRefusal: { status: 409, logged: false, code: "old" }', /^`fenceRefusal.code`/],
  ['orders: { declinesAbove: 1 }', /^`orders.declinesAbove`/],
  ['retries: { maxAttempts: 4 }', /^`retries.maxAttempts`/],
  ['retries: { attemptsMax: 4, timeoutMs: 9 }', /^`retries.attemptsMax` .* without edge, longestBackoffMs/],
  [
    'retries: { attemptsMax: 4, timeoutMs: 9, longestBackoffMs: 0, edge: { fromRole: "api", toRole: "pay" } }',
    /^`retries.edge` .* no role pay/,
  ],
  ['work: { payment: f }', /^`work.payment` .* no such role/],
  ['options: { a: { default: 1, description: "", under: { kil: 2 } } }', /^`options.a.under.kil` .* did you mean kill/],
  ['clock: f, nodeFaults: f', /^`clock`/],
  ['client: { connect: f }, requests: { read: f, write: f }', /^`client`/],
  ['operations: { read: f, write: f, cas: f }, requests: { cas: f }', /^`requests.cas`/],
])('notes that %s has no effect', async (parts, note) => {
  expect(await notesOn(parts)).toEqual([expect.stringMatching(note)]);
});

it.each<[string, string | boolean, Record<string, string>?]>([
  ['docker-base', 'node:22'],
  ['node-memory-mb', '100'],
  ['node-cpus', '2'],
  ['ssh-user', 'ada'],
  ['ssh-port', '2222'],
  ['ssh-key', 'key'],
  ['ssh-known-hosts', 'hosts'],
  ['ssh-trust-any-host', true],
  ['ssh-network', 'direct'],
  ['ssh-node', 'nodejs'],
  ['nemesis-interval', '5s'],
  ['keep-going', true],
  ['recover-within', '5s', { checkers: 'set' }],
  ['fail-fast', true, { workload: 'unique-ids' }],
])('notes that --%s has no effect', async (flag, value, others = {}) => {
  expect(await notesOn('', { ...others, [flag]: value })).toEqual([expect.stringMatching(`^--${flag} has no effect`)]);
});

it.each<[string, Record<string, string | boolean>]>([
  ['versions: ["a", "b"], leader: f, clock: f, work: { api: f }, orders: { scarceSkus: [] }', {}],
  ['operations: { read: f, write: f }, requests: { generate: f }', {}],
  ['client: { connect: f }, setup: f, requests: { read: f, write: f }', {}],
  ['', { nemesis: 'kill', 'nemesis-interval': '5s', repeat: '2', 'keep-going': true, 'fail-fast': true }],
  ['', { driver: 'docker', 'node-cpus': '2', 'recover-within': '5s' }],
])('has no note on "%s" with %o', async (parts, flags) => {
  expect(await notesOn(parts, flags)).toEqual([]);
});
