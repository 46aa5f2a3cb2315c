/** Histories that are hard for a checker. Each must get its verdict soon: an inefficient search would far exceed the time limits. */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { type Model, models } from '../models/index.ts';
import { checkLinearizable } from './index.ts';
import { history, type Line } from './test-support/write-history.ts';

const limits = { timeMs: 120_000, memoryBytes: 1e9 };
const casRegister = models['cas-register'];

function verdictOf(operations: readonly Operation[], model: Model<unknown> = casRegister) {
  return checkLinearizable(operations, { model, limits, evidence: 'none' }).verdict;
}

const invoke = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'invoke', f, value });
const ok = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'ok', f, value });
const call = (process: number, f: string, input: unknown, output: unknown = null): Line[] => [
  invoke(process, f, input),
  ok(process, f, output),
];

describe('thirty operations that stay open for a long time', () => {
  const crowd = Array.from({ length: 30 }, (_, at) => at + 1);
  const busy = Array.from({ length: 3_000 }, (_, at) => [
    ...call(0, 'write', at % 5),
    ...call(0, 'cas', [at % 5, (at + 1) % 5]),
    ...call(0, 'read', null, (at + 1) % 5),
  ]).flat();

  it.each<[string, (at: number) => [f: string, input: unknown]]>([
    ['writes of one value', () => ['write', 3]],
    ['writes of different values', (at) => ['write', 100 + at]],
  ])('do not prevent a verdict when they are %s', (_, operation) => {
    const opened = crowd.map((process) => invoke(process, ...operation(process)));
    const closed = crowd.map((process) => ok(process, operation(process)[0]));
    const last = call(0, 'write', 4);
    expect(verdictOf(history(...opened, ...busy, ...last, ...call(0, 'read', null, 4), ...closed))).toBe('valid');
    // No operation writes a 9.
    expect(verdictOf(history(...opened, ...busy, ...last, ...call(0, 'read', null, 9), ...closed))).toBe('invalid');
  });
});

it('thirty open compare-and-sets that can each take effect at thousands of points get no wrong verdict', () => {
  const opened = Array.from({ length: 30 }, (_, at) => invoke(at + 1, 'cas', [at % 5, (at + 2) % 5]));
  const closed = Array.from({ length: 30 }, (_, at) => ok(at + 1, 'cas'));
  const busy = Array.from({ length: 3_000 }, (_, at) => [...call(0, 'write', at % 5), ...call(0, 'read', null, at % 5)]).flat();
  const within = (end: Line[]) =>
    checkLinearizable(history(...opened, ...busy, ...end, ...closed), { model: casRegister, limits: { timeMs: 500, memoryBytes: 1e8 } });
  expect(within([]).verdict).not.toBe('invalid');
  expect(within(call(0, 'read', null, 9)).verdict).not.toBe('valid');
});

