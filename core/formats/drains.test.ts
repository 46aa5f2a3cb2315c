import { describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizable/index.ts';
import { type Model, models } from '../../checkers/models/index.ts';
import { parseHistory } from './read.ts';

const limits = { timeMs: 10_000, memoryBytes: 1e9 };
type Event = readonly [process: number, type: string, f: string, value?: string | undefined];

const enqueue = (value: number): readonly Event[] => [
  [0, 'invoke', 'enqueue', String(value)],
  [0, 'ok', 'enqueue', String(value)],
];
const drain = (type: string, value?: string): readonly Event[] => [
  [1, 'invoke', 'drain'],
  [1, type, 'drain', value],
];
const parse = (...parts: readonly (readonly Event[])[]) =>
  parseHistory(
    parts
      .flat()
      .map(([process, type, f, value = 'nil']) => `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`)
      .join('\n'),
  );

describe.each(['unordered-queue', 'fifo-queue'] as const)('a drained %s', (name) => {
  const verdictOn = (...parts: readonly (readonly Event[])[]): string =>
    checkLinearizable(parse(...parts).operations, { model: models[name] as Model<unknown>, limits }).verdict;

  it.each<[string, string, readonly (readonly Event[])[]]>([
    ['valid', 'all values came out', [enqueue(1), enqueue(2), drain('ok', '[1 2]')]],
    ['valid', 'they came out in an order that was not recorded', [enqueue(1), enqueue(2), drain('ok', '[2 1]')]],
    ['invalid', 'a value was lost', [enqueue(1), enqueue(2), drain('ok', '[1]')]],
    ['invalid', 'all values were lost', [enqueue(1), drain('ok', '[]')]],
    ['invalid', 'a value came out that was never put in', [enqueue(1), drain('ok', '[1 3]')]],
    ['invalid', 'a value came out twice', [enqueue(1), drain('ok', '[1]'), drain('ok', '[1]')]],
    [
      'valid',
      'an unfinished drain may have taken the value that is missing',
      [enqueue(1), enqueue(2), drain('info', '[1]'), drain('ok', '[]')],
    ],
    [
      'valid',
      'a drain that never ended may have taken all',
      [enqueue(1), enqueue(2), drain('info').slice(0, 1), drain('ok', '[]')],
    ],
    [
      'invalid',
      'an unfinished drain leaves no value that was put in later',
      [drain('info'), enqueue(1), drain('ok', '[1]'), drain('ok', '[1]')],
    ],
    [
      'valid',
      'a dequeue without an outcome took the value before an unfinished drain',
      [enqueue(1), [[2, 'invoke', 'dequeue']], drain('ok', '[]'), drain('info')],
    ],
    [
      'invalid',
      'such a dequeue would have had to take two values',
      [enqueue(1), enqueue(2), [[2, 'invoke', 'dequeue']], drain('ok', '[]'), drain('info')],
    ],
    [
      'invalid',
      'a value was lost before the unfinished drain began',
      [enqueue(1), drain('ok', 'nil'), drain('info', '[1]')],
    ],
    ['invalid', 'a failed drain took nothing', [enqueue(1), drain('fail'), drain('ok', '[]')]],
  ])('is %s if %s', (verdict, _, parts) => {
    expect(verdictOn(...parts)).toBe(verdict);
  });

  it('may get another value while it is drained', () => {
    const during: readonly Event[] = [[1, 'invoke', 'drain'], ...enqueue(2), [1, 'ok', 'drain', '[1]']];
    expect(verdictOn(enqueue(1), during)).toBe('valid');
    expect(
      verdictOn(enqueue(1), during, [
        [0, 'invoke', 'dequeue'],
        [0, 'ok', 'dequeue', '1'],
      ]),
    ).toBe('invalid');
  });
});

it('a long history with an unfinished drain is decided, because only missing values may have come out', () => {
  const values = Array.from({ length: 300 }, (_, value) => value);
  const rest = values.filter((value) => value % 2 === 0);
  const { operations } = parse(...values.map(enqueue), drain('info'), drain('ok', `[${rest.join(' ')}]`));
  expect(checkLinearizable(operations, { model: models['unordered-queue'], limits }).verdict).toBe('valid');
});

it('a drain concerns only the queue of its key', () => {
  const on = (key: string, time: number, process: number, type: string, f: string, value: unknown = null): string =>
    JSON.stringify({ time, process, type, f, value, key });
  const lost = (key: string): string =>
    [
      on('a', 1, 0, 'invoke', 'enqueue', 1),
      on('a', 2, 0, 'ok', 'enqueue', 1),
      on(key, 3, 1, 'invoke', 'drain'),
      on(key, 4, 1, 'info', 'drain'),
      on('a', 5, 0, 'invoke', 'dequeue'),
      on('a', 6, 0, 'ok', 'dequeue'),
      on('b', 7, 0, 'invoke', 'dequeue'),
      on('b', 8, 0, 'ok', 'dequeue'),
    ].join('\n');
  const verdictOn = (text: string) =>
    checkLinearizable(parseHistory(text).operations, { model: models['unordered-queue'], limits }).verdict;
  expect([verdictOn(lost('a')), verdictOn(lost('b'))]).toEqual(['valid', 'invalid']);
});

it('a drain becomes dequeues on its lines, and the other operations keep their index', () => {
  const { operations, lines } = parse(enqueue(7), drain('ok', '[7]'), enqueue(8));
  expect(operations.map(({ index, process, type, f, value }) => `${index} ${process} ${type} ${f} ${value}`)).toEqual([
    '0 0 invoke enqueue 7',
    '1 0 ok enqueue 7',
    '2 1 invoke dequeue null',
    '6 2 invoke dequeue null',
    '7 2 ok dequeue 7',
    '3 1 ok dequeue null',
    '4 0 invoke enqueue 8',
    '5 0 ok enqueue 8',
  ]);
  expect(lines).toEqual([1, 2, 3, 3, 4, 4, 5, 6]);
});
