import { describe, expect, test } from 'vitest';
import { mix } from './choice.ts';
import { createRandom } from './random.ts';
import { limit, once, repeat } from './test-support/generators.ts';
import { functions, run } from './test-support/index.ts';

const reads = repeat(once({ f: 'read' }));
const writes = repeat(once({ f: 'write' }));
const random = createRandom(1, 'mix');

const count = (names: readonly string[], name: string): number => names.filter((f) => f === name).length;

describe('mix', () => {
  test('chooses all generators equally often, or by weight', () => {
    const even = functions(run(mix(random, [reads, writes]), { maxInvocations: 4000 }));
    expect(Math.abs(count(even, 'read') - 2000)).toBeLessThan(150);
    const weighted = [
      { weight: 9, generator: reads },
      { weight: 1, generator: writes },
    ];
    const skewed = functions(run(mix(random, weighted), { maxInvocations: 4000 }));
    expect(Math.abs(count(skewed, 'write') - 400)).toBeLessThan(80);
  });

  test('continues with the others when one generator ends, and ends with the last one', () => {
    const names = functions(run(mix(random, [limit(3, reads), limit(5, writes)])));
    expect([count(names, 'read'), count(names, 'write')]).toEqual([3, 5]);
    expect(functions(run(mix(random, [])))).toEqual([]);
  });

  test('makes the same choices for any latencies', () => {
    const names = (latencyMs: number): string[] =>
      functions(
        run(mix(random, [reads, writes]), {
          concurrency: 4,
          maxInvocations: 200,
          complete: () => ({ latencyMs, type: 'ok' }),
        }),
      );
    expect(names(1)).toEqual(names(77));
  });

  test('rejects weights that are negative or not finite', () => {
    expect(() => mix(random, [{ weight: -1, generator: reads }])).toThrow('got -1');
    expect(() => mix(random, [{ weight: Number.NaN, generator: reads }])).toThrow('got NaN');
  });
});
