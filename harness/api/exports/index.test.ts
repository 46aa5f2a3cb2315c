/** What people define is refused where it is wrong, before a run begins. */
import { describe, expect, it } from 'vitest';
import { defineChecker, defineNemesis, defineWorkload } from './index.ts';

const workload = { name: 'seats', description: 'Books seats.', operations: { book: {} }, next: () => ({ f: 'book' }) };
const checker = { name: 'seats', question: 'Sold once?', check: () => ({ examined: 1, violations: [] }) };
const nemesis = {
  name: 'flush',
  description: 'Empties the cache.',
  provenBy: 'its size',
  inject: () => Promise.resolve(),
};

describe('a wrong definition says what is wrong, what was expected, and shows an example', () => {
  it.each([
    [
      { ...workload, name: 'my seats' },
      /^defineWorkload: name: expected a name such as 'seats'.*for example defineWorkload\(/,
    ],
    [{ ...workload, operations: {} }, /operations: expected at least one operation/],
    [
      { ...workload, operations: { book: { readonly: true } } },
      /operations\.book: expected \{\} or \{ readOnly: true \}/,
    ],
    [
      { ...workload, next: () => ({ f: 'bok' }) },
      /gave the operation \{"f":"bok"\}; expected one of book, such as \{ f: 'book' \}/,
    ],
    [{ ...workload, next: () => undefined }, /gave the operation undefined/],
    [{ ...workload, last: [{ f: 'seats' }] }, /gave the operation \{"f":"seats"\}/],
    [{ ...workload, rate: 0 }, /rate: /],
  ])('workload %#', (definition, message) => {
    expect(() => defineWorkload(definition as typeof workload)).toThrow(message);
  });

  it('checker and nemesis', () => {
    expect(() => defineChecker({ ...checker, check: undefined as never })).toThrow(
      /^defineChecker: check: expected a function; for example/,
    );
    expect(() => defineNemesis({ ...nemesis, options: { ms: 5 } as never })).toThrow(
      /^defineNemesis: options\.ms: expected \{ default: 1000/,
    );
  });
});

describe('a checker', () => {
  const judge = async (judged: unknown, workloads?: readonly string[]) => {
    const own = defineChecker({
      ...checker,
      check: () => judged as never,
      ...(workloads === undefined ? {} : { workloads }),
    });
    const evidence = {
      history: [],
      traffic: [],
      logs: [],
      faults: [],
      windows: [],
      signals: [],
      nodes: [],
      replicas: [],
      workload: 'bank',
      nemeses: [],
    };
    const result = await own.check(evidence, { timeMs: 1000, memoryBytes: 1e9 });
    return { applies: own.applies?.(evidence), verdict: result.verdict, summary: result.summary };
  };

  it('is valid only if it examined something, and says what was wrong', async () => {
    expect(await judge({ examined: 3, violations: [] })).toMatchObject({ verdict: 'valid', applies: true });
    expect(await judge({ examined: 0, violations: [] })).toMatchObject({ verdict: 'unknown' });
    expect(await judge({ examined: 3, violations: [], doubt: 'Half of it is missing.' })).toMatchObject({
      verdict: 'unknown',
    });
    expect(await judge({ examined: 3, violations: [{ summary: 'Seat 3 was sold twice.' }] })).toMatchObject({
      verdict: 'invalid',
      summary: 'Seat 3 was sold twice.',
    });
  });

  it('that returns nonsense fails, instead of finding nothing wrong', async () => {
    await expect(judge(undefined)).rejects.toThrow('expected { examined: 12');
    await expect(judge({ examined: 3 })).rejects.toThrow('expected { examined: 12');
  });

  it('leaves runs of other workloads alone', async () => {
    expect(await judge({ examined: 0, violations: [] }, ['seats'])).toMatchObject({ applies: false });
  });
});

describe('a fault', () => {
  it('that breaks off keeps what it hit, says why, and heals once the node is back', async () => {
    let isDown = true;
    const own = defineNemesis({
      ...nemesis,
      options: { durationMs: { default: 300, description: 'how long' } },
      inject: ({ heal, hit }) => {
        heal(() => {
          if (isDown) throw new Error('the node is down');
        });
        hit('store-1');
        return Promise.reject(new Error('fetch failed'));
      },
    });
    const sleep = () => {
      isDown = false;
      return Promise.resolve();
    };
    const context = { now: () => 0, sleep, random: () => 0, note: () => undefined } as never;
    const record = await own.inject(
      { id: 'flush-1', nemesis: 'flush', atMs: 0, options: {} },
      context,
      new AbortController().signal,
    );
    expect(record).toMatchObject({
      targets: ['store-1'],
      healedAt: 0,
      proofs: [{ holds: false, detail: 'fetch failed' }],
    });
    expect(own.typicalDurationMs({ leaseMs: 1 }, {})).toBe(1300);
  });

  it('heals the last change first, also after an error, and whatever fails to heal', async () => {
    const done: string[] = [];
    const own = defineNemesis({
      ...nemesis,
      inject: ({ heal, hit }) => {
        heal(() => done.push('first'));
        heal(() => {
          attempts += 1;
          throw new Error('the node is down');
        });
        heal(() => done.push('last'));
        hit('store-1');
        return Promise.reject(new Error('went wrong'));
      },
    });
    let attempts = 0;
    const context = { now: () => 0, sleep: () => Promise.resolve(), random: () => 0, note: () => undefined } as never;
    const fault = { id: 'flush-1', nemesis: 'flush', atMs: 0, options: {} };
    await expect(own.inject(fault, context, new AbortController().signal)).rejects.toThrow(
      'could not be healed in 15 s: the node is down',
    );
    expect({ done, attempts }).toEqual({ done: ['last', 'first'], attempts: 30 });
  });
});
