import { describe, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { checkLinearizable } from '../index.ts';
import { limits } from '../test-support/budgets.ts';
import { history, type Line } from '../test-support/write-history.ts';

const check = (model: ModelName, ...lines: readonly Line[]) =>
  checkLinearizable(history(...lines), { model: models[model] as Model<unknown>, limits });

type Step = readonly [process: number, f: string, input: unknown, output?: unknown];
const done = ([process, f, input, output = null]: Step): Line[] => [
  { process, type: 'invoke', f, value: input },
  { process, type: 'ok', f, value: output },
];
const lost = ([process, f, value]: Step): Line[] => [
  { process, type: 'invoke', f, value },
  { process, type: 'info', f, value },
];

describe('a write whose value would have been known only at its end, but whose outcome is unknown', () => {
  it.each<[ModelName, write: string, read: string, found: (values: readonly unknown[]) => unknown]>([
    ['register', 'write', 'read', (values) => values.at(-1)],
    ['set', 'add', 'read', (values) => values],
    ['append-log', 'append', 'read', (values) => values],
    ['stack', 'push', 'pop', (values) => values.at(-1)],
  ])('can explain one value in a %s that nobody else wrote, but not two', (model, write, read, found) => {
    const before = [...done([0, write, null, 44]), ...lost([1, write, null])];
    expect(check(model, ...before, ...done([2, read, null, found([44, 45])])).verdict).toBe('valid');
    const twice = [...done([2, read, null, found([44, 45])]), ...done([2, read, null, found([44, 45, 46])])];
    expect(check(model, ...before, ...twice).verdict).not.toBe('valid');
  });

  it('has the part of the value that is known', () => {
    const before = [...done([0, 'write', [null, 3], [1, 3]]), ...lost([1, 'write', [null, 4]])];
    expect(check('register', ...before, ...done([2, 'read', null, [2, 4]])).verdict).toBe('valid');
    expect(check('register', ...before, ...done([2, 'read', null, [2, 5]])).verdict).toBe('invalid');
  });

  it('leaves the verdict open if no other write shows whether null is a value', () => {
    expect(check('register', ...lost([1, 'write', [null, 3]]), ...done([2, 'read', null, [1, 3]])).verdict).toBe(
      'unknown',
    );
    expect(check('register', ...lost([1, 'write', [null, 3]]), ...done([2, 'read', null, [1, 4]])).verdict).toBe(
      'invalid',
    );
    expect(check('register', ...lost([1, 'write', null]), ...done([2, 'read', null, null])).verdict).toBe('valid');
  });

  it('comes after its invocation', () => {
    const read = done([2, 'read', null, 45]);
    expect(check('register', ...done([0, 'write', null, 44]), ...read, ...lost([1, 'write', null])).verdict).toBe(
      'invalid',
    );
  });

  it('leaves the verdict open if only its value could explain a value that was written before', () => {
    const before = [...done([0, 'write', null, 1]), ...done([0, 'write', null, 2]), ...lost([1, 'write', null])];
    const result = check('register', ...before, ...done([2, 'read', null, 1]));
    expect(result).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('which value write(null) (index 4) left behind'),
    });
  });

  it('wrote null if all other values were known from the beginning', () => {
    const before = [...done([0, 'write', 44]), ...lost([1, 'write', null])];
    expect(check('register', ...before, ...done([2, 'read', null, null])).verdict).toBe('valid');
    expect(check('register', ...before, ...done([2, 'read', null, 45])).verdict).toBe('invalid');
  });
});
