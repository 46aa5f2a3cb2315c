import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { checkLinearizable } from '../index.ts';
import type { LinearizabilityOptions } from '../result.ts';
import { limits } from '../test-support/budgets.ts';
import { searchedStack } from '../test-support/searched-stack.ts';
import { history, type Line, sequential } from '../test-support/write-history.ts';

function check(operations: readonly Operation[], options: Partial<LinearizabilityOptions<unknown>> = {}) {
  return checkLinearizable(operations, { model: models['cas-register'], limits, ...options });
}

const invoke = (process: number, f: string, value: unknown = null, time?: number): Line => ({
  process,
  type: 'invoke',
  f,
  value,
  ...(time === undefined ? {} : { time }),
});
const ok = (process: number, f: string, value: unknown = null, time?: number): Line => ({
  process,
  type: 'ok',
  f,
  value,
  ...(time === undefined ? {} : { time }),
});
const info = (process: number, f: string): Line => ({
  process,
  type: 'info',
  f,
  error: { code: 'timeout', message: 'no answer' },
});
const fail = (process: number, f: string, code: string, value: unknown = null): Line => ({
  process,
  type: 'fail',
  f,
  value,
  error: { code, message: code },
});

describe('an operation with an unknown outcome', () => {
  const lostWrite = [invoke(0, 'write', 1), info(0, 'write')];

  it('may have taken effect', () => {
    expect(check(history(...lostWrite, invoke(1, 'read'), ok(1, 'read', 1))).verdict).toBe('valid');
  });

  it('may never take effect', () => {
    expect(check(history(...lostWrite, invoke(1, 'read'), ok(1, 'read', null))).verdict).toBe('valid');
  });

  it('may take effect much later', () => {
    const late = [
      invoke(1, 'write', 2),
      ok(1, 'write'),
      invoke(1, 'read'),
      ok(1, 'read', 2),
      invoke(1, 'read'),
      ok(1, 'read', 1),
    ];
    expect(check(history(...lostWrite, ...late)).verdict).toBe('valid');
  });

  it('takes effect at most once', () => {
    const twice = [
      invoke(1, 'read'),
      ok(1, 'read', 1),
      invoke(1, 'write', 2),
      ok(1, 'write'),
      invoke(1, 'read'),
      ok(1, 'read', 1),
    ];
    expect(check(history(...lostWrite, ...twice)).verdict).toBe('invalid');
  });

  it('does not take effect before its invocation', () => {
    expect(check(history(invoke(1, 'read'), ok(1, 'read', 1), ...lostWrite)).verdict).toBe('invalid');
  });

  it('can be one that is still open at the end of the history', () => {
    expect(check(history(invoke(0, 'write', 1), invoke(1, 'read'), ok(1, 'read', 1))).verdict).toBe('valid');
  });

  it('takes effect as a cas only if the register holds the expected value', () => {
    const lostCas = [invoke(0, 'cas', [1, 2]), info(0, 'cas'), invoke(1, 'write', 3), ok(1, 'write')];
    expect(check(history(...lostCas, invoke(1, 'read'), ok(1, 'read', 2))).verdict).toBe('invalid');
    expect(
      check(
        history(
          invoke(2, 'write', 1),
          ok(2, 'write'),
          invoke(0, 'cas', [1, 2]),
          info(0, 'cas'),
          invoke(1, 'read'),
          ok(1, 'read', 2),
        ),
      ).verdict,
    ).toBe('valid');
  });

  it('can be one of thousands with the same argument without slowing the check', () => {
    const lost = Array.from({ length: 3_000 }, (_, process) => [
      invoke(process, 'write', process % 3),
      info(process, 'write'),
    ]).flat();
    const reads = Array.from({ length: 300 }, (_, at) => [
      invoke(9_000, 'read'),
      ok(9_000, 'read', [0, 1, 0, 2, 1][at % 5]),
    ]).flat();
    const cas = [invoke(9_001, 'cas', [7, 8]), info(9_001, 'cas')];
    expect(check(history(...cas, ...lost, ...reads))).toMatchObject({ verdict: 'valid' });
    expect(check(history(...cas, ...lost, ...reads, invoke(9_000, 'read'), ok(9_000, 'read', 8)))).toMatchObject({
      verdict: 'invalid',
    });
  });
});

