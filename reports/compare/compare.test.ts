import { describe, expect, it } from 'vitest';
import { operation, smallInput, smallResult } from '../test-support/small.ts';
import { headlineOf } from './headline.ts';
import { compareRun, comparisonText } from './index.ts';

const second = 1e9;
const availability = smallResult({
  examined: { invoked: 10, ok: 6, served: 9 },
  evidence: [
    { kind: 'context', summary: '', data: { window: 'faults', invoked: 4, ok: 1, served: 3 } },
    { kind: 'context', summary: '', data: { fromNs: 1, lengthMs: 2500, invoked: 2 } },
  ],
});
/** The load starts after 10 s. Two operations take 20 ms, one takes 2 s, and the outcome of the last is unknown. */
const input = smallInput(
  { availability, saga: smallResult({ verdict: 'invalid', examined: { orders: 3 } }) },
  {
    run: { stats: { ops: {}, opsPerSecond: 12.5, missed: 0 } },
    evidence: {
      windows: [
        { name: 'warm-up', from: 10 * second, to: 12 * second },
        { name: 'faults', from: 12 * second, to: 20 * second },
      ],
      faults: [
        {
          id: 'kill-1',
          nemesis: 'kill',
          targets: ['a'],
          startedAt: 13 * second,
          healedAt: 15 * second,
          proofs: [],
          facts: {},
        },
      ],
      history: [
        ...operation(0, 10.1 * second, 10.12 * second, 'ok'),
        ...operation(0, 11.1 * second, 11.12 * second, 'ok'),
        ...operation(0, 13.1 * second, 15.1 * second, 'ok'),
        ...operation(0, 18.1 * second, 18.2 * second, 'info'),
      ].map((operation, index) => ({ ...operation, index })),
    },
  },
);
const figuresOf = (extraFigures: readonly string[] = []) =>
  Object.fromEntries(compareRun('a', input, extraFigures).figures.map(({ name, text }) => [name, text]));

describe('a run of a comparison', () => {
  it('has its verdict, the violated checkers, the share of served operations and the longest outage', () => {
    expect(figuresOf()).toMatchObject({
      verdict: 'invalid',
      violated: 'saga',
      served: '90.0 %',
      'served, faults': '75.0 %',
      'longest outage': '2.5 s',
      'p99, fault window': '2.0 s',
    });
  });

  it('includes the counts of checkers that were asked for, and a dash for those that do not exist', () => {
    expect(figuresOf(['saga.orders', 'saga.unicorns', 'unicorn.orders'])).toMatchObject({
      'saga.orders': '3',
      'saga.unicorns': '–',
      'unicorn.orders': '–',
    });
  });

  it('counts time from the start of its load', () => {
    const { series, faults } = compareRun('a', input, []);
    expect(faults).toEqual([{ id: 'kill-1', from: 3, to: 5 }]);
    expect(series.from.slice(0, 4)).toEqual([0, 1, 2, 3]);
    expect(series.p99.slice(0, 4)).toEqual([20, 20, null, 2000]);
    expect(series.okPerSecond.reduce<number>((sum, value) => sum + Number(value), 0)).toBe(3);
  });

  it('can be without any operations', () => {
    const { figures, series } = compareRun('empty', smallInput({ a: smallResult() }), []);
    expect(figures.find(({ name }) => name === 'served')).toMatchObject({ value: null, text: '–' });
    expect(series.p99.every((value) => value === null)).toBe(true);
  });
});

describe('the headline of a comparison', () => {
  const run = (title: string, figures: Readonly<Record<string, string | number>>) => ({
    ...compareRun(title, input, []),
    figures: Object.entries(figures).map(([name, value]) => ({ name, value, text: String(value) })),
  });

  it('names the runs that differ in their verdict, or else the figure that differs most', () => {
    expect(
      headlineOf([run('a', { verdict: 'valid' }), run('b', { verdict: 'invalid' }), run('c', { verdict: 'valid' })]),
    ).toBe('a and c are valid, b is invalid');
    const [fast, slow] = [run('a', { served: 0.9, operations: 50 }), run('b', { served: 0.8, operations: 20 })];
    expect(headlineOf([fast, slow])).toBe('operations: 20 with b, 50 with a');
    expect(headlineOf([fast, run('b', { served: 0.85, operations: 45 })])).toBe('a and b hardly differ');
  });

  it('has no paths: a finished run is named by what ran, and when', () => {
    expect(compareRun('runs/orders/one', input, []).title).toBe('register, 14 Mar 2026, 09:26 UTC');
    expect(compareRun('lease=1s', input, []).title).toBe('lease=1s');
  });
});

describe('a comparison', () => {
  it('has one row for each figure and one column for each run', () => {
    const other = compareRun('longer label', smallInput({ a: smallResult() }), []);
    const lines = comparisonText([compareRun('a', input, []), other]).split('\n');
    expect(lines[0]).toMatch(/^ +a +longer label$/);
    expect(lines.find((line) => line.startsWith('verdict'))).toMatch(/^verdict +invalid +valid$/);
    expect(new Set(lines.slice(0, -1).map(({ length }) => length)).size).toBe(1);
  });
});
