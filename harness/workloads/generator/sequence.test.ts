import { describe, expect, test } from 'vitest';
import { concat } from './sequence.ts';
import { once, sleep } from './test-support/generators.ts';
import { functions, invocations, run } from './test-support/index.ts';
import { nothing } from './types.ts';

const read = once({ f: 'read' });
const write = once({ f: 'write', value: 1 });

describe('an operation', () => {
  test('goes to the longest idle process', () => {
    const { history } = run(concat(read, read, read, sleep(100), read), { concurrency: 3 });
    expect(invocations(history)).toEqual([
      [0, 0, 'read'],
      [0, 1, 'read'],
      [0, 2, 'read'],
      [100, 0, 'read'],
    ]);
  });

  test('waits for its process if the template names one', () => {
    const { history } = run(concat(once({ f: 'read', process: 1 }), once({ f: 'write', process: 1 })), {
      concurrency: 2,
    });
    expect(invocations(history)).toEqual([
      [0, 1, 'read'],
      [10, 1, 'write'],
    ]);
  });
});

describe('concat', () => {
  test('runs generators one after another without waiting for completions', () => {
    expect(invocations(run(concat(read, write), { concurrency: 2 }).history)).toEqual([
      [0, 0, 'read'],
      [0, 1, 'write'],
    ]);
  });

  test('skips generators without operations, and ends at once if there are no others', () => {
    expect(run(concat()).history).toEqual([]);
    expect(functions(run(concat(nothing, read, nothing, nothing, write)))).toEqual(['read', 'write']);
  });
});
