import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { loadRules } from '../../harness/registry.ts';
import { historyOf, operation, smallInput, smallResult } from '../test-support/small.ts';
import { reportModel } from './model.ts';
import { maxOperations, packOperations } from './operations-data.ts';

const rules = await loadRules();
const lost = smallResult({
  verdict: 'invalid',
  evidence: [{ kind: 'violation', summary: 'Lost.', operations: [0, 1], data: {} }],
});

function packed(calls: readonly ReturnType<typeof operation>[], from = 0, to = 0) {
  const faults = [{ id: 'f', nemesis: 'kill', targets: ['a'], startedAt: from, healedAt: to, proofs: [], facts: {} }];
  const { packed: text, omitted } = packOperations(
    reportModel(smallInput({ lost }, { evidence: { history: historyOf(...calls), faults } }), rules),
  );
  return { omitted, ...JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString()) };
}

it('has each operation once, with its result in a few words, and marks those that a violation names', () => {
  const { from, took, flags, name, result, texts } = packed([
    operation(0, 1e9, 2e9, 'ok', { f: 'place', value: { status: 'PENDING', more: 1 } }),
    operation(1, 3e9, 4e9, 'fail', { error: { code: 'timeout', message: '' } }),
    operation(2, 5e9, 6e9, 'info'),
  ]);
  expect(from.map((step: number) => step / 1e4)).toEqual([1, 2, 2]);
  expect(took).toEqual([1e4, 1e4, 1e4]);
  expect(flags).toEqual([3, 0, 0]);
  expect(name.map((id: number) => texts[id])).toEqual(['place', 'read', 'read']);
  expect(result.map((id: number) => texts[id])).toEqual(['pending', 'failed: timeout', 'unknown']);
});

it('gives a new process the row of one that has ended, so that there are as many rows as clients', () => {
  const { row } = packed([
    operation(0, 1, 9, 'ok'),
    operation(1, 2, 3, 'info'),
    operation(2, 4, 5, 'ok'),
    operation(3, 6, 7, 'ok'),
  ]);
  expect(row).toEqual([0, 1, 1, 1]);
});

it('keeps the operations nearest to faults if there are too many', () => {
  const count = maxOperations + 1_000;
  const calls = Array.from({ length: count }, (_, position) =>
    operation(position % 10, position * 1e6, position * 1e6 + 1, 'ok'),
  );
  const { omitted, from } = packed(calls, count * 1e6, count * 1e6);
  expect(from.length + omitted).toBe(count);
  expect(omitted).toBeGreaterThanOrEqual(999);
  // Those between the violation at the beginning and the fault at the end are left out.
  expect(from.reduce((longest: number, step: number) => Math.max(longest, step), 0)).toBeGreaterThan(9_000);
});
