import { describe, expect, it } from 'vitest';
import { type ModelName, models } from '../../../../checkers/index.ts';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { judgeHistory } from '../model.ts';
import { normaliseFunctions } from './function-names.ts';

function functionIn(model: ModelName, f: string): string | undefined {
  const { operations } = parseHistory(JSON.stringify({ process: 0, type: 'invoke', f, value: 1 }));
  return normaliseFunctions(operations, models[model].functions)[0]?.f;
}

describe('a function is found by another name', () => {
  it.each<[ModelName, string, string]>([
    ['register', 'Write', 'write'],
    ['register', 'register/read', 'read'],
    ['register', 'put', 'write'],
    ['key-value', 'set', 'put'],
    ['cas-register', 'compare-and-set', 'cas'],
    ['cas-register', 'compareAndSwap', 'cas'],
    ['mutex', 'lock', 'acquire'],
    ['counter', 'increment', 'inc'],
  ])('in a %s: %s', (model, given, expected) => {
    expect(functionIn(model, given)).toBe(expected);
  });

  it('but not if it does something else', () => {
    expect(functionIn('register', 'append')).toBe('append');
    expect(functionIn('append-log', 'write')).toBe('write');
    expect(functionIn('multi-register', 'txn')).toBe('txn');
  });
});

describe('a counter', () => {
  it('goes up by the amount of an increment', async () => {
    const check = async (found: number): Promise<string> => {
      const events = [
        { process: 0, type: 'invoke', f: 'increment', value: 2 },
        { process: 0, type: 'ok', f: 'increment', value: 2 },
        { process: 0, type: 'invoke', f: 'read', value: null },
        { process: 0, type: 'ok', f: 'read', value: found },
      ];
      const reading = parseHistory(events.map((event) => JSON.stringify(event)).join('\n'));
      const { settings } = readCheckOptions({ model: 'counter' });
      return (await judgeHistory({ reading, partition: 'key', isRun: false }, settings)).result.verdict;
    };
    expect(await check(2)).toBe('valid');
    expect(await check(1)).toBe('invalid');
  });
});

describe('the argument of a compare-and-set', () => {
  const argument = (value: unknown): unknown => {
    const { operations } = parseHistory(JSON.stringify({ process: 0, type: 'invoke', f: 'cas', value }));
    return normaliseFunctions(operations, models['cas-register'].functions)[0]?.value;
  };

  it('may have names', () => {
    expect(argument({ old: null, new: 2 })).toEqual([null, 2]);
    expect(argument({ value: 2, expected: 1 })).toEqual([1, 2]);
  });

  it('stays as it is if the names say something else', () => {
    expect(argument({ a: 1, b: 2 })).toEqual({ a: 1, b: 2 });
    expect(argument([1, 2])).toEqual([1, 2]);
  });
});
