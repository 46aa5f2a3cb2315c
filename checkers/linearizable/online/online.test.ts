import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases, deep } from '../../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { type LinearizabilityOptions, type LinearizabilityResult, OnlineLinearizability } from '../index.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { expectOften } from '../test-support/often.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { history, type Line } from '../test-support/write-history.ts';

const model = models['cas-register'];

const invoke = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'invoke', f, value });
const ok = (process: number, f: string, value: unknown = null): Line => ({ process, type: 'ok', f, value });
const info = (process: number, f: string): Line => ({ process, type: 'info', f });
const fail = (process: number, f: string): Line => ({ process, type: 'fail', f });
const call = (process: number, f: string, input: unknown, output: unknown = null): Line[] => [
  invoke(process, f, input),
  ok(process, f, output),
];

/** Runs the online check. `after`: how many records it needed for the result, or `undefined` if only `end` gave one. */
function watch(operations: readonly Operation[], options: Partial<LinearizabilityOptions<unknown>> = {}) {
  const online = new OnlineLinearizability({ model, limits, ...options });
  for (const [position, operation] of operations.entries()) {
    const result = online.append(operation);
    if (result !== undefined) return { result, after: position + 1, online };
  }
  return { result: online.end(), after: undefined, online };
}

it('finds a violation while the history is being recorded', () => {
  const recorded = history(
    ...call(0, 'write', 1),
    ...call(1, 'write', 2),
    ...call(2, 'read', null, 1),
    ...call(0, 'write', 3),
  );
  const online = new OnlineLinearizability({ model, limits });
  const answers = recorded.map((operation) => online.append(operation)?.summary);
  const violation = 'Not linearizable: no order of the operations explains read() → 1 (index 5).';
  // The violation is certain one record after the completion of the read: until then, a concurrent write at the same
  // time could follow.
  expect(answers).toEqual([undefined, undefined, undefined, undefined, undefined, undefined, violation, violation]);
  expect(online.end()).toMatchObject({
    verdict: 'invalid',
    firstImpossible: { invocation: 4, completion: 5, process: 2 },
  });
});

/**
 * How many records it takes until every operation invoked up to the time of the impossible completion has an outcome.
 */
function horizonPasses(operations: readonly Operation[], { firstImpossible }: LinearizabilityResult): number {
  const impossible = operations[firstImpossible?.completion as number] as Operation;
  const open = new Set<Operation['process']>();
  for (const [position, { time, type, process }] of operations.entries()) {
    if (type !== 'invoke') open.delete(process);
    else if (time <= impossible.time) open.add(process);
    if (time > impossible.time && open.size === 0) return position + 1;
  }
  return Number.POSITIVE_INFINITY;
}

/** Does a client begin an operation at the very time at which its previous one ended? */
function beginsAgainAtOnce(operations: readonly Operation[]): boolean {
  const ended = new Map<Operation['process'], number>();
  return operations.some(({ process, type, time }) => {
    if (type === 'invoke') return ended.get(process) === time;
    ended.set(process, time);
    return false;
  });
}

/**
 * Compares the online check with the check of the finished history. The online check must find a violation in time, but
 * never too early.
 */
function compare(operations: readonly Operation[], options: LinearizabilityOptions<unknown>, label: string) {
  const expected = checkCounted(operations, { ...options, evidence: 'none', writeAnswers: 'ignore' });
  const { result, after } = watch(operations, { ...options, writeAnswers: 'ignore' });
  if (watch(operations, options).result.verdict === 'invalid')
    expect(checkCounted(operations, { ...options, evidence: 'none' }).verdict, label).toBe('invalid');
  if (beginsAgainAtOnce(operations)) {
    // The online check takes these operations of one client for concurrent. So it may find less, or later, but nothing
    // that isn't there.
    expect([expected.verdict, 'unknown'], label).toContain(result.verdict);
    return { result, isEarly: false };
  }
  if (result.verdict !== expected.verdict) expect(result, label).toEqual(expected);
  if (expected.verdict === 'invalid') {
    // If several objects have violations, the two checks may report different ones.
    if (expected.examined.partitions === 1) {
      // The online check stops at the first completion that has no linearization, even if that only shows in a result
      // that came later. The other check then names the operation with that result.
      const [found, blamed] = [result.firstImpossible, expected.firstImpossible];
      if (options.model.asRegister !== undefined) expect(found, label).toEqual(blamed);
      else expect(found?.completion, label).toBeLessThanOrEqual(blamed?.completion as number);
    }
    expect(after ?? Number.POSITIVE_INFINITY, label).toBeLessThanOrEqual(horizonPasses(operations, expected));
    if (after !== undefined)
      expect(checkCounted(operations.slice(0, after), { ...options, writeAnswers: 'ignore' }).verdict, label).toBe(
        'invalid',
      );
  } else if (options.model.finer === undefined) {
    const { configurations: _, mostHeld: __, ...examined } = expected.examined;
    expect(result, label).toMatchObject({ summary: expected.summary, examined });
  }
  return { result, isEarly: after !== undefined };
}

