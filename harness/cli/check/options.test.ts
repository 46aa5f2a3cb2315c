import { describe, expect, it } from 'vitest';
import { parseHistory } from '../../../core/formats/index.ts';
import { UsageError } from '../../config/index.ts';
import { readCheckOptions } from './options.ts';

describe('the flags of harness check', () => {
  it('have defaults: the model cas-register, one minute and one gigabyte', () => {
    expect(readCheckOptions({})).toEqual({
      options: { anyInitial: false },
      settings: {
        model: 'cas-register',
        nilReads: 'value',
        failedCas: 'ignore',
        timeMs: 60_000,
        memoryBytes: 1e9,
      },
      json: false,
      quiet: false,
    });
  });

  it.each([
    ['512MB', 512e6],
    ['1.5gb', 1.5e9],
    ['2GiB', 2 * 1024 ** 3],
    ['900 kB', 900e3],
    ['100B', 100],
  ])('read %s as %d bytes', (text, bytes) => {
    expect(readCheckOptions({ 'memory-limit': text }).settings.memoryBytes).toBe(bytes);
  });

  it.each(['1', 'GB', '-1GB', '0MB', '1TB', '1e9'])('reject %s as a size', (text) => {
    expect(() => readCheckOptions({ 'memory-limit': text })).toThrow(UsageError);
  });

  it.each(['0', '-1', '1.5', 'many', '65', ''])('reject %s as a number of workers', (text) => {
    expect(() => readCheckOptions({ workers: text })).toThrow('--workers is');
  });

  it('accept a number of workers', () => {
    expect(readCheckOptions({ workers: '3' }).settings.workers).toBe(3);
  });

  it('treat null as an initial state, not as a missing one', () => {
    expect('initial' in readCheckOptions({}).settings).toBe(false);
    expect(readCheckOptions({ initial: 'null' }).settings).toHaveProperty('initial', null);
    expect(readCheckOptions({ initial: '{"x":0}' }).settings.initial).toEqual({ x: 0 });
  });

  it.each([
    [{ model: 'key-value', initial: '{"a":"x"}' }, 'a string, which every key holds at first, for the model key-value'],
    [
      { model: 'key-value', partition: 'none', initial: '"x"' },
      'an object of strings by key, for example {"x":"a"}, for the model key-value-store',
    ],
    [{ model: 'counter', initial: '"5"' }, 'a number, for the model counter'],
    [{ model: 'set', initial: '1' }, 'a list of values, for the model set'],
  ])('reject an initial state that does not fit the model: %j', (args, expected) => {
    expect(() => readCheckOptions(args)).toThrow(
      expect.objectContaining({ problem: expect.objectContaining({ expected }) as object }),
    );
  });

  it('accept an initial state that fits the model', () => {
    expect(readCheckOptions({ model: 'key-value', initial: '"x"' }).settings.initial).toBe('x');
    expect(readCheckOptions({ model: 'key-value', partition: 'none', initial: '{"a":"x"}' }).settings.initial).toEqual({
      a: 'x',
    });
  });

  it('read initial states by key, and an unknown one', () => {
    expect(readCheckOptions({ 'initial-by-key': '{"x":0,"y":5}' }).settings).toMatchObject({
      initialByKey: { x: 0, y: 5 },
    });
    const { settings } = readCheckOptions({ initial: 'any' });
    expect([settings.anyInitial, 'initial' in settings]).toEqual([true, false]);
    expect(readCheckOptions({ initial: '"any"' }).settings).toMatchObject({ initial: 'any' });
  });

  it.each([
    [{ initial: 'any', model: 'set' }, 'needs a known initial state'],
    [{ initial: 'any', model: 'key-value', partition: 'none' }, 'key-value-store needs a known initial state'],
    [{ 'initial-by-key': '0' }, '--initial-by-key is 0'],
    [{ 'initial-by-key': '{x:0}' }, '--initial-by-key is "{x:0}"'],
    [{ 'initial-by-key': '{"x":"a"}', model: 'counter' }, '--initial-by-key for "x" is "a"'],
    [{ 'initial-by-key': '{"x":0}', model: 'multi-register' }, 'one state for all keys'],
    [{ checker: 'set', html: 'page.html' }, '--html has no meaning with --checker'],
    [{ isolation: ['causal', 'serializable'] }, '--isolation was given 2 times'],
    [{ isolation: 'causal', 'time-limit': 'long' }, '--time-limit is "long"'],
    [{ 'write-answers': 'both' }, '--write-answers is "both"'],
  ])('reject %j', (args, message) => {
    expect(() => readCheckOptions(args)).toThrow(message);
  });

  it('keep all digits of a large initial value, as histories do', () => {
    const [written] = parseHistory('{"process":0,"type":"invoke","f":"write","value":9007199254740993}').operations;
    expect(readCheckOptions({ initial: '9007199254740993' }).settings.initial).toBe(written?.value);
  });

  it('reject a flag that is given twice', () => {
    expect(() => readCheckOptions({ model: ['set', 'stack'] })).toThrow('--model was given 2 times');
  });
});