describe('an operation that failed', () => {
  it('never took effect, and the evidence lists a read of its value as an aborted read', () => {
    const result = check(
      history(invoke(0, 'write', 1), fail(0, 'write', 'unavailable'), invoke(1, 'read'), ok(1, 'read', 1)),
    );
    expect(result.verdict).toBe('invalid');
    expect(result.abortedReads).toMatchObject([
      { read: { invocation: 2, completion: 3 }, write: { invocation: 0, completion: 1 } },
    ]);
  });

  it('is not part of an aborted read if another write wrote the same value', () => {
    const result = check(
      history(
        invoke(0, 'write', 1),
        fail(0, 'write', 'unavailable'),
        invoke(0, 'write', 1),
        ok(0, 'write'),
        invoke(0, 'write', 2),
        ok(0, 'write'),
        invoke(1, 'read'),
        ok(1, 'read', 1),
      ),
    );
    expect(result.verdict).toBe('invalid');
    expect(result.abortedReads).toBeUndefined();
  });

  it('is not part of an aborted read if an append can have made the same value', () => {
    const put = [invoke(0, 'put', 'a'), fail(0, 'put', 'unavailable'), invoke(0, 'append', 'a'), ok(0, 'append')];
    const operations = history(...put, invoke(0, 'get'), ok(0, 'get', 'a'), invoke(0, 'get'), ok(0, 'get', 'z'));
    const { verdict, abortedReads } = checkLinearizable(operations, {
      model: models['key-value'] as Model<unknown>,
      limits,
    });
    expect([verdict, abortedReads]).toEqual(['invalid', undefined]);
  });

  it('is part of an aborted read if other writes of the value began only after the read', () => {
    const seen = [invoke(1, 'read'), ok(1, 'read', 1)];
    const result = check(
      history(
        invoke(0, 'write', 1),
        fail(0, 'write', 'unavailable'),
        ...seen,
        invoke(0, 'write', 1),
        ok(0, 'write'),
        ...seen,
      ),
    );
    expect(result.abortedReads).toMatchObject([{ read: { invocation: 2 }, write: { invocation: 0 } }]);
  });

  it.each<[ModelName, string, unknown, string, unknown]>([
    ['fifo-queue', 'enqueue', 7, 'dequeue', 7],
    ['set', 'add', 7, 'read', [7]],
    ['append-log', 'append', 7, 'read', [7]],
    ['cas-register', 'cas', [null, 7], 'read', 7],
  ])('whose value was seen is named in a %s', (name, put, input, look, output) => {
    const operations = history(
      invoke(0, put, input),
      fail(0, put, 'unavailable'),
      invoke(1, look),
      ok(1, look, output),
    );
    const { verdict, abortedReads } = checkLinearizable(operations, { model: models[name] as Model<unknown>, limits });
    expect(verdict).toBe('invalid');
    expect(abortedReads).toMatchObject([{ read: { invocation: 2 }, write: { invocation: 0 } }]);
    expect(abortedReads?.[0]?.write.description).not.toContain('found');
  });

  describe('because a cas did not match', () => {
    const matching = (reported: unknown) =>
      history(
        invoke(0, 'write', 1),
        ok(0, 'write'),
        invoke(1, 'cas', [1, 2]),
        fail(1, 'cas', 'cas-mismatch', reported),
      );

    it('is ignored by default', () => {
      expect(check(matching([1, 2]))).toMatchObject({
        verdict: 'unknown',
        reason: { message: expect.stringContaining('nothing was read') },
      });
    });

    it('found some value other than the expected one, under `failedCas: observe`', () => {
      expect(check(matching([1, 2]), { failedCas: 'observe' }).verdict).toBe('invalid');
      expect(check(matching(null), { failedCas: 'observe' }).verdict).toBe('invalid');
    });

    it('found the value that it reports, under `failedCas: observe`', () => {
      const seeing = (value: unknown) =>
        history(invoke(0, 'write', 1), ok(0, 'write'), invoke(1, 'cas', [5, 2]), fail(1, 'cas', 'cas-mismatch', value));
      expect(check(seeing(1), { failedCas: 'observe' }).verdict).toBe('valid');
      expect(check(seeing(3), { failedCas: 'observe' }).verdict).toBe('invalid');
    });

    it('can be explained by a write with an unknown outcome, even if no operation read its value', () => {
      const operations = history(
        invoke(0, 'write', 1),
        ok(0, 'write'),
        invoke(2, 'write', 9),
        info(2, 'write'),
        invoke(1, 'cas', [1, 2]),
        fail(1, 'cas', 'cas-mismatch'),
      );
      expect(check(operations, { failedCas: 'observe' }).verdict).toBe('valid');
    });

    it.each([
      undefined,
      { code: 'precondition-failed', message: 'current value 1 is not 5' },
      { code: 'unspecified', message: "the value didn't match" },
    ])('is an observation too if another recorder gave the reason %j', (error) => {
      const failing = (expected: number) =>
        history(invoke(0, 'write', 1), ok(0, 'write'), invoke(1, 'cas', [expected, 2]), {
          process: 1,
          type: 'fail',
          f: 'cas',
          value: [expected, 2],
          ...(error === undefined ? {} : { error }),
        });
      expect(check(failing(1), { failedCas: 'observe' }).verdict).toBe('invalid');
      expect(check(failing(5), { failedCas: 'observe' }).verdict).toBe('valid');
    });

    it('is ignored if it failed for another reason', () => {
      const operations = history(
        invoke(0, 'write', 1),
        ok(0, 'write'),
        invoke(1, 'cas', [1, 2]),
        fail(1, 'cas', 'unavailable'),
      );
      expect(check(operations, { failedCas: 'observe' }).verdict).toBe('unknown');
    });
  });
});

