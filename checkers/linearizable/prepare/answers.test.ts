import { describe, expect, it } from 'vitest';
import { type ModelName, models } from '../../models/index.ts';
import { checkLinearizable } from '../index.ts';
import { limits } from '../test-support/budgets.ts';
import { sequential } from '../test-support/write-history.ts';

type Step = readonly [f: string, input: unknown, output?: unknown];
const verdict = (model: ModelName, ...steps: readonly Step[]): string =>
  checkLinearizable(sequential(...steps), { model: models[model] as never, limits }).verdict;

describe('the completion', () => {
  it('names the value that the invocation left open', () => {
    expect(verdict('register', ['write', null, 44], ['read', null, 44])).toBe('valid');
    expect(verdict('register', ['write', null, 44], ['read', null, null])).toBe('invalid');
  });

  it('names a part of the value that the invocation left open', () => {
    expect(verdict('register', ['write', [null, 3], [1, 3]], ['read', null, [1, 3]])).toBe('valid');
    expect(verdict('register', ['write', [null, 3], [1, 3]], ['read', null, [null, 3]])).toBe('invalid');
  });

  it('names a member of the value that the invocation left open', () => {
    const [open, whole] = [
      { v: 3, version: null },
      { v: 3, version: 1 },
    ];
    expect(verdict('register', ['write', open, whole], ['read', null, whole])).toBe('valid');
    expect(verdict('register', ['write', open, whole], ['read', null, open])).toBe('invalid');
  });

  it.each(['OK', 'ok', true])('changes nothing if it only acknowledges, with %j', (acknowledgement) => {
    expect(verdict('register', ['write', 1], ['write', null, acknowledgement], ['read', null, null])).toBe('valid');
    expect(verdict('register', ['write', 5, acknowledgement], ['read', null, 5])).toBe('valid');
  });

  it('of an append may repeat the argument, which is no offset', () => {
    expect(verdict('append-log', ['append', 41, 41], ['append', 17, 17], ['read', null, [41, 17]])).toBe('valid');
    expect(verdict('append-log', ['append', 'a', 0], ['append', 'b', 0], ['read', null, ['a', 'b']])).toBe('invalid');
  });

  it.each(['false', { success: false }, { swapped: false, current: 1 }, [false, 1]])(
    'of a cas may refuse it with %j',
    (refusal) => {
      expect(verdict('cas-register', ['write', 1], ['cas', [5, 2], refusal], ['read', null, 1])).toBe('valid');
      expect(verdict('cas-register', ['write', 5], ['cas', [5, 2], refusal], ['read', null, 5])).toBe('invalid');
      expect(verdict('cas-register', ['write', 1], ['cas', [5, 2], refusal], ['read', null, 2])).toBe('invalid');
    },
  );

  it('of a cas may repeat values that are true or false', () => {
    expect(verdict('cas-register', ['write', true], ['cas', [true, 1], [true, 1]], ['read', null, 1])).toBe('valid');
    expect(verdict('cas-register', ['write', false], ['cas', [false, 1], [false, 1]], ['read', null, 1])).toBe('valid');
  });

  it('of a cas may be false: it found another value than the expected one', () => {
    expect(verdict('cas-register', ['write', 1], ['cas', [5, 2], false], ['read', null, 1])).toBe('valid');
    expect(verdict('cas-register', ['write', 5], ['cas', [5, 2], false], ['read', null, 5])).toBe('invalid');
  });
});

describe('a history in which no result could have been wrong', () => {
  it.each<[ModelName, Step]>([
    ['register', ['write', 1]],
    ['multi-register', ['write', { x: 1 }]],
    ['counter', ['add', 1]],
    ['set', ['add', 1]],
    ['fifo-queue', ['enqueue', 1]],
    ['unordered-queue', ['enqueue', 1]],
    ['stack', ['push', 1]],
    ['append-log', ['append', 1]],
    ['key-value', ['put', 'a']],
    ['key-value-store', ['append', 'a']],
  ])('of a %s is unknown', (model, step) => {
    expect(verdict(model, step, step)).toBe('unknown');
  });

  it('is not one in which a lock was taken or an append answered with its offset', () => {
    expect(verdict('mutex', ['acquire', null])).toBe('valid');
    expect(verdict('append-log', ['append', 'a', 0])).toBe('valid');
  });
});
