import { expect, it } from 'vitest';
import type { Verdict } from '../../../core/history/index.ts';
import type { CheckOptions } from './options.ts';
import { checkText, eventsOf, type TimedCall } from './test-support/check-text.ts';

it.each<[string, CheckOptions, Verdict, ...TimedCall[]]>([
  [
    'a client sees its own addition at equal times',
    { checker: 'counter' },
    'invalid',
    [0, 'add', 1, 1, 1, 2],
    [0, 'read', null, 0, 2, 3],
  ],
  ['another client may miss it', { checker: 'counter' }, 'valid', [0, 'add', 1, 1, 1, 2], [1, 'read', null, 0, 2, 3]],
  [
    'each of two busy clients sees its own',
    { checker: 'counter' },
    'invalid',
    [0, 'add', 1, 1, 1, 2],
    [0, 'read', null, 1, 2, 3],
    [1, 'add', 1, 1, 1, 2],
    [1, 'read', null, 0, 2, 3],
  ],
  [
    'they may miss the other',
    { checker: 'counter' },
    'valid',
    [0, 'add', 1, 1, 1, 2],
    [0, 'read', null, 1, 2, 3],
    [1, 'add', 1, 1, 1, 2],
    [1, 'read', null, 1, 2, 3],
  ],
  [
    'a drain shows a loss',
    { checker: 'queue' },
    'invalid',
    [0, 'enqueue', 5, 5, 1, 2],
    [0, 'enqueue', 6, 6, 3, 4],
    [1, 'drain', null, [5], 5, 6],
  ],
  [
    'a drain shows that all is there',
    { checker: 'queue' },
    'valid',
    [0, 'enqueue', 5, 5, 1, 2],
    [1, 'drain', null, [5], 5, 6],
  ],
  [
    '"empty" is no value',
    { checker: 'queue' },
    'valid',
    [0, 'enqueue', 5, 5, 1, 2],
    [0, 'dequeue', null, 5, 3, 4],
    [0, 'dequeue', null, 'empty', 5, 6],
  ],
  [
    'pairs name keys',
    { checker: 'set' },
    'valid',
    [0, 'add', ['x', 1], ['x', 1], 1, 2],
    [1, 'read', ['x', null], ['x', [1]], 3, 4],
  ],
  [
    'false has two meanings',
    { checker: 'set' },
    'unknown',
    [0, 'add', 1, 1, 1, 2],
    [0, 'add', 2, false, 3, 4],
    [1, 'read', null, [1], 5, 6],
  ],
  [
    'a loss counts under both',
    { checker: 'set' },
    'invalid',
    [0, 'add', 1, 1, 1, 2],
    [0, 'add', 2, false, 3, 4],
    [1, 'read', null, [], 5, 6],
  ],
  [
    'a missing set has lost all',
    { checker: 'set' },
    'invalid',
    [0, 'add', 1, 1, 1, 2],
    [1, 'read', null, [1], 3, 4],
    [1, 'read', null, null, 5, 6],
  ],
  [
    'a missing counter is 0',
    { checker: 'counter' },
    'invalid',
    [0, 'add', 1, 1, 1, 2],
    [1, 'read', null, 1, 3, 4],
    [1, 'read', null, null, 5, 6],
  ],
  [
    'null may say nothing',
    { checker: 'set', nilReads: 'any' },
    'valid',
    [0, 'add', 1, 1, 1, 2],
    [1, 'read', null, [1], 3, 4],
    [1, 'read', null, null, 5, 6],
  ],
  [
    'a counter is no set',
    { checker: 'set' },
    'unknown',
    [0, 'add', 1, 1, 1, 2],
    [1, 'read', null, 1, 3, 4],
    [1, 'read', null, null, 5, 6],
  ],
])('reads a file as a model does: %s', async (_, options, verdict, ...calls) => {
  expect(await checkText(eventsOf(...calls), options)).toMatchObject({
    result: { verdict },
    read: { format: 'jsonl', order: 'times' },
  });
});

/** By the lines, the read comes after the write and misses it. */
function registerHistory(times: readonly number[], read: number | null): string {
  const events = [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 2, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 2, type: 'ok', f: 'read', value: 1 },
    { process: 1, type: 'ok', f: 'read', value: read },
  ];
  return events.map((event, at) => `${JSON.stringify({ ...event, key: 'a', time: times[at] })}\n`).join('');
}

it.each([
  [undefined, 'unknown'],
  ['recorded', 'invalid'],
  ['times', 'valid'],
] as const)('judges by both orders if times go backwards: %s', async (order, verdict) => {
  const { result } = await checkText(registerHistory([10, 11, 30, 20, 40, 50], null), {
    checker: 'linearizable',
    order,
  });
  expect(result.verdict).toBe(verdict);
  if (order === undefined) expect(result.summary).toContain('--order recorded or --order times');
});

it('gives no verdict that depends on a guess about an outcome', async () => {
  const entries = [
    { process: 0, f: 'add', value: 1, call: 1, return: 2 },
    { process: 0, f: 'add', value: 2, result: 'connection reset', call: 3, return: 4 },
    { process: 1, f: 'read', value: [1], call: 5, return: 6 },
  ];
  expect((await checkText(entries, { checker: 'set' })).result).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('on line 2 may or may not mean that the add succeeded'),
  });
});

it('names the line of a completion without an invocation, and of a value that is no pair', async () => {
  const lone = [{ process: 1, type: 'ok', f: 'read', value: [1] }];
  await expect(checkText(lone, { checker: 'set' })).rejects.toThrow('history, line 1: process 1 completes read');
  await expect(checkText(eventsOf([0, 'add', 1, 1, 1, 2]), { checker: 'set', partition: 'tuple' })).rejects.toThrow(
    'line 1: got 1',
  );
});
