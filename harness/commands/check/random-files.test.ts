/**
 * Writes random histories into files as different recorders do, and compares the verdict on each file with brute force
 * on what really happened. A file that hides a part of it may lead to `unknown`, never to the wrong verdict.
 */
import { describe, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../../checkers/index.ts';
import { oracle } from '../../../checkers/linearizable/test-support/oracle.ts';
import { type Random, randomFrom, randomHistory } from '../../../checkers/linearizable/test-support/random-history.ts';
import { vocabularies } from '../../../checkers/linearizable/test-support/vocabularies.ts';
import { parseHistory } from '../../../core/formats/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { judgeHistory } from './model.ts';

const seeds = cases(200);

type Fields = Partial<Record<keyof Operation | 'call' | 'return' | 'status' | 'result', unknown>>;

function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  return items
    .map((item) => ({ item, at: random.below(1 << 20) }))
    .sort((a, b) => a.at - b.at)
    .map(({ item }) => item);
}

const without =
  (...names: readonly (keyof Operation)[]) =>
  (operation: Operation): Fields =>
    Object.fromEntries(Object.entries(operation).filter(([name]) => !names.includes(name as keyof Operation)));

const clientByClient = (operations: readonly Operation[]): readonly Operation[] =>
  [...operations].sort((a, b) => Number(a.process) - Number(b.process) || a.index - b.index);

interface Recorder {
  /** The file says all of what happened. */
  readonly exact: boolean;
  write(operations: readonly Operation[], random: Random, clients: number): readonly Fields[];
  /** What the file says. Absent: what happened. */
  said?(operations: readonly Operation[], clients: number): readonly Operation[];
}

const ticking = (operations: readonly Operation[]): readonly Operation[] =>
  operations.map((one) => ({ ...one, time: Math.floor(one.time / 4) }));

/**
 * After an operation without a known outcome, the generator adds the number of clients to a process. This undoes that.
 */
const keepingNumbers = (operations: readonly Operation[], clients: number): readonly Operation[] =>
  ticking(operations).map((one) => (one.process === 'nemesis' ? one : { ...one, client: one.process % clients }));

function asWhole(invocation: Operation, at: number, operations: readonly Operation[]): readonly Fields[] {
  const { type, client, f, key, value, time } = invocation;
  if (type !== 'invoke') return [];
  const end = operations.slice(at + 1).find(({ process }) => process === invocation.process);
  return [
    {
      client,
      f,
      key,
      value,
      call: time,
      return: end?.time,
      status: end?.type,
      result: end?.type === 'ok' ? end.value : null,
    },
  ];
}

const recorders: Readonly<Record<string, Recorder>> = {
  'its lines in order, without times': { exact: true, write: (operations) => operations.map(without('index', 'time')) },
  'an index, and shuffled lines': {
    exact: true,
    write: (operations, random) => shuffled(operations, random).map(without('time')),
  },
  'an index, and the same time everywhere': {
    exact: true,
    write: (operations) => operations.map((one) => ({ ...one, time: 0 })),
  },
  'an index, and a clock that ticks rarely': { exact: true, write: ticking },
  'times, and the lines of one client after those of another': {
    exact: true,
    write: (operations) => clientByClient(operations).map(without('index')),
  },
  'times that step back': {
    exact: false,
    write: (operations, random) =>
      operations.map((one) => ({ ...one, time: Math.max(0, one.time * 10 - random.below(30)) })),
  },
  // Events of different clients at the same time count as concurrent.
  'a clock that ticks rarely, and no index': {
    exact: false,
    write: (operations) => ticking(operations).map(without('index')),
    said: ticking,
  },
  'equal times, and clients that go on after an unknown outcome': {
    exact: false,
    write: (operations, _, clients) =>
      keepingNumbers(operations, clients).map(({ client, index: __, ...one }) => ({
        ...one,
        process: client ?? one.process,
      })),
    said: keepingNumbers,
  },
  'equal times, and one entry for each operation with its argument and its result': {
    exact: false,
    write: (operations, _, clients) => keepingNumbers(operations, clients).flatMap(asWhole),
    said: keepingNumbers,
  },
  'answers that repeat the argument or say OK': {
    exact: true,
    write: (operations, random) =>
      operations.map((one) => {
        if (one.type !== 'ok' || one.value !== null || one.f === 'read' || one.f === 'dequeue' || one.f === 'pop')
          return one;
        const invocation = operations.findLast((other) => other.process === one.process && other.index < one.index);
        return { ...one, value: random.pick([null, 'OK', invocation?.value ?? null]) };
      }),
  },
};

describe.each(Object.entries(recorders))(
  'a file with %s',
  (recorder, { exact, write, said = (operations) => operations }) => {
    const names: readonly ModelName[] = [
      'register',
      'cas-register',
      'set',
      'fifo-queue',
      'append-log',
      'stack',
      'counter',
    ];

    it.each(names)('leads to the right verdict on a %s', async (name) => {
      const model = models[name] as Model<unknown>;
      const vocabulary = vocabularies[name];
      const seen = { valid: 0, invalid: 0, unknown: 0 };
      for (const seed of seeds) {
        const random = randomFrom(seed);
        const shape = { calls: 3 + random.below(5), processes: 1 + random.below(4), distinctTimes: true };
        const happened = randomHistory(model, vocabulary, random, shape).filter(({ key }) => key !== '__proto__');
        const text = write(happened, random, shape.processes)
          .map((fields) => JSON.stringify(fields))
          .join('\n');
        const reading = parseHistory(`${text}\n`);
        // By chance, the lines of one client all stand before those of the next. Then the file looks as if it was
        // written client by client.
        if (recorder === 'times that step back' && reading.order === 'times') continue;
        // If all times are equal, the lines decide, and not the times.
        if (recorder.startsWith('equal times') && reading.order !== 'times') continue;
        const { result } = await judgeHistory(
          { reading, partition: 'key', isRun: false },
          {
            model: name,
            nilReads: 'value',
            failedCas: 'ignore',
            writeAnswers: 'ignore',
            timeMs: 60_000,
            memoryBytes: 1e9,
            workers: 1,
          },
          'none',
        );
        seen[result.verdict]++;
        const label = `seed ${seed}: ${result.summary}\n${text}`;
        const expected = oracle(said(happened, shape.processes), model, vocabulary.initial) ? 'valid' : 'invalid';
        if (result.verdict !== 'unknown') expect(result.verdict, label).toBe(expected);
        else if (exact) expect(result.summary, label).toMatch(/^Nothing to judge/);
      }
      expect(seen.valid).toBeGreaterThan(seeds.length / 10);
      expect(seen.invalid).toBeGreaterThan(0);
    });
  },
);