describe('on random histories the online check finds violations in time and agrees with the check of the finished history:', () => {
  /** Most values are written once, and many are never read. */
  const manyValues: Vocabulary = {
    invent: (random) => {
      const f = random.pick(['read', 'write', 'write', 'cas', 'cas']);
      return {
        f,
        input: f === 'read' ? null : f === 'write' ? random.below(12) : [random.below(12), random.below(12)],
      };
    },
    outputs: (f) => (f === 'read' ? [null, ...Array(12).keys()] : [null]),
  };
  const observed = (operations: readonly Operation[]): Operation[] =>
    operations.map((operation) =>
      operation.type === 'fail'
        ? { ...operation, error: { code: 'cas-mismatch', message: 'it holds another value' } }
        : operation,
    );

  it.each<[string, ModelName, Vocabulary, Partial<LinearizabilityOptions<unknown>>]>([
    ...(Object.keys(models) as ModelName[]).map(
      (name) => [name, name, vocabularies[name], {}] as [string, ModelName, Vocabulary, object],
    ),
    ['cas-register with many values', 'cas-register', manyValues, {}],
    ['cas-register with failed cas as observations', 'cas-register', manyValues, { failedCas: 'observe' }],
    [
      'cas-register with reads of null that observe nothing',
      'cas-register',
      vocabularies['cas-register'],
      { nilReads: 'any' },
    ],
  ])('%s', (_, name, vocabulary, semantics) => {
    const options = { model: models[name] as Model<unknown>, initial: vocabulary.initial, limits, ...semantics };
    const seen = { valid: 0, early: 0 };
    const seeds = cases(400);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = {
        calls: 3 + random.below(12),
        processes: 1 + random.below(5),
        oneWrongIn: 12,
        oneLostIn: 3 + random.below(20),
        distinctTimes: seed % 3 !== 0,
      };
      const operations = observed(randomHistory(options.model, vocabulary, random, shape));
      const { result, isEarly } = compare(operations, options, `seed ${seed}: ${JSON.stringify(operations)}`);
      if (result.verdict === 'valid') seen.valid++;
      if (isEarly) seen.early++;
    }
    expectOften(seen.valid, seeds.length / 20);
    expectOften(seen.early, seeds.length / 50);
  });

  it.each(['multi-register', 'counter'] as const)(
    'a %s with so many open operations that a second, wider search is needed',
    (name) => {
      const options = { model: models[name] as Model<unknown>, initial: vocabularies[name].initial, limits };
      let widened = 0;
      // Few histories need the wider search. With seed 39, those of both models do.
      for (const seed of [39, ...(deep ? cases(60) : [])]) {
        const shape = { calls: 100, processes: 14, oneWrongIn: 200, oneLostIn: 60, distinctTimes: true };
        const operations = randomHistory(options.model, vocabularies[name], randomFrom(seed), shape);
        if (compare(operations, options, `seed ${seed}`).result.examined.mostHeld > 32) widened++;
      }
      expect(widened).toBeGreaterThan(0);
    },
  );
});

