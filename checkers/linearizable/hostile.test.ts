/**
 * Histories that are hard for a checker. An inefficient search would far exceed its budget. Deep runs make them ten
 * times as long.
 */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { deep } from '../../tests/test-support/cases.ts';
import { type Model, models } from '../models/index.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { history, type Line } from './test-support/write-history.ts';

const casRegister = models['cas-register'];
const length = deep ? 3_000 : 300;

function verdictOf(operations: readonly Operation[], model: Model<unknown> = casRegister) {
  return checkCounted(operations, { model, limits, evidence: 'none' }).verdict;
}

const invoke = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'invoke', f, value });
const ok = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'ok', f, value });
const call = (process: number, f: string, input: unknown, output: unknown = null): Line[] => [
  invoke(process, f, input),
  ok(process, f, output),
];

describe('thirty operations that stay open for a long time', () => {
  const crowd = Array.from({ length: 30 }, (_, at) => at + 1);
  const busy = Array.from({ length }, (_, at) => [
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

it('thirty open compare-and-sets that can each take effect at many points get no wrong verdict', () => {
  const opened = Array.from({ length: 30 }, (_, at) => invoke(at + 1, 'cas', [at % 5, (at + 2) % 5]));
  const closed = Array.from({ length: 30 }, (_, at) => ok(at + 1, 'cas'));
  const busy = Array.from({ length }, (_, at) => [
    ...call(0, 'write', at % 5),
    ...call(0, 'read', null, at % 5),
  ]).flat();
  const within = (end: Line[]) =>
    checkCounted(history(...opened, ...busy, ...end, ...closed), { model: casRegister, limits }, 100);
  expect(within([]).verdict).not.toBe('invalid');
  expect(within(call(0, 'read', null, 9)).verdict).not.toBe('valid');
});

describe('many operations with an unknown outcome', () => {
  it('do not prevent a verdict when they write different values to a register', () => {
    const lines: Line[] = [];
    for (let at = 0; at < 2 * length; at++) {
      lines.push(invoke(at + 10, 'write', `lost ${at}`), { process: at + 10, type: 'info', f: 'write' });
      lines.push(...call(0, 'cas', [at === 0 ? null : at - 1, at]), ...call(1, 'read', null, at));
    }
    expect(verdictOf(history(...lines))).toBe('valid');
    expect(verdictOf(history(...lines, ...call(0, 'read', null, 17)))).toBe('invalid');
    // A write with an unknown outcome takes effect at most once, so its value can't return after an overwrite.
    expect(
      verdictOf(
        history(
          ...lines,
          ...call(0, 'read', null, 'lost 17'),
          ...call(0, 'write', 3),
          ...call(1, 'read', null, 'lost 17'),
        ),
      ),
    ).toBe('invalid');
  });

  it.each([
    ['fifo-queue', 'enqueue', 'dequeue', [0, 1]],
    ['stack', 'push', 'pop', [1, 0]],
    ['unordered-queue', 'enqueue', 'dequeue', [1, 0]],
  ] as const)('do not prevent a verdict when they are removals from a %s', (name, put, take, order) => {
    const model = models[name] as Model<unknown>;
    const lost = Array.from({ length }, (_, at): Line[] => [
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

describe('unusual keys and values', () => {
  const keys = [
    '',
    '__proto__',
    'constructor',
    'hasOwnProperty',
    'ключ',
    '🔑',
    'e\u0301',
    '\u00e9',
    'a\u0000b',
    '\ud800',
    '1',
    ' 1',
  ];

  it('name different objects when they are keys', () => {
    const lines = keys.flatMap((key, at) =>
      [...call(0, 'write', at), ...call(0, 'read', null, at)].map((line) => ({ ...line, key })),
    );
    const result = checkCounted(history(...lines), { model: casRegister, limits });
    expect(result).toMatchObject({ verdict: 'valid', examined: { partitions: keys.length } });
    // Each still holds its own value.
    for (const [at, key] of keys.entries()) {
      const other = call(0, 'read', null, (at + 1) % keys.length).map((line) => ({ ...line, key }));
      expect(checkCounted(history(...lines, ...other), { model: casRegister, limits })).toMatchObject({
        verdict: 'invalid',
        key,
      });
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
    const reordered = [
      ...call(0, f, input),
      ...call(0, 'write', { a: 1, b: 2 }),
      ...call(0, 'read', null, value('{"b": 2, "a": 1}')),
    ];
    expect(verdictOf(history(...reordered))).toBe('valid');
  });
});
