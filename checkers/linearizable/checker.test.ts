import { expect, it } from 'vitest';
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { linearizableChecker } from './index.ts';
import { limits } from './test-support/budgets.ts';
import { history, type Line } from './test-support/write-history.ts';

function check(operations: readonly Operation[]) {
  const evidence: RunEvidence = {
    history: operations,
    traffic: [],
    logs: [],
    faults: [],
    windows: [],
    signals: [],
    nodes: [],
    replicas: [],
    workload: 'registers',
    nemeses: [],
  };
  return linearizableChecker.check(evidence, limits);
}

const on = (key: string, process: number, f: string, input: unknown, output: unknown = null): Line[] => [
  { process, type: 'invoke', f, value: input, key },
  { process, type: 'ok', f, value: output, key },
];

it('a run with linearizable registers is valid, and the evidence says how many operations were judged', async () => {
  const result = await check(
    history(
      ...on('a', 0, 'write', 1),
      ...on('b', 0, 'read', null),
      ...on('a', 1, 'cas', [1, 2]),
      ...on('a', 1, 'read', null, 2),
    ),
  );
  expect(result).toMatchObject({
    verdict: 'valid',
    examined: { operations: 4, partitions: 2, constraining: 4 },
    evidence: [{ kind: 'proof' }],
  });
});

it('a violation describes the operations with their indexes, and lists the values that could have been read', async () => {
  const faults: Line = { process: 'nemesis', type: 'info', f: 'pause-leader' };
  const orders = on('order-1', 5, 'place-order', { sku: 'x' });
  const result = await check(
    history(faults, ...orders, ...on('a', 0, 'write', 1), ...on('a', 0, 'write', 2), ...on('a', 1, 'read', null, 1)),
  );
  expect(result.verdict).toBe('invalid');
  expect(result.summary).toContain('on key "a"');
  const [first, contradiction] = result.evidence;
  expect(first).toMatchObject({ kind: 'violation', operations: [7, 8], data: { allowed: [2] } });
  expect(contradiction).toMatchObject({
    kind: 'violation',
    operations: [3, 4, 5, 6, 7, 8],
    data: { core: [5, 6, 7, 8], minimal: true },
  });
  expect(contradiction?.summary).toMatch(/process 1 a: read\(\) → 1 \(index 7–8\)/);
});

it('a read of a value that only a failed cas had offered is impossible by itself, and the evidence names the cas', async () => {
  const refused: Line[] = [
    { process: 0, type: 'invoke', f: 'cas', value: [null, 4], key: 'a' },
    { process: 0, type: 'fail', f: 'cas', value: [null, 4], key: 'a' },
  ];
  const { evidence } = await check(history(...refused, ...on('a', 1, 'read', null, 4), ...on('a', 0, 'write', 4)));
  expect(evidence.slice(1, 3)).toMatchObject([
    {
      operations: [2, 3],
      summary: expect.stringMatching(/^This result is impossible, whatever the other operations did: process 1 /),
    },
    { operations: [0, 1, 2, 3], summary: expect.stringContaining('an aborted read') },
  ]);
});

it('a run without register operations is unknown, not valid', async () => {
  expect(await check(history(...on('order-1', 0, 'place-order', {})))).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('no register operations'),
  });
});

it('an inconsistent history is unknown, and the evidence says where it is inconsistent', async () => {
  const result = await check(history({ process: 0, type: 'ok', f: 'read', value: 1, key: 'a' }));
  expect(result).toMatchObject({ verdict: 'unknown', evidence: [{ kind: 'context', operations: [0] }] });
});
