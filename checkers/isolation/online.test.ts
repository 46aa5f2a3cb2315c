import { expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { evidenceOf, noLimits } from '../test-support/evidence.ts';
import { isolation, OnlineIsolation } from './index.ts';

const event = (index: number, process: number, type: Operation['type'], value: unknown): Operation => ({
  index,
  time: index,
  process,
  type,
  f: 'txn',
  value,
});

const writeSkew = [
  event(0, 0, 'invoke', [
    ['r', 'x', null],
    ['append', 'y', 1],
  ]),
  event(1, 1, 'invoke', [
    ['r', 'y', null],
    ['append', 'x', 1],
  ]),
  event(2, 0, 'ok', [
    ['r', 'x', []],
    ['append', 'y', 1],
  ]),
  event(3, 1, 'ok', [
    ['r', 'y', []],
    ['append', 'x', 1],
  ]),
];

it('finds an anomaly while the history is still being recorded', () => {
  const online = new OnlineIsolation({ promised: 'serializable', limits: noLimits });
  expect(writeSkew.slice(0, 3).map((operation) => online.append(operation))).toEqual([undefined, undefined, undefined]);
  // Checks are further apart the longer they take, so a later transaction can be the one that brings it up.
  let found = online.append(writeSkew[3] as Operation);
  for (let index = 4; found === undefined; index += 2) {
    online.append(event(index, 2, 'invoke', [['append', 'z', index]]));
    found = online.append(event(index + 1, 2, 'ok', [['append', 'z', index]]));
  }
  expect(found).toMatchObject({ verdict: 'invalid', summary: expect.stringContaining('write skew') });
  expect(online.end()).toBe(found);
});

it('says nothing about a history that keeps the promise', () => {
  const online = new OnlineIsolation({ promised: 'snapshot-isolation', limits: noLimits });
  expect(writeSkew.map((operation) => online.append(operation))).toEqual([undefined, undefined, undefined, undefined]);
  expect(online.end().verdict).toBe('valid');
});

it('judges the transactions of a run by the level that the target promises, and leaves a story for the report', async () => {
  const evidence = evidenceOf({ history: writeSkew });
  const result = await isolation.check(evidence, noLimits);
  expect(result).toMatchObject({
    verdict: 'invalid',
    summary: 'The transactions break strict-serializable: write skew (G2-item).',
  });
  expect(result.evidence[0]).toMatchObject({
    kind: 'violation',
    operations: [0, 1, 2, 3],
    data: { anomaly: 'G2-item', story: { title: 'Write skew (G2-item)' } },
  });
  expect(await isolation.check({ ...evidence, target: { isolation: 'snapshot-isolation' } }, noLimits)).toMatchObject({
    verdict: 'valid',
  });
});