describe('an operation with an unknown outcome', () => {
  it('may be observed much later, but takes effect only once', () => {
    const lost = [invoke(9, 'write', 7), info(9, 'write')];
    const busy = Array.from({ length: 200 }, (_, at) => [
      ...call(0, 'write', at % 5),
      ...call(1, 'read', null, at % 5),
    ]).flat();
    const seen = [...lost, ...busy, ...call(1, 'read', null, 7)];
    expect(watch(history(...seen)).result.verdict).toBe('valid');
    const undone = [...seen, ...call(1, 'read', null, 4), ...call(0, 'write', 1)];
    expect(watch(history(...undone))).toMatchObject({ after: undone.length - 1, result: { verdict: 'invalid' } });
  });

  it('may have been observed only by another operation with an unknown outcome', () => {
    const lost = [invoke(8, 'write', 7), info(8, 'write'), invoke(9, 'cas', [7, 8]), info(9, 'cas')];
    const seen = call(1, 'read', null, 8);
    expect(watch(history(...lost, ...seen)).result.verdict).toBe('valid');
    // The same when the register held the value before.
    const before = [...call(0, 'write', 8), ...seen, ...call(0, 'write', 1)];
    expect(watch(history(...before, ...lost, ...seen)).result.verdict).toBe('valid');
    expect(watch(history(...before, ...lost.slice(2), ...seen)).result.verdict).toBe('invalid');
  });

  it('delays the judgement of later operations until it ends', () => {
    const stale = [...call(0, 'write', 1), ...call(0, 'write', 2), ...call(1, 'read', null, 1)];
    const lines = [invoke(5, 'write', 3), ...stale, ...call(0, 'write', 4), info(5, 'write')];
    expect(watch(history(...lines))).toMatchObject({
      after: lines.length,
      result: { firstImpossible: { completion: 6 } },
    });
    // Here the open write may have written the 1 again, which explains the read.
    const again = [invoke(5, 'write', 1), ...stale, ...call(0, 'write', 4), info(5, 'write')];
    expect(watch(history(...again)).result.verdict).toBe('valid');
  });
});

it('a read of a value that only a failed write can have written is a violation', () => {
  const lines = [invoke(0, 'write', 8), fail(0, 'write'), ...call(1, 'read', null, 8)];
  expect(watch(history(...lines)).result).toMatchObject({ verdict: 'invalid', firstImpossible: { completion: 3 } });
});

it('an operation that ends at the time when another begins is concurrent with it, even if its line comes first', () => {
  const at = (time: number, lines: readonly Line[]): Line[] => lines.map((line) => ({ ...line, time }));
  const read = at(2, call(1, 'read', null, 5));
  expect(watch(history(...read, ...at(2, [invoke(0, 'write', 5)]), ...at(3, [ok(0, 'write')]))).result.verdict).toBe(
    'valid',
  );
  expect(watch(history(...read, ...at(3, call(0, 'write', 5)))).result.verdict).toBe('invalid');
});

describe('an inconsistent history is an input error, not a violation', () => {
  it.each<[string, Line[], string]>([
    ['a completion without an invocation', [ok(3, 'write')], 'has no open operation'],
    [
      'an invocation while another one of the process is open',
      [invoke(3, 'write', 1), invoke(3, 'write', 2)],
      'is still open',
    ],
    [
      'an invocation after an info of the process',
      [invoke(3, 'write', 1), info(3, 'write'), invoke(3, 'read')],
      'its number is retired',
    ],
    ['a time before that of the previous record', [{ ...invoke(3, 'read'), time: -5 }], 'time goes backwards'],
    ['an unknown function', [invoke(3, 'increment')], 'the model cas-register has no function "increment"'],
    ['a malformed argument', call(3, 'cas', 1), 'expected the input of a cas to be [expected, new], got 1'],
  ])('%s', (_, lines, message) => {
    // A stale read follows. The result does not mention it.
    const after = [...call(0, 'write', 1), ...call(0, 'write', 2), ...call(1, 'read', null, 1)];
    const operations = history(...call(0, 'write', 0), ...lines, ...after);
    const { result } = watch(operations);
    expect(result).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'invalid-history', message: expect.stringContaining(message) },
    });
    expect(result).toEqual(checkCounted(operations, { model, limits }));
  });
});