describe('real time', () => {
  it('does not order events at the same time, whatever their order in the file', () => {
    const touching = history(
      invoke(0, 'write', 1, 0),
      ok(0, 'write', null, 10),
      invoke(1, 'read', null, 10),
      ok(1, 'read', null, 20),
    );
    const apart = history(
      invoke(0, 'write', 1, 0),
      ok(0, 'write', null, 10),
      invoke(1, 'read', null, 11),
      ok(1, 'read', null, 20),
    );
    expect(check(touching).verdict).toBe('valid');
    expect(check(apart).verdict).toBe('invalid');
  });

  it('does not order them even if the nemesis recorded a fault between them, with another clock', () => {
    const fault: Line = { process: 'nemesis', type: 'info', f: 'pause', time: 11 };
    const seen = history(
      invoke(0, 'read', null, 0),
      ok(0, 'read', 1, 10),
      fault,
      invoke(1, 'write', 1, 10),
      ok(1, 'write', null, 20),
    );
    expect(check(seen).verdict).toBe('valid');
  });

  it('means the same to the monitor that decides histories of distinct writes', () => {
    const touching = history(
      invoke(0, 'write', 1, 0),
      ok(0, 'write', null, 10),
      invoke(1, 'read', null, 10),
      ok(1, 'read', null, 20),
    );
    expect(checkLinearizable(touching, { model: models.register, limits }).verdict).toBe('valid');
  });
});

describe('a read of null', () => {
  const readsNil = sequential(['write', 1], ['read', null, null]);

  it('observes the value null by default', () => {
    expect(check(readsNil).verdict).toBe('invalid');
  });

  it('observes nothing under `nilReads: any`', () => {
    expect(check(readsNil, { nilReads: 'any' }).verdict).toBe('unknown');
    expect(check(sequential(['write', 1], ['read', null, null], ['read', null, 1]), { nilReads: 'any' }).verdict).toBe(
      'valid',
    );
  });
});

