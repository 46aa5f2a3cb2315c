/**
 * Random histories get the same verdict in every form in which recorders write them, so no operation is lost or moved.
 */
import { describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizable/index.ts';
import { type Random, randomFrom, randomHistory } from '../../checkers/linearizable/test-support/random-history.ts';
import { vocabularies } from '../../checkers/linearizable/test-support/vocabularies.ts';
import { models } from '../../checkers/models/index.ts';
import type { Operation } from '../history/operation.ts';
import { parseHistory } from './read.ts';

const limits = { timeMs: 10_000, memoryBytes: 1e9 };
const verdictOn = (operations: readonly Operation[]): string =>
  checkLinearizable(operations, { model: models['cas-register'], limits }).verdict;

const seeds = Array.from({ length: 150 }, (_, seed) => seed);
const historyOf = (random: Random): readonly Operation[] =>
  randomHistory(models['cas-register'], vocabularies['cas-register'], random, {
    calls: 8,
    processes: 3,
    distinctTimes: true,
  });

const lines = (entries: readonly object[]): string => entries.map((entry) => JSON.stringify(entry)).join('\n');

/** One entry for each whole operation, in any order. */
function wholes(operations: readonly Operation[], random: Random): readonly object[] {
  const entries = operations.flatMap((invocation, position) => {
    const { process, type, f, value, time } = invocation;
    if (type !== 'invoke') return [];
    const completion = operations.slice(position + 1).find((one) => one.process === process);
    const result = f === 'read' ? (completion?.value ?? null) : value;
    const end = completion === undefined ? {} : { status: completion.type, end: completion.time };
    return [{ client: process, op: f, value: result, start: time, ...end }];
  });
  return entries
    .map((entry) => ({ entry, at: random.below(1000) }))
    .sort((a, b) => a.at - b.at)
    .map(({ entry }) => entry);
}

function table(operations: readonly Operation[], delimiter: string): string {
  const cell = (value: unknown): string => (value === null ? '' : `"${JSON.stringify(value).replaceAll('"', '""')}"`);
  const rows = operations.map(({ time, process, type, f, value }) =>
    [time, process, type, f, cell(value)].join(delimiter),
  );
  return [['time', 'process', 'type', 'f', 'value'].join(delimiter), ...rows].join('\r\n');
}

const forms: Readonly<Record<string, (operations: readonly Operation[], random: Random) => string>> = {
  'one entry for each operation': (operations, random) => lines(wholes(operations, random)),
  'a table with commas': (operations) => table(operations, ','),
  'a table with semicolons': (operations) => table(operations, ';'),
  'seconds with fractions': (operations) =>
    lines(
      operations.map(({ index: _, ...operation }) => ({ ...operation, time: 1_935_833_400 + operation.time / 1024 })),
    ),
};

describe.each(Object.entries(forms))('a history in %s', (_, write) => {
  it('gets the verdict that it has as a history.jsonl', () => {
    const counts = { valid: 0, invalid: 0, unknown: 0 };
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const operations = historyOf(random);
      const expected = verdictOn(operations) as keyof typeof counts;
      const text = write(operations, random);
      expect(verdictOn(parseHistory(text).operations), `seed ${seed}:\n${text}`).toBe(expected);
      counts[expected]++;
    }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(10);
  });
});
