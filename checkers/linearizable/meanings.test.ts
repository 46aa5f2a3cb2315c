import { describe, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../models/index.ts';
import { checkLinearizable, checkLinearizableInParallel } from './index.ts';
import { checkFromInitialStates } from './initial/index.ts';
import type { LinearizabilityOptions } from './result.ts';
import { limits } from './test-support/budgets.ts';
import { history, type Line, sequential } from './test-support/write-history.ts';

type Step = readonly [f: string, input: unknown, output?: unknown];

function check(model: ModelName, steps: readonly Step[], writeAnswers?: 'ignore' | 'value') {
  const options = {
    model: models[model] as Model<unknown>,
    limits,
    ...(writeAnswers === undefined ? {} : { writeAnswers }),
  };
  return checkLinearizable(sequential(...steps), options);
}

describe('a write answered with another value than it was given', () => {
  it.each<[ModelName, Step, Step]>([
    ['register', ['write', 3, 4], ['read', null, 3]],
    ['register', ['write', 3, 4], ['read', null, 4]],
    ['cas-register', ['write', 'a', 'b'], ['cas', ['b', 'c']]],
    ['multi-register', ['write', { x: 3 }, { x: 4 }], ['read', null, { x: 4 }]],
    ['set', ['add', 3, 4], ['contains', 4, true]],
    ['fifo-queue', ['enqueue', 3, 4], ['dequeue', null, 4]],
    ['stack', ['push', 3, 4], ['pop', null, 3]],
    ['append-log', ['append', 'a', 'b'], ['read', null, ['b']]],
    ['register', ['write', 3, false], ['read', null, 3]],
  ])('leaves the verdict on a %s open if it depends on the meaning: %j, %j', (model, write, read) => {
    const result = check(model, [write, read]);
    expect(result).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'vacuous' },
      unclearAnswer: { invocation: 0, completion: 1 },
    });
    const verdicts = [check(model, [write, read], 'ignore').verdict, check(model, [write, read], 'value').verdict];
    expect(verdicts.sort()).toEqual(['invalid', 'valid']);
  });

  it.each([
    [{ v: 3 }, { v: 3, version: 1 }],
    [3, [1, 3]],
  ])('may be its value with a version, if the reads have versions: %j → %j', (value, answer) => {
    const write: Step = ['write', value, answer];
    expect(check('register', [write, ['read', null, value]]).verdict).toBe('valid');
    expect(check('register', [write, ['read', null, answer]]).verdict).toBe('unknown');
    expect(check('register', [write, ['read', null, answer]], 'value').verdict).toBe('valid');
    expect(check('register', [write, ['read', null, 7]]).verdict).toBe('invalid');
  });

  it('is named, with both meanings', () => {
    expect(
      check('register', [
        ['write', 1],
        ['read', null, 1],
        ['write', 3, 4],
        ['read', null, 4],
      ]).summary,
    ).toBe(
      'Undecided: write(3) was answered with 4 (index 5). The history is invalid if that only confirms the write, but valid if 4 is the value that was written.',
    );
  });

  it('does not matter if both meanings give the same verdict, and a violation is explained', () => {
    expect(
      check('register', [
        ['write', 3, 4],
        ['write', 5],
        ['read', null, 5],
      ]).verdict,
    ).toBe('valid');
    const result = check('register', [
      ['write', 3, 4],
      ['read', null, 7],
    ]);
    expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { completion: 3 } });
    expect(result.minimal).toBeDefined();
  });

  it('reports a violation once, and only if there is one under both meanings', async () => {
    const found: string[] = [];
    const options: LinearizabilityOptions<unknown> = {
      model: models.register,
      limits,
      onViolation: ({ summary }) => found.push(summary),
    };
    const open = sequential(['write', 3, 4], ['read', null, 4]);
    expect((await checkLinearizableInParallel(open, options)).verdict).toBe('unknown');
    expect(found).toEqual([]);
    expect((await checkLinearizableInParallel(sequential(['write', 3, 4], ['read', null, 7]), options)).verdict).toBe(
      'invalid',
    );
    expect(found).toHaveLength(1);
  });

  it('is also unclear if the initial state is unknown', async () => {
    const steps = sequential(['write', 3, 4], ['read', null, 4]);
    const options = { model: models.register, limits, initially: { any: true }, workers: 1 };
    expect((await checkFromInitialStates(steps, options)).verdict).toBe('unknown');
    expect((await checkFromInitialStates(steps, { ...options, writeAnswers: 'value' })).verdict).toBe('valid');
  });
});

describe('an answer has one meaning if', () => {
  it.each<[string, ModelName, Step, Step]>([
    ['it has another form than the value', 'register', ['write', 3, { version: 4 }], ['read', null, 3]],
    ['it is an acknowledgement', 'register', ['write', 'a', 'OK'], ['read', null, 'a']],
    ['it is a new total', 'counter', ['add', 5, 12], ['read', null, 5]],
    ['it is the new string', 'key-value', ['append', 'b', 'ab'], ['get', null, 'b']],
    ['it is the new value of a cas', 'cas-register', ['cas', [null, 3], 3], ['read', null, 3]],
    ['it is the old value of a cas', 'cas-register', ['cas', [null, 3], null], ['read', null, 3]],
  ])('%s', (_, model, write, read) => {
    expect(check(model, [write, read]).verdict).toBe('valid');
  });

  it('it is the same for at least three different values', () => {
    const rows: Step[] = [3, 5, 7].flatMap((value): Step[] => [
      ['write', value, 1],
      ['read', null, value],
    ]);
    expect(check('register', rows).verdict).toBe('valid');
    expect(check('register', rows.slice(0, 4)).verdict).toBe('unknown');
    expect(check('register', [...rows, ['read', null, 5]]).verdict).toBe('invalid');
  });
});

describe('a compare-and-set answered with a third value', () => {
  const cas = (answer: unknown): Line[] => [
    { process: 0, type: 'invoke', f: 'write', value: 5 },
    { process: 0, type: 'ok', f: 'write', value: 5 },
    { process: 0, type: 'invoke', f: 'cas', value: [1, 2] },
    { process: 0, type: 'ok', f: 'cas', value: answer },
  ];
  const options = { model: models['cas-register'], limits };

  it('may have found that value', () => {
    expect(checkLinearizable(history(...cas(5)), options).summary).toContain(
      'but valid if 5 is the value that it found',
    );
    expect(checkLinearizable(history(...cas(7)), options).verdict).toBe('invalid');
  });

  it('may tell how many rows it changed, where 0 means that it did not happen', () => {
    const rows = (...last: Step[]) =>
      check('cas-register', [['write', 0, 1], ['cas', [0, 2], 1], ['cas', [0, 3], 0], ...last]);
    expect(rows(['read', null, 2]).summary).toContain('but valid if it did not happen');
    expect(rows(['read', null, 0]).verdict).toBe('invalid');
    expect(
      check('cas-register', [
        ['write', 0],
        ['cas', [0, 1], 0],
        ['read', null, 1],
      ]).verdict,
    ).toBe('valid');
    expect(
      check('cas-register', [
        ['write', 0],
        ['cas', [0, 1], 0],
        ['read', null, 0],
      ]).verdict,
    ).toBe('unknown');
  });
});
