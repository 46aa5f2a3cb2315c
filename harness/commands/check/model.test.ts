import { expect, it } from 'vitest';
import { parseHistory } from '../../../core/formats/index.ts';
import { judgeHistory } from './model.ts';

it.each([
  ['info', 'unknown'],
  ['ok', 'invalid'],
])('a value from the start may have come out in a drain that ended as %s: %s', async (type, verdict) => {
  const reading = parseHistory(`
    {:process 0 :type :invoke :f :enqueue :value 1}
    {:process 0 :type :ok :f :enqueue :value nil}
    {:process 1 :type :invoke :f :drain :value nil}
    {:process 1 :type :${type} :f :drain :value ${type === 'ok' ? '[1]' : 'nil'}}
    {:process 2 :type :invoke :f :dequeue :value nil}
    {:process 2 :type :ok :f :dequeue :value nil}
  `);
  const { result } = await judgeHistory(
    { reading, partition: 'key', isRun: false },
    {
      model: 'unordered-queue',
      initial: [7],
      nilReads: 'value',
      failedCas: 'ignore',
      timeMs: 60_000,
      memoryBytes: 1e9,
      workers: 1,
    },
  );
  expect(result).toMatchObject({
    verdict,
    summary: verdict === 'unknown' ? expect.stringContaining('drain on line 4') : expect.any(String),
  });
});

it.each([
  ['its holder', 0, 'valid'],
  ['another client', 1, 'invalid'],
])(
  'in a history that names no callers, only the client that holds a lock can release it: %s',
  async (_who, process, verdict) => {
    const reading = parseHistory(`
    {:process 0 :type :invoke :f :acquire}
    {:process 0 :type :ok :f :acquire}
    {:process ${process} :type :invoke :f :release}
    {:process ${process} :type :ok :f :release}
  `);
    const { result, events } = await judgeHistory(
      { reading, partition: 'key', isRun: false },
      { model: 'owner-mutex', nilReads: 'value', failedCas: 'ignore', timeMs: 60_000, memoryBytes: 1e9, workers: 1 },
    );
    expect(result.verdict).toBe(verdict);
    expect(events.notes).toEqual([expect.stringContaining('each client counts as one')]);
  },
);

it.each([
  ['nothing was there', '', 'valid'],
  [
    'a value was there',
    '{:process 0 :type :invoke :f :push :value 1} {:process 0 :type :ok :f :push :value 1}',
    'invalid',
  ],
  [
    'the word itself was there',
    '{:process 0 :type :invoke :f :push :value "empty"} {:process 0 :type :ok :f :push}',
    'valid',
  ],
])('a removal can say in a word that it found nothing: %s', async (_what, before, verdict) => {
  const reading = parseHistory(
    `${before} {:process 0 :type :invoke :f :pop} {:process 0 :type :ok :f :pop :value "empty"}`,
  );
  const { result } = await judgeHistory(
    { reading, partition: 'key', isRun: false },
    { model: 'stack', nilReads: 'value', failedCas: 'ignore', timeMs: 60_000, memoryBytes: 1e9, workers: 1 },
  );
  expect(result.verdict).toBe(verdict);
});
