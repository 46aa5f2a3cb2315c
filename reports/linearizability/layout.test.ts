import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { layOut, metrics } from './layout.ts';
import type { Story, StoryCall } from './story.ts';

interface Interval {
  readonly from: number;
  readonly length: number;
  readonly open: boolean;
}

/** Each operation has its own process. The one that was invoked last is the impossible one. */
function storyOf(intervals: readonly Interval[]): Story {
  const calls = intervals
    .map(
      ({ from, length, open }, id): StoryCall => ({
        id,
        process: id,
        label: 'x'.repeat(1 + (id % 40)),
        f: 'write',
        input: id,
        output: null,
        outcome: open ? 'info' : 'ok',
        role: 'around',
        fromNs: from,
        ...(open ? {} : { toNs: from + length }),
      }),
    )
    .sort((a, b) => a.fromNs - b.fromNs || a.id - b.id);
  const impossible = { ...(calls.at(-1) as StoryCall), role: 'impossible' as const };
  const shown = [...calls.slice(0, -1), impossible];
  // Each operation takes effect just before its end, so this order is consistent with real time.
  const order = shown
    .filter(({ id, fromNs }) => id !== impossible.id && fromNs <= (impossible.toNs ?? Number.POSITIVE_INFINITY))
    .filter(({ toNs }) => toNs !== undefined && toNs <= (impossible.toNs ?? Number.POSITIVE_INFINITY))
    .sort((a, b) => (a.toNs ?? 0) - (b.toNs ?? 0));
  return {
    impossible: impossible.id,
    calls: shown,
    orders: [{ calls: order.map(({ id }) => id), earlier: 0, state: '?' }],
    omissions: [],
    minimal: true,
    coreSize: 1,
    neverWritten: false,
    timed: true,
  };
}

const intervals = fc.array(
  fc.record({ from: fc.nat(50), length: fc.integer({ min: 0, max: 40 }), open: fc.boolean() }),
  {
    minLength: 1,
    maxLength: 12,
  },
);

describe('the layout of a violation', () => {
  it('draws an operation to the left of another if it ended before the other began, and otherwise lets them overlap', async () => {
    await fc.assert(
      fc.property(intervals, (given) => {
        const { bars } = layOut(storyOf(given));
        for (const one of bars) {
          for (const other of bars) {
            if (one.call.toNs === undefined) continue;
            const before = one.call.toNs < other.call.fromNs;
            expect(one.x + one.width < other.x).toBe(before);
          }
        }
      }),
    );
  });

  it('gives every bar enough room for its label, and keeps all bars inside the picture', async () => {
    await fc.assert(
      fc.property(intervals, (given) => {
        const { bars, width, reasonX } = layOut(storyOf(given));
        for (const { x, width: barWidth, text } of bars) {
          expect(barWidth).toBeGreaterThanOrEqual(text.length * metrics.characterWidth);
          expect(text.length).toBeLessThanOrEqual(metrics.maxCharacters);
          expect(x).toBeGreaterThanOrEqual(0);
          expect(x + barWidth).toBeLessThanOrEqual(width);
        }
        expect(reasonX).toBeLessThan(width);
      }),
    );
  });

  it('puts linearization points inside their operations, from left to right, and the cross to the right of them', async () => {
    await fc.assert(
      fc.property(intervals, (given) => {
        const { bars, orders } = layOut(storyOf(given));
        for (const { points, impossiblePoint } of orders) {
          let last = Number.NEGATIVE_INFINITY;
          for (const { id, x } of points) {
            const bar = bars.find(({ call }) => call.id === id);
            expect(x).toBeGreaterThan(bar?.x ?? Number.POSITIVE_INFINITY);
            expect(x).toBeLessThan((bar?.x ?? 0) + (bar?.width ?? 0));
            expect(x).toBeGreaterThan(last);
            last = x;
          }
          expect(impossiblePoint.x).toBeGreaterThan(last);
          const impossible = bars.find(({ call }) => call.role === 'impossible');
          expect(impossiblePoint.x).toBeLessThan((impossible?.x ?? 0) + (impossible?.width ?? 0));
        }
      }),
    );
  });

  it('gives each process one lane, in the order in which the processes first appear', () => {
    const { lanes } = layOut(
      storyOf([
        { from: 30, length: 1, open: false },
        { from: 10, length: 1, open: false },
        { from: 20, length: 1, open: false },
      ]),
    );
    expect(lanes.map(({ process }) => process)).toEqual([1, 2, 0]);
    expect(lanes.map(({ y }) => y)).toEqual([0, 1, 2].map((lane) => metrics.headHeight + lane * metrics.laneHeight));
  });
});

describe('operations that end and begin at the same time', () => {
  const intervals = [0, 10, 10].map((from, at) => ({ from, length: at === 1 ? 0 : 10, open: false }));
  const areApart = (processes: readonly number[], order = [0, 1]): readonly boolean[] => {
    const story = storyOf(intervals);
    const calls = story.calls.map((call, at) => ({ ...call, process: processes[at] as number }));
    const { bars, orders } = layOut({ ...story, calls, orders: [{ calls: order, earlier: 0, state: '?' }] });
    for (const { id, x } of orders[0]?.points ?? []) {
      const { x: from = 0, width = 0 } = bars[id] ?? {};
      expect([x > from, x < from + width]).toEqual([true, true]);
    }
    return bars.slice(1).map(({ x }, at) => x > (bars[at]?.x ?? 0) + (bars[at]?.width ?? 0));
  };

  it('follow one another if one client did them', () => {
    expect(areApart([0, 0, 0])).toEqual([true, true]);
  });

  it('overlap if different clients did them', () => {
    expect(areApart([0, 1, 2])).toEqual([false, false]);
    expect(areApart([0, 0, 2])).toEqual([true, false]);
  });

  it('overlap if an order has them the other way round', () => {
    expect(areApart([0, 0, 0], [1, 0])).toEqual([false, false]);
  });
});