describe('keys', () => {
  it('are judged one by one, and the result names the key with a violation', () => {
    const lines: Line[] = [
      { ...invoke(0, 'write', 1), key: 'constructor' },
      { ...ok(0, 'write'), key: 'constructor' },
      { ...invoke(0, 'read'), key: '__proto__' },
      { ...ok(0, 'read', 1), key: '__proto__' },
    ];
    expect(check(history(...lines))).toMatchObject({
      verdict: 'invalid',
      key: '__proto__',
      examined: { partitions: 2 },
    });
    expect(check(history(...lines.slice(0, 3))).verdict).toBe('unknown');
  });

  it('are also named if the elements of a set are judged one by one', () => {
    const missing = (key: object): Line[] => [
      { ...invoke(0, 'add', 7), ...key },
      { ...ok(0, 'add'), ...key },
      { ...invoke(0, 'contains', 7), ...key },
      { ...ok(0, 'contains', false), ...key },
    ];
    const judge = (key: object) => checkLinearizable(history(...missing(key)), { model: models.set, limits });
    expect(judge({ key: 'cart' })).toMatchObject({
      verdict: 'invalid',
      key: 'cart',
      summary: expect.stringContaining('on key "cart"') as string,
    });
    expect(judge({})).not.toHaveProperty('key');
  });
});

describe('the verdict is unknown for a history', () => {
  it.each([
    ['without operations', history()],
    ['with faults only', history({ process: 'nemesis', type: 'info', f: 'pause' })],
    ['in which no operation succeeded', history(invoke(0, 'write', 1), fail(0, 'write', 'unavailable'))],
    ['in which no outcome is known', history(invoke(0, 'write', 1), info(0, 'write'), invoke(1, 'read'))],
  ])('%s', (_, operations) => {
    expect(check(operations)).toMatchObject({ verdict: 'unknown', reason: { kind: 'vacuous' } });
  });
});

describe('an inconsistent history is an input error and never a violation', () => {
  it.each<[string, Operation[], number, RegExp]>([
    ['a completion without an invocation', history(ok(0, 'read', 1)), 0, /no open operation/],
    ['a second completion', history(invoke(0, 'write', 1), ok(0, 'write'), ok(0, 'write')), 2, /no open operation/],
    [
      'an invocation while another one of the process is open',
      history(invoke(0, 'write', 1), invoke(0, 'write', 2)),
      1,
      /while its write invoked at index 0 is still open/,
    ],
    [
      'an invocation after an info of the process',
      history(invoke(0, 'write', 1), info(0, 'write'), invoke(0, 'read')),
      2,
      /retired/,
    ],
    [
      'a completion of another function',
      history(invoke(0, 'write', 1), ok(0, 'read', 1)),
      1,
      /its open operation is write/,
    ],
    ['times that go backwards', history(invoke(0, 'write', 1, 10), ok(0, 'write', null, 5)), 1, /backwards/],
    ['a time that is not a number', history(invoke(0, 'write', 1, Number.NaN)), 0, /expected time/],
    [
      'an operation with two keys',
      history({ ...invoke(0, 'write', 1), key: 'a' }, { ...ok(0, 'write'), key: 'b' }),
      1,
      /two keys/,
    ],
    [
      'a function that the model does not know',
      history(invoke(0, 'enqueue', 1), ok(0, 'enqueue')),
      0,
      /no function "enqueue"/,
    ],
    ['a cas without a pair', history(invoke(0, 'cas', 1), ok(0, 'cas')), 0, /\[expected, new\]/],
  ])('%s', (_, operations, index, message) => {
    const result = check(operations);
    expect(result).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'invalid-history', index, message: expect.stringMatching(message) },
    });
  });
});

describe('limits', () => {
  // The second pop skips a value. The search sees it only after it has tried every order of the pushes.
  const crowd = history(
    ...Array.from({ length: 14 }, (_, process) => invoke(process, 'push', process % 7)),
    ...Array.from({ length: 14 }, (_, process) => ok(process, 'push')),
    ...[97, 98, 99].flatMap((value) => [invoke(0, 'push', value), ok(0, 'push')]),
    ...[99, 97].flatMap((value) => [invoke(0, 'pop'), ok(0, 'pop', value)]),
  );

  it('on time make the verdict unknown', () => {
    const result = checkLinearizable(crowd, { model: searchedStack, limits: { timeMs: 1, memoryBytes: 1e9 } });
    expect(result).toMatchObject({ verdict: 'unknown', reason: { kind: 'time-limit' } });
  });

  it('on memory make the verdict unknown', () => {
    const result = checkLinearizable(crowd, { model: searchedStack, limits: { ...limits, memoryBytes: 100_000 } });
    expect(result).toMatchObject({ verdict: 'unknown', reason: { kind: 'memory-limit' } });
  });
});
