/** A run that was killed: it is judged by what it recorded, and never `valid`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { prepare } from '../prepare/index.ts';
import { runFiles } from '../stored/files.ts';
import { isCutOff, judgeCutOff, writeBeginning } from './cut-off.ts';

const value = { orderKey: 'k', customer: 'c', amountCents: 5, items: [{ sku: 'sku-1', quantity: 1 }], wait: 'durable' };
const placement = { process: 0, f: 'place-order', key: 'k' } as const;

async function judged(workload: string, history: readonly Omit<Operation, 'index' | 'time'>[]) {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-cut-off-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeBeginning(
    directory,
    await prepare(resolveForTest({ flags: { workload } }), registry),
    '2026-01-02T03:04:05.678Z',
  );
  const lines = history.map((operation, index) => JSON.stringify({ index, time: index * 1e6, ...operation }));
  // The last line is torn, as when the harness is killed while it writes.
  writeFileSync(path.join(directory, runFiles.history), `${lines.join('\n')}\n{"index":`);
  expect(isCutOff(directory)).toBe(true);
  const { report } = await judgeCutOff(directory, registry);
  return report;
}

it('is unknown, and says first that it never finished, when nothing is wrong so far', async () => {
  const { verdict, run } = await judged('orders', [
    { ...placement, type: 'invoke', value },
    { ...placement, type: 'ok', value: { orderId: 'o', status: 'PENDING', amountCents: 5 } },
  ]);
  expect(verdict).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/^Unknown: course: the run never finished/),
  });
  expect(run).toMatchObject({ exitCode: 2, stats: { ops: { 'place-order': { ok: 1 } } } });
});

it('is invalid when an answer was wrong, whatever would have followed', async () => {
  const { verdict, run } = await judged('orders', [
    { ...placement, type: 'invoke', value },
    { ...placement, type: 'ok', value: { orderId: 'o', status: 'PENDING', amountCents: 6 } },
  ]);
  expect(verdict).toMatchObject({ verdict: 'invalid', summary: expect.stringContaining('6 cents instead of 5') });
  expect(run.exitCode).toBe(1);
});

it('does not rely on a refusal, because a fault may have delivered the request again', async () => {
  const write = { process: 0, f: 'write', key: 'r-1', value: 7 } as const;
  const read = { process: 1, f: 'read', key: 'r-1' } as const;
  const { verdict } = await judged('registers', [
    { ...write, type: 'invoke' },
    { ...write, type: 'fail', error: { code: 'unavailable', message: '' } },
    { ...read, type: 'invoke', value: null },
    { ...read, type: 'ok', value: 7 },
  ]);
  expect(verdict.verdict).toBe('unknown');
});
