import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf, operation, smallEvidence } from '../test-support/small.ts';
import { axisBetween, binOf, second, timeAxis } from './axis.ts';
import { nearestRank } from './latency.ts';
import { clientOperations } from './operations.ts';
import { windowFigures } from './windows.ts';

describe('the time axis', () => {
  it('has at most `maxBins` bins, covers the whole time, and starts on a multiple of the bin length', async () => {
    await fc.assert(
      fc.property(
        fc.nat(1e6),
        fc.integer({ min: 1, max: 1e6 }),
        fc.integer({ min: 20, max: 500 }),
        (from, length, maxBins) => {
          const axis = axisBetween(from * second, (from + length) * second, maxBins);
          expect(axis.binCount).toBeLessThanOrEqual(maxBins);
          expect(axis.fromNs % (axis.binSeconds * second)).toBe(0);
          expect(axis.fromNs).toBeLessThanOrEqual(from * second);
          expect(axis.fromNs + axis.binCount * axis.binSeconds * second).toBeGreaterThanOrEqual(axis.toNs);
        },
      ),
    );
  });

  it('leaves out deployment, because there is no load yet', () => {
    const windows = [
      { name: 'deploy', from: -40 * second, to: 0 },
      { name: 'warm-up', from: 0, to: 40 * second },
    ] as const;
    expect(timeAxis(smallEvidence({ windows }), 100)).toMatchObject({ fromNs: 0, toNs: 40 * second, binSeconds: 1 });
  });

  it('does not exist for a run without events', () => {
    expect(timeAxis(smallEvidence(), 100)).toBeUndefined();
  });

  it('puts a time outside the axis into the first or last bin', () => {
    const axis = axisBetween(0, 60 * second, 100);
    expect([binOf(axis, -1), binOf(axis, 60 * second), binOf(axis, 1.5 * second)]).toEqual([0, 59, 1]);
  });
});

describe('client operations', () => {
  it('combine an invocation with its completion, and count latency from the intended start', () => {
    const operations = clientOperations(
      historyOf(operation(0, 10e6, 30e6, 'ok', { intended: 5e6 }), operation(1, 12e6, 20e6, 'fail')),
    );
    expect([...operations.endNs].map((end, position) => end - (operations.startNs[position] ?? 0))).toEqual([
      25e6, 8e6,
    ]);
    expect([...operations.outcomeOf]).toEqual([0, 1]);
  });

  it('are info if they never complete, and do not include faults', () => {
    const [invocation] = operation(0, 1, 2, 'ok');
    const nemesis = { process: 'nemesis', f: 'pause', time: 5, type: 'info', value: null } as const;
    const operations = clientOperations(historyOf(invocation === undefined ? [] : [invocation], [nemesis]));
    expect(operations.count).toBe(1);
    expect([...operations.outcomeOf]).toEqual([2]);
    expect([...operations.endNs]).toEqual([5]);
  });
});

describe('latency', () => {
  it('quantiles are measured values: for p99, at least 99 % of all values are not larger', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(1000), { minLength: 1 }), fc.constantFrom(0.5, 0.95, 0.99), (values, share) => {
        const sorted = Float64Array.from(values).sort();
        const value = nearestRank(sorted, share) ?? Number.NaN;
        expect(values).toContain(value);
        expect(sorted.filter((one) => one <= value).length).toBeGreaterThanOrEqual(share * values.length);
        expect(sorted.filter((one) => one < value).length).toBeLessThan(share * values.length);
      }),
    );
  });
});

describe('the figures by window', () => {
  it('count each operation where it was meant to start, and only once if faults overlap', () => {
    const history = historyOf(
      operation(0, 1 * second, 1.1 * second, 'ok'),
      operation(1, 4.5 * second, 8 * second, 'fail'),
      operation(2, 9 * second, 9.2 * second, 'ok'),
    );
    const fault = (from: number, to: number) => ({
      id: `f${from}`,
      nemesis: 'slow',
      targets: [],
      startedAt: from * second,
      healedAt: to * second,
      proofs: [],
      facts: {},
    });
    const windows = [
      { name: 'clean-before', from: 0, to: 3 * second },
      { name: 'faults', from: 3 * second, to: 8 * second },
      { name: 'clean-after', from: 8 * second, to: 10 * second },
    ] as const;
    const figures = windowFigures(
      smallEvidence({ history, windows, faults: [fault(4, 6), fault(3, 5)] }),
      clientOperations(history),
    );
    expect(figures.map(({ name, seconds, ok, fail }) => [name, seconds, ok, fail])).toEqual([
      ['Clean, before faults', 3, 1, 0],
      ['Fault window', 5, 0, 1],
      ['During slow', 3, 0, 1],
      ['Clean, after faults', 2, 1, 0],
    ]);
    expect(figures[3]?.p99Ms).toBe(200);
  });

  it('count an operation that the first fault found open under that fault', () => {
    const open = historyOf(operation(0, second, 5 * second, 'info'));
    const windows = [{ name: 'clean-before', from: 0, to: 3 * second }] as const;
    const faults = [
      { id: 'a', nemesis: 'pause', targets: [], startedAt: 4 * second, healedAt: 6 * second, proofs: [], facts: {} },
    ];
    expect(windowFigures(smallEvidence({ history: open, windows, faults }), clientOperations(open))).toMatchObject([
      { name: 'Clean, before faults', info: 0 },
      { name: 'During pause', info: 1 },
    ]);
  });
});