it('the check gives up an object that exceeds the memory limit, and continues with the others', () => {
  const on = (key: string, lines: readonly Line[]): Line[] => lines.map((line) => ({ ...line, key }));
  const crowd = Array.from({ length: 24 }, (_, at) => at + 10);
  const hard = [
    ...crowd.map((process) => invoke(process, 'cas', [process % 5, (process + 2) % 5])),
    ...Array.from({ length: 300 }, (_, at) => [...call(0, 'write', at % 5), ...call(0, 'read', null, at % 5)]).flat(),
    ...crowd.map((process) => ok(process, 'cas')),
  ];
  const stale = [...call(1, 'write', 1), ...call(1, 'write', 2), ...call(1, 'read', null, 1), ...call(1, 'write', 3)];
  const little = { ...limits, memoryBytes: 1 };
  const { result, online } = watch(history(...on('hard', hard), ...on('easy', stale)), { limits: little });
  expect([...online.undecided]).toMatchObject([['hard', { kind: 'memory-limit' }]]);
  expect(result).toMatchObject({ verdict: 'invalid', key: 'easy' });
  expect(watch(history(...on('hard', hard)), { limits: little }).result).toMatchObject({
    verdict: 'unknown',
    reason: { kind: 'memory-limit' },
  });
});

describe('the work for each operation does not grow with the length of the history:', () => {
  /** Three clients, and writes with an unknown outcome. Each value is written once. */
  function* recorded(calls: number): Generator<Operation> {
    let index = 0;
    const record = (line: Line): Operation => ({ index, time: index++, value: null, ...line });
    let value: number | null = null;
    for (let at = 0; at < calls / 4; at++) {
      yield record(invoke(0, 'write', at));
      yield record(invoke(1, 'read'));
      yield record(ok(1, 'read', value));
      yield record(ok(0, 'write'));
      value = at;
      yield record(invoke(2, 'cas', [at, -at]));
      yield record(fail(2, 'cas'));
      yield record(invoke(10 + at, 'write', `lost ${at}`));
      yield record(at % 2 === 0 ? info(10 + at, 'write') : fail(10 + at, 'write'));
    }
  }

  it('twice the operations take twice the steps', () => {
    const stepsFor = (calls: number): number => {
      const online = new OnlineLinearizability({ model, limits });
      for (const operation of recorded(calls)) online.append(operation);
      const { verdict, examined } = online.end();
      expect({ verdict, operations: examined.operations }).toEqual({ verdict: 'valid', operations: calls });
      expect(examined.mostHeld).toBeLessThan(5);
      return examined.configurations;
    };
    const length = deep ? 100_000 : 4_000;
    const steps = stepsFor(length);
    expect(steps).toBeGreaterThan(0);
    expect(stepsFor(2 * length) / steps).toBeCloseTo(2, 1);
  });
});

describe('an operation with two meanings', () => {
  it.each<[string, ModelName, readonly Line[]]>([
    ['a refused lock', 'mutex', [...call(0, 'acquire', null), ...call(1, 'acquire', null, false)]],
    ['a write with another answer', 'register', [...call(0, 'write', 3, 4), ...call(0, 'read', null, 4)]],
    ['a write without a value', 'register', [invoke(0, 'write'), info(0, 'write'), ...call(1, 'read', null, 4)]],
    ['a rounded sum', 'counter', [...call(0, 'add', 0.1), ...call(0, 'add', 0.2), ...call(0, 'read', null, 0.3)]],
  ])('is never the cause of a violation: %s', (_, name, lines) => {
    const { result, online } = watch(history(...lines), { model: models[name] as Model<unknown> });
    expect(result).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('two meanings') });
    expect(online.undecided.size).toBe(1);
  });

  it('has only one with writeAnswers: ignore', () => {
    const recorded = history(...call(0, 'write', 3, 4), ...call(0, 'read', null, 4));
    expect(watch(recorded, { writeAnswers: 'ignore' }).result.verdict).toBe('invalid');
  });

  it("doesn't hide a violation on another key", () => {
    const on = (key: string, lines: readonly Line[]): Line[] => lines.map((line) => ({ ...line, key }));
    const lines = [
      ...on('a', call(0, 'write', 3, 4)),
      ...on('b', [...call(0, 'write', 1), ...call(0, 'read', null, 2)]),
    ];
    expect(watch(history(...lines)).result).toMatchObject({ verdict: 'invalid', key: 'b' });
  });
});
