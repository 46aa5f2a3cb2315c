import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { type Model, type ModelName, models, REJECTED, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { realTimeOrder } from '../prepare/calls.ts';
import type { NamedCall } from '../result.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { expectOften } from '../test-support/often.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { history, type Line, sequential } from '../test-support/write-history.ts';

const register = models['cas-register'];

function indexes(calls: readonly NamedCall[] | undefined): (number | undefined)[][] {
  return (calls ?? []).map(({ invocation, completion }) => [invocation, completion]);
}

describe('the evidence of a stale read', () => {
  const quiet = Array.from({ length: 50 }, (_, at): [string, unknown, unknown?] => ['read', null, at < 0 ? null : 1]);
  const operations = sequential(
    ['write', 1],
    ...quiet,
    ['write', 2],
    ['read', null, 2],
    ['read', null, 1],
    ['read', null, 2],
  );
  const result = checkCounted(operations, { model: register, limits });

  it('names the first impossible operation, although later ones are impossible too', () => {
    expect(result.firstImpossible).toMatchObject({ invocation: 106, completion: 107, description: 'read() → 1' });
  });

  it('has few operations: the stale read, the read that contradicts it, and the write of the value', () => {
    expect(result.minimal?.verified).toBe(true);
    expect(indexes(result.minimal?.core)).toEqual([
      [104, 105],
      [106, 107],
    ]);
    expect(indexes(result.minimal?.context)).toContainEqual([0, 1]);
    expect(result.minimalSubHistory).toEqual(expect.arrayContaining([0, 1, 104, 105, 106, 107]));
  });

  it('shows an order that explains the history up to the impossible operation', () => {
    expect(result.longestPartials?.[0]?.state).toBe('2');
    expect(result.longestPartials?.[0]?.calls.map((call) => call.description)).toContain('write(2)');
  });
});

it('the same history always gets the same evidence', () => {
  const operations = randomHistory(register, vocabularies['cas-register'], randomFrom(7), {
    calls: 60,
    processes: 5,
    oneWrongIn: 2,
  });
  const first = checkCounted(operations, { model: register, limits });
  expect(first.verdict).toBe('invalid');
  expect(checkCounted(operations, { model: register, limits })).toEqual(first);
});

it('the evidence of a violation late in a long history has only a few operations near it', () => {
  const lines: Line[] = [];
  for (let at = 0; at < 20_000; at++) {
    lines.push({ process: 0, type: 'invoke', f: 'write', value: at % 7 }, { process: 0, type: 'ok', f: 'write' });
  }
  lines.push({ process: 1, type: 'invoke', f: 'read' }, { process: 1, type: 'ok', f: 'read', value: 3 });
  const result = checkCounted(history(...lines), { model: register, limits });
  expect(result).toMatchObject({ verdict: 'invalid', minimal: { verified: true } });
  expect(result.minimalSubHistory?.length).toBeLessThanOrEqual(8);
});

it('reads that are open when the impossible one returns do not hide the evidence', () => {
  const lines: Line[] = [{ process: 99, type: 'invoke', f: 'read' }];
  for (let at = 0; at < 2_000; at++) {
    const processes = Array.from({ length: 12 }, (_, process) => process);
    lines.push(
      ...processes.map((process) => ({ process, type: 'invoke', f: 'write', value: at * 12 + process }) as const),
    );
    lines.push(...processes.map((process) => ({ process, type: 'ok', f: 'write' }) as const));
  }
  lines.push({ process: 1, type: 'invoke', f: 'read' }, { process: 1, type: 'ok', f: 'read', value: 3 });
  lines.push({ process: 99, type: 'ok', f: 'read', value: 3 });
  const result = checkCounted(history(...lines), { model: register, limits });
  expect(result).toMatchObject({ verdict: 'invalid', minimal: { verified: true } });
  expect(result.minimalSubHistory?.length).toBeLessThanOrEqual(8);
});

/**
 * Tries by brute force to explain the core. Other operations may take effect at any point of their interval, or not at
 * all.
 */
function coreIsLinearizable(
  operations: readonly Operation[],
  model: Model<unknown>,
  initial: unknown,
  core: readonly NamedCall[],
): boolean {
  const kept = new Set(core.map((call) => call.invocation));
  const ends = new Map<number, Operation>();
  const open = new Map<Operation['process'], number>();
  for (const operation of operations) {
    if (operation.type === 'invoke') open.set(operation.process, operation.index);
    else ends.set(open.get(operation.process) ?? -1, operation);
  }
  const calls = operations
    .filter((operation) => operation.type === 'invoke' && ends.get(operation.index)?.type !== 'fail')
    .map((invoke) => {
      const end = ends.get(invoke.index);
      const completed = end?.type === 'ok' ? end : undefined;
      return {
        call: {
          f: invoke.f,
          key: invoke.key,
          input: invoke.value,
          output: completed === undefined ? UNKNOWN_OUTPUT : completed.value,
        },
        from: invoke.time,
        to: completed?.time ?? Number.POSITIVE_INFINITY,
        required: kept.has(invoke.index),
        process: invoke.process,
        index: invoke.index,
      };
    });
  type Interval = (typeof calls)[number];
  /** It ended before the other began. At equal times this is only certain for operations of one client. */
  const isBefore = (one: Interval, other: Interval): boolean =>
    one.to < other.from || (one.to === other.from && one.process === other.process && one.index < other.index);
  const explore = (left: typeof calls, states: ReadonlyMap<string | undefined, unknown>): boolean => {
    if (!left.some(({ required }) => required)) return true;
    return left.some((next) => {
      const rest = left.filter((other) => other !== next);
      // A required operation that completed before the invocation of `next` must take effect first. Others may be left
      // out.
      if (rest.some((other) => other.required && isBefore(other, next))) return false;
      const part = model.partition === undefined ? next.call.key : model.partition(next.call);
      const after = model.step(states.has(part) ? states.get(part) : model.init(initial), next.call);
      const stillPossible = rest.filter((other) => !isBefore(other, next));
      return after !== REJECTED && explore(stillPossible, new Map(states).set(part, after));
    });
  };
  return explore(calls, new Map());
}

it('the core of a large set has only the element that a read lacks', () => {
  const added = Array.from({ length: 60 }, (_, at) => at);
  const adding =
    (type: 'invoke' | 'ok') =>
    (at: number): Line => ({ process: at % 20, type, f: 'add', value: at });
  // 20 clients add elements at the same time, three times.
  const waves = [0, 20, 40].flatMap((from) => {
    const wave = added.slice(from, from + 20);
    return [...wave.map(adding('invoke')), ...wave.map(adding('ok'))];
  });
  const read = { process: 20, f: 'read' };
  const operations = history(
    ...waves,
    { ...read, type: 'invoke' },
    { ...read, type: 'ok', value: added.filter((at) => at !== 32) },
  );
  const { minimal } = checkCounted(operations, { model: models.set, limits });
  expect(minimal?.core.map(({ description }) => description.slice(0, 7))).toEqual(['add(32)', 'read() ']);
});

it('the core of a set has the element that is missing', () => {
  const operations = sequential(['add', 2], ['remove', 2], ['add', 1], ['contains', 2, false], ['read', null, []]);
  const { minimal } = checkCounted(operations, { model: models.set, limits });
  expect(minimal).toMatchObject({ verified: true });
  expect(indexes(minimal?.core)).toEqual([
    [4, 5],
    [8, 9],
  ]);
});

it('a contradiction shows the impossible operation also if its core does without it', () => {
  const steps = [
    [1, 'invoke', 'enqueue', 2],
    [0, 'invoke', 'dequeue', null],
    [1, 'ok', 'enqueue', 2],
    [1, 'invoke', 'dequeue', null],
    [1, 'ok', 'dequeue', null],
    // Until now, this operation could have taken the value.
    [0, 'ok', 'dequeue', null],
  ] as const;
  const operations = steps.map(([process, type, f, value], index) => ({ index, time: index, process, type, f, value }));
  const { firstImpossible, minimal, minimalSubHistory } = checkCounted(operations, {
    model: models['fifo-queue'],
    limits,
  });
  expect(firstImpossible?.completion).toBe(5);
  expect(indexes(minimal?.core)).toEqual([
    [0, 2],
    [3, 4],
  ]);
  expect(minimalSubHistory).toEqual([0, 1, 2, 3, 4, 5]);
});

describe('on random histories', () => {
  const names = [
    'cas-register',
    'multi-register',
    'mutex',
    'counter',
    'set',
    'fifo-queue',
    'key-value',
    'stock',
  ] as const satisfies readonly ModelName[];

  it.each(names)('of a %s the core has no linearization, but has one as soon as any operation is left out', (name) => {
    const model = models[name] as Model<unknown>;
    const vocabulary = vocabularies[name];
    let invalid = 0;
    // With seed 777,123,530, the core of a multi-register is not proved minimal.
    // With 424,242,921, that of a queue is minimal only because an open dequeue has no result yet.
    const seeds = [777_123_530, 424_242_921, ...cases(800)];
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const operations = randomHistory(model, vocabulary, random, {
        calls: 2 + random.below(6),
        processes: 1 + random.below(3),
      });
      const result = checkCounted(operations, { model, initial: vocabulary.initial, limits });
      if (result.verdict !== 'invalid') continue;
      invalid++;
      const core = result.minimal?.core ?? [];
      // If several clients did more than one operation at the same time, the proof tries only one order, and may fail.
      const isVerified = result.minimal?.verified;
      if (realTimeOrder(operations).exact) expect(isVerified, `seed ${seed}`).toBe(true);
      expect(result.minimalSubHistory, `seed ${seed}`).toContain(result.firstImpossible?.completion);
      expect(coreIsLinearizable(operations, model, vocabulary.initial, core), `seed ${seed}`).toBe(false);
      // A counterexample uses no result that came after the impossible completion.
      const inOrder = [...realTimeOrder(operations).positions];
      const later = new Set(inOrder.slice(inOrder.indexOf(result.firstImpossible?.completion as number) + 1));
      const known = operations.map(
        (one): Operation => (one.type === 'ok' && later.has(one.index) ? { ...one, type: 'info' } : one),
      );
      for (const left of isVerified ? core : []) {
        const rest = core.filter((call) => call !== left);
        expect(
          coreIsLinearizable(known, model, vocabulary.initial, rest),
          `seed ${seed} without ${left.description}`,
        ).toBe(true);
      }
    }
    expectOften(invalid, seeds.length / 40);
  });

  it('a linearization of the rest of the core uses no operation twice', () => {
    // The cas from 2 to 2 needs the write of 1 and the first cas. After that, no write can explain the read of 1.
    const operations = history(
      { process: 0, type: 'invoke', f: 'cas', value: [1, 2] },
      { process: 1, type: 'invoke', f: 'write', value: 1 },
      { process: 0, type: 'ok', f: 'cas' },
      { process: 2, type: 'invoke', f: 'cas', value: [2, 2] },
      { process: 2, type: 'ok', f: 'cas' },
      { process: 3, type: 'invoke', f: 'read' },
      { process: 1, type: 'ok', f: 'write' },
      { process: 3, type: 'ok', f: 'read', value: 1 },
    );
    const { minimal } = checkCounted(operations, { model: register, limits });
    expect(indexes(minimal?.core)).toEqual([
      [3, 4],
      [5, 7],
    ]);
    expect(minimal?.verified).toBe(true);
  });

  it.each(names)(
    'of a %s the first impossible completion ends the shortest history without a linearization',
    (name) => {
      const model = models[name] as Model<unknown>;
      const vocabulary = vocabularies[name];
      for (const seed of cases(300)) {
        const random = randomFrom(seed);
        const operations = randomHistory(model, vocabulary, random, {
          calls: 2 + random.below(6),
          processes: 1 + random.below(3),
          distinctTimes: true,
        });
        const result = checkCounted(operations, { model, initial: vocabulary.initial, limits });
        if (result.verdict !== 'invalid') continue;
        const cutAt = earliestCut(withoutFailed(operations), (part) => oracle(part, model, vocabulary.initial));
        const perKey = model.partition === undefined && operations.some((operation) => operation.key !== undefined);
        // With several keys, the result reports the first impossible completion of one key, which may not be the first
        // of all.
        if (!perKey) expect(result.firstImpossible?.completion, `seed ${seed}`).toBe(cutAt);
      }
    },
  );
});

function earliestCut(
  operations: readonly Operation[],
  isLinearizable: (part: readonly Operation[]) => boolean,
): number {
  for (let end = 1; end <= operations.length; end++)
    if (!isLinearizable(operations.slice(0, end))) return operations[end - 1]?.index ?? -1;
  return -1;
}

/** Removes failed operations, including their invocations: they never took effect. */
function withoutFailed(operations: readonly Operation[]): Operation[] {
  return operations.filter((operation, position) => {
    if (operation.type === 'fail') return false;
    return (
      operation.type !== 'invoke' ||
      operations.slice(position + 1).find((other) => other.process === operation.process)?.type !== 'fail'
    );
  });
}
