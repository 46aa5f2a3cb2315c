import { describe, expect, test } from 'vitest';
import { delay } from './arrivals.ts';
import { generate } from './leaves.ts';
import { filter, timeLimit } from './limits.ts';
import { createRandom } from './random.ts';
import { concat } from './sequence.ts';
import { limit, once, repeat } from './test-support/generators.ts';
import { invocations, run } from './test-support/index.ts';

const reads = repeat(once({ f: 'read' }));
const numbers = generate(createRandom(1, 'numbers'), (random) => ({ f: 'write', value: random.int(0, 99) }));

describe('timeLimit', () => {
  test('ends after its duration, counted from the first call of `op`', () => {
    const { history } = run(concat(limit(1, reads), timeLimit(35, repeat(once({ f: 'write' })))));
    expect(invocations(history)).toEqual([
      [0, 0, 'read'],
      [10, 0, 'write'],
      [20, 0, 'write'],
      [30, 0, 'write'],
    ]);
  });

  test('keeps its schedule while it is extended', () => {
    const extensionsMs = [2, 20];
    const { history } = run(timeLimit(25, delay(20, reads), () => extensionsMs.shift() ?? 0));
    expect(invocations(history).map(([atMs]) => atMs)).toEqual([0, 20, 40]);
  });

  test('ends on time even if every process hangs', () => {
    const simulation = run(concat(timeLimit(20, reads), once({ f: 'last', process: 1 })), {
      concurrency: 2,
      complete: ({ process }) => ({ latencyMs: process === 0 ? 10_000 : 25, type: 'ok' }),
    });
    expect(invocations(simulation.history).at(-1)).toEqual([25, 1, 'last']);
  });

  test('counts the arrivals that are still waiting at its end as missed', () => {
    const simulation = run(timeLimit(100, delay(10, reads)), { complete: () => ({ latencyMs: 10_000, type: 'ok' }) });
    // Ten arrivals from 0 to 90 ms. Only the first gets a process.
    expect(invocations(simulation.history)).toHaveLength(1);
    expect(simulation.missed).toBe(9);
  });

  test('counts each missed arrival once, whether the backlog was full or it was still waiting', () => {
    const simulation = run(timeLimit(100, delay(10, reads, { backlogLimit: 4 })), {
      complete: () => ({ latencyMs: 10_000, type: 'ok' }),
    });
    expect(invocations(simulation.history)).toHaveLength(1);
    expect(simulation.missed).toBe(9);
  });
});

describe('filter', () => {
  test('filter drops the operations that it does not accept', () => {
    const even = ({ value }: { value: unknown }): boolean => Number(value) % 2 === 0;
    const { history } = run(limit(50, filter(even, numbers)));
    expect(history).toHaveLength(100);
    expect(history.every(even)).toBe(true);
    expect(run(limit(50, numbers)).history.every(even)).toBe(false);
  });
});

describe('generate', () => {
  test('draws the same values for any latencies', () => {
    const values = (latencyMs: number): unknown[] =>
      run(limit(100, numbers), { concurrency: 3, complete: () => ({ latencyMs, type: 'ok' }) })
        .history.filter(({ type }) => type === 'invoke')
        .map(({ value }) => value);
    expect(new Set(values(1)).size).toBeGreaterThan(40);
    expect(values(1)).toEqual(values(333));
  });
});
