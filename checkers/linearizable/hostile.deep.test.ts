/** Histories so large that a checker whose work grows faster than their length would never finish. */
import { expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { models } from '../models/index.ts';
import { checkCounted, limits } from './test-support/budgets.ts';

const casRegister = models['cas-register'];

it('a history of a million operations on one key is decided, and a stale read at its end is found', () => {
  const operations: Operation[] = [];
  const record = (process: number, type: 'invoke' | 'ok', f: string, value: unknown): void => {
    operations.push({ index: operations.length, time: operations.length, process, type, f, value });
  };
  for (let at = 0; at < 500_000; at++) {
    record(0, 'invoke', 'write', at % 5);
    record(1, 'invoke', 'read', null);
    record(0, 'ok', 'write', at % 5);
    record(1, 'ok', 'read', at % 2 === 0 ? at % 5 : at === 0 ? null : (at + 4) % 5);
  }
  const result = checkCounted(operations, { model: casRegister, limits });
  expect(result).toMatchObject({ verdict: 'valid', examined: { operations: 1_000_000 } });
  // The memory of the search depends on how many operations are open at a time, not on the length of the history.
  expect(result.examined.mostHeld).toBeLessThan(10);
  record(0, 'invoke', 'read', null);
  record(0, 'ok', 'read', 0);
  expect(checkCounted(operations, { model: casRegister, limits })).toMatchObject({
    verdict: 'invalid',
    firstImpossible: { invocation: 2_000_000 },
    minimal: { verified: true },
  });
});

it('a million keys are judged one by one, and the result names the key with a violation', () => {
  const operations: Operation[] = [];
  for (let key = 0; key < 1_000_000; key++) {
    const common = { process: key % 7, f: 'write', value: key, key: `key ${key}` };
    operations.push({ index: 2 * key, time: 2 * key, type: 'invoke', ...common });
    operations.push({ index: 2 * key + 1, time: 2 * key + 1, type: 'ok', ...common });
  }
  const read = (key: number, value: number): void => {
    const common = { process: 0, f: 'read', key: `key ${key}` };
    for (const type of ['invoke', 'ok'] as const)
      operations.push({
        index: operations.length,
        time: operations.length,
        type,
        value: type === 'ok' ? value : null,
        ...common,
      });
  };
  read(999_999, 999_999);
  expect(checkCounted(operations, { model: casRegister, limits })).toMatchObject({
    verdict: 'valid',
    examined: { partitions: 1_000_000 },
  });
  read(777_777, 777_776);
  expect(checkCounted(operations, { model: casRegister, limits })).toMatchObject({
    verdict: 'invalid',
    key: 'key 777777',
  });
});

it('a large set is judged element by element if no operation reads the whole set', () => {
  const operations: Operation[] = [];
  const add = (process: number, type: 'invoke' | 'ok', f: string, value: unknown): void => {
    operations.push({ index: operations.length, time: operations.length, process, type, f, value });
  };
  // Forty concurrent clients, each of which adds a different element.
  for (let round = 0; round < 500; round++) {
    for (let process = 0; process < 40; process++) add(process, 'invoke', 'add', 40 * round + process);
    for (let process = 0; process < 40; process++) add(process, 'ok', 'add', 40 * round + process);
  }
  const ask = (found: boolean): readonly Operation[] => {
    const [asked, answered] = [operations.length, operations.length + 1];
    const common = { process: 0, f: 'contains' };
    return [
      ...operations,
      { index: asked, time: asked, type: 'invoke', value: 777, ...common },
      { index: answered, time: answered, type: 'ok', value: found, ...common },
    ];
  };
  expect(checkCounted(ask(true), { model: models.set, limits })).toMatchObject({
    verdict: 'valid',
    examined: { partitions: 20_000 },
  });
  expect(checkCounted(ask(false), { model: models.set, limits })).toMatchObject({
    verdict: 'invalid',
    summary: expect.stringContaining('777'),
  });
});
