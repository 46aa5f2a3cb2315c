import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../../checkers/index.ts';
import { type Random, randomFrom, randomHistory } from '../../../checkers/linearizable/test-support/random-history.ts';
import { vocabularies } from '../../../checkers/linearizable/test-support/vocabularies.ts';
import { readColumns, readingOf } from '../../../core/formats/fast/columns/index.ts';
import { looksIndependent } from '../../../core/formats/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import { judgeColumns } from './fast-path.ts';
import { countNilReads, judgeHistory } from './model.ts';
import type { CheckSettings } from './settings.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-plain-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** What recorders do, and what can change the meaning of a history. */
const habits: readonly ((operations: readonly Operation[], random: Random) => readonly object[])[] = [
  (operations) => operations,
  (operations) => operations,
  (operations) => operations.map(({ index: _, ...rest }) => rest),
  (operations) => operations.map(({ index: _, time: __, ...rest }) => rest),
  (operations) => operations.map((one) => ({ ...one, key: 'x' })),
  (operations) => operations.map((one) => ({ ...one, key: Number(one.process) % 2 })),
  (operations) => operations.map((one) => (one.type === 'invoke' ? { ...one, key: 'x' } : one)),
  // The client goes on under its number after an operation without a known outcome.
  (operations) => operations.map((one) => ({ ...one, process: Number(one.process) % 4 })),
  (operations) => [{ ...operations[0], process: 'nemesis', f: 'kill', index: -1, time: 0 }, ...operations],
  (operations) => operations.map((one) => (one.type === 'ok' && one.value === null ? { ...one, value: 'nil' } : one)),
  (operations) =>
    operations.map((one) => (one.type === 'ok' && one.value !== null ? { ...one, value: [one.value] } : one)),
  (operations) => operations.map((one) => ({ ...one, value: ['k', one.value] })),
  (operations) => operations.map((one) => (one.type === 'ok' && one.value === null ? { ...one, value: 1 } : one)),
  (operations, random) =>
    operations.map((one) => (random.below(9) === 0 && one.type === 'invoke' ? { ...one, value: null } : one)),
  (operations, random) => operations.filter(() => random.below(20) > 0),
];

const names: readonly ModelName[] = ['register', 'cas-register', 'fifo-queue', 'unordered-queue', 'stack'];

it.each(names)('judges a %s like the judge of operations does, or leaves it to that one', async (name) => {
  const file = path.join(directory, `${name}.jsonl`);
  const model = models[name] as Model<unknown>;
  const vocabulary = vocabularies[name] ?? vocabularies['fifo-queue'];
  const settings: CheckSettings = {
    model: name,
    nilReads: 'value',
    failedCas: 'ignore',
    timeMs: 10_000,
    memoryBytes: 1e9,
    initial: vocabulary.initial,
  };
  let judged = 0;
  for (let seed = 0; seed < 250; seed++) {
    const random = randomFrom(seed);
    const options = {
      calls: 2 + random.below(10),
      processes: 3,
      distinctTimes: random.below(5) > 0,
      oneWrongIn: random.pick([8, 1000]),
    };
    const lines = random.pick(habits)(randomHistory(model, vocabulary as never, random, options), random);
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    const columns = readColumns(file);
    const found = columns && judgeColumns(columns, settings);
    if (columns === undefined || found === undefined) continue;
    judged++;
    const reading = readingOf(columns);
    const partition = looksIndependent(reading.operations) ? 'tuple' : 'key';
    const expected = await judgeHistory({ reading, partition, isRun: false }, settings);
    const context = `seed ${seed}:\n${lines.map((line) => JSON.stringify(line)).join('\n')}`;
    expect({ partition, notes: expected.events.notes, warnings: reading.warnings }, context).toEqual({
      partition: 'key',
      notes: [],
      warnings: [],
    });
    expect(found, context).toEqual({
      order: reading.order,
      nilReads: countNilReads(expected),
      result: expected.result,
    });
  }
  expect(judged).toBeGreaterThan(20);
});