describe('thousands of operations with an unknown outcome', () => {
  it('do not prevent a verdict when they write different values to a register', () => {
    const lines: Line[] = [];
    for (let at = 0; at < 5_000; at++) {
      lines.push(invoke(at + 10, 'write', `lost ${at}`), { process: at + 10, type: 'info', f: 'write' });
      lines.push(...call(0, 'cas', [at === 0 ? null : at - 1, at]), ...call(1, 'read', null, at));
    }
    expect(verdictOf(history(...lines))).toBe('valid');
    expect(verdictOf(history(...lines, ...call(0, 'read', null, 17)))).toBe('invalid');
    // A write with an unknown outcome takes effect at most once, so its value can't return after an overwrite.
    expect(
      verdictOf(history(...lines, ...call(0, 'read', null, 'lost 17'), ...call(0, 'write', 3), ...call(1, 'read', null, 'lost 17'))),
    ).toBe('invalid');
  });

  it.each([
    ['fifo-queue', 'enqueue', 'dequeue', [0, 1]],
    ['stack', 'push', 'pop', [1, 0]],
    ['unordered-queue', 'enqueue', 'dequeue', [1, 0]],
  ] as const)('do not prevent a verdict when they are removals from a %s', (name, put, take, order) => {
    const model = models[name] as Model<unknown>;
    const lost = Array.from({ length: 3_000 }, (_, at): Line[] => [
      invoke(at + 10, take),
      { process: at + 10, type: 'info', f: take },
      ...call(0, put, 2 * at),
      ...call(0, put, 2 * at + 1),
      ...call(1, take, null, 2 * at + order[0]),
      ...call(1, take, null, 2 * at + order[1]),
    ]).flat();
    expect(verdictOf(history(...lost, ...call(1, take, null, null)), model)).toBe('valid');
    expect(verdictOf(history(...lost, ...call(1, take, null, 7)), model)).toBe('invalid');
  });
});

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
  const result = checkLinearizable(operations, { model: casRegister, limits });
  expect(result).toMatchObject({ verdict: 'valid', examined: { operations: 1_000_000 } });
  // The memory of the search depends on how many operations are open at a time, not on the length of the history.
  expect(result.examined.mostHeld).toBeLessThan(10);
  record(0, 'invoke', 'read', null);
  record(0, 'ok', 'read', 0);
  expect(checkLinearizable(operations, { model: casRegister, limits })).toMatchObject({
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
      operations.push({ index: operations.length, time: operations.length, type, value: type === 'ok' ? value : null, ...common });
  };
  read(999_999, 999_999);
  expect(checkLinearizable(operations, { model: casRegister, limits })).toMatchObject({
    verdict: 'valid',
    examined: { partitions: 1_000_000 },
  });
  read(777_777, 777_776);
  expect(checkLinearizable(operations, { model: casRegister, limits })).toMatchObject({ verdict: 'invalid', key: 'key 777777' });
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
  expect(checkLinearizable(ask(true), { model: models.set, limits })).toMatchObject({ verdict: 'valid', examined: { partitions: 20_000 } });
  expect(checkLinearizable(ask(false), { model: models.set, limits })).toMatchObject({
    verdict: 'invalid',
    summary: expect.stringContaining('777'),
  });
});

describe('unusual keys and values', () => {
  const keys = ['', '__proto__', 'constructor', 'hasOwnProperty', 'ключ', '🔑', 'e\u0301', '\u00e9', 'a\u0000b', '\ud800', '1', ' 1'];

  it('name different objects when they are keys', () => {
    const lines = keys.flatMap((key, at) => [...call(0, 'write', at), ...call(0, 'read', null, at)].map((line) => ({ ...line, key })));
    const result = checkLinearizable(history(...lines), { model: casRegister, limits });
    expect(result).toMatchObject({ verdict: 'valid', examined: { partitions: keys.length } });
    // Each still holds its own value.
    for (const [at, key] of keys.entries()) {
      const other = call(0, 'read', null, (at + 1) % keys.length).map((line) => ({ ...line, key }));
      expect(checkLinearizable(history(...lines, ...other), { model: casRegister, limits })).toMatchObject({ verdict: 'invalid', key });
    }
  });

  /** `JSON.parse` makes `__proto__` an ordinary member, as a history from a file has it. */
  const value = (json: string): unknown => JSON.parse(json);
  const values = [
    '{"__proto__": 1}',
    '{"__proto__": {"a": 1}}',
    '{"a": {"b": [1, {"c": null}]}}',
    '{"a": 1, "b": 2}',
    '[]',
    '{}',
    '[[]]',
    '"{}"',
    '""',
    '"e\u0301"',
    '"\u00e9"',
    '0',
    '"0"',
    'false',
    '1e300',
  ];

  it.each([
    ['the search', ['cas', [null, 'begin']] as const],
    ['the monitor', ['write', 'begin'] as const],
  ])('are compared by their content when %s decides a register that holds them', (_, [f, input]) => {
    const written = values.flatMap((json) => [...call(0, 'write', value(json)), ...call(0, 'read', null, value(json))]);
    expect(verdictOf(history(...call(0, f, input), ...written))).toBe('valid');
    for (const [at, json] of values.entries()) {
      const other = values[(at + 1) % values.length] as string;
      const wrong = [...call(0, f, input), ...call(0, 'write', value(json)), ...call(0, 'read', null, value(other))];
      expect(verdictOf(history(...wrong)), `${json} read as ${other}`).toBe('invalid');
    }
    const reordered = [...call(0, f, input), ...call(0, 'write', { a: 1, b: 2 }), ...call(0, 'read', null, value('{"b": 2, "a": 1}'))];
    expect(verdictOf(history(...reordered))).toBe('valid');
  });
});
