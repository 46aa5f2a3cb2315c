/** Compares the fast path with the slow path on files in which times are equal, or go backwards. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { checkLinearizable, linearizeColumns } from '../../../../checkers/linearizable/index.ts';
import {
  type Random,
  randomFrom,
  randomHistory,
} from '../../../../checkers/linearizable/test-support/random-history.ts';
import { vocabularies } from '../../../../checkers/linearizable/test-support/vocabularies.ts';
import { type Model, models } from '../../../../checkers/models/index.ts';
import { noLimits } from '../../../../checkers/test-support/evidence.ts';
import { cases } from '../../../../tests/test-support/cases.ts';
import type { EventColumns } from '../../../history/columns/event-columns.ts';
import type { Operation } from '../../../history/operation.ts';
import { readHistoryFile } from '../../index.ts';
import { fastPathOrder, readColumns } from './index.ts';

let file = '';
beforeAll(() => {
  file = path.join(mkdtempSync(path.join(tmpdir(), 'seamproof-order-')), 'history.jsonl');
});
afterAll(() => {
  rmSync(path.dirname(file), { recursive: true });
});

function columnsOf(lines: readonly object[]): EventColumns {
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return readColumns(file) as EventColumns;
}

/** A read of null after a write. It is stale, unless the two are concurrent. */
const staleRead = (times: readonly number[], indexes: readonly number[] = []): object[] =>
  [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 1, type: 'ok', f: 'read', value: null },
  ].map((line, at) => ({ index: indexes[at], time: times[at], ...line }));

it.each([
  ['the index decides between equal times', staleRead([1, 2, 2, 3], [0, 1, 2, 3]), 'index'],
  ['equal times without an index are concurrent', staleRead([1, 2, 2, 3]), undefined],
  ['equal times with equal indexes are concurrent', staleRead([1, 2, 2, 3], [0, 1, 1, 3]), undefined],
  ['equal times are concurrent if one line has no index', staleRead([1, 2, 2, 3], [0, 1, 2]), undefined],
  ['times that are all equal get a warning', staleRead([2, 2, 2, 2], [0, 1, 2, 3]), undefined],
  ['times that go backwards give a second order', staleRead([1, 3, 2, 3], [0, 1, 2, 3]), undefined],
])('%s', (_, lines, order) => {
  expect(fastPathOrder(columnsOf(lines))).toBe(order);
});

const clocks: readonly ((time: number, random: Random) => number)[] = [
  (time) => time,
  (time) => time >> 1,
  (time) => time >> 2,
  (time) => time >> 4,
  (time) => 999_999_999_999_000 + (time >> 2),
  // Milliseconds since 1970.
  (time) => 1_800_000_000_000 + (time >> 2),
  (time, random) => (time >> 2) - (random.below(10) === 0 ? 1 : 0),
];

function linesOf(operations: readonly Operation[], random: Random): object[] {
  const clock = random.pick(clocks);
  const hasIndexes = random.below(5) > 0;
  return operations.flatMap((operation, at) => {
    const index = (offset: number): number | undefined => (hasIndexes ? 2 * at + offset : undefined);
    const line = { ...operation, index: index(0), time: clock(operation.time, random) };
    const fault = { index: index(1), time: random.below(8), process: 'nemesis', type: 'info', f: 'kill', value: null };
    return random.below(15) === 0 ? [line, fault] : [line];
  });
}

it.each(['cas-register', 'fifo-queue', 'stack'] as const)(
  'the fast path gives the order and the result of the slow path: %s',
  async (name) => {
    const vocabulary = vocabularies[name];
    const options = { model: models[name] as Model<unknown>, initial: vocabulary.initial, limits: noLimits };
    const seeds = cases(3_000);
    const withTies = { valid: 0, invalid: 0, unknown: 0 };
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = { calls: 3 + random.below(8), processes: 3, distinctTimes: true, oneWrongIn: 4 };
      const lines = linesOf(randomHistory(options.model, vocabulary, random, shape), random);
      const columns = columnsOf(lines);
      const order = fastPathOrder(columns);
      const reading = await readHistoryFile(file);
      const label = `seed ${seed}: ${JSON.stringify(lines)}`;
      const hasOneOrder = reading.byTimes === undefined && reading.warnings.length === 0;
      if (hasOneOrder && reading.order === 'index') expect(order, label).toBe('index');
      if (order === undefined) continue;
      expect([order, hasOneOrder, reading.lines], label).toEqual([reading.order, true, lines.map((_, at) => at + 1)]);
      const expected = checkLinearizable(reading.operations, { ...options, evidence: 'none' });
      const found = linearizeColumns(columns, options);
      if (found !== undefined) expect(found, label).toEqual(expected);
      const hasTies = columns.times.subarray(0, columns.length).some((time, at, times) => time === times[at - 1]);
      if (hasTies && (found !== undefined || expected.verdict === 'invalid')) withTies[expected.verdict]++;
    }
    expect(Math.min(withTies.valid, withTies.invalid)).toBeGreaterThan(seeds.length / 100);
  },
);
