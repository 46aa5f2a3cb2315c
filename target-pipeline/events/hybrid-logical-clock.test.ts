import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defined } from '../runtime/defined.ts';
import { createHybridLogicalClock, formatStamp, type HybridLogicalClock, parseStamp } from './hybrid-logical-clock.ts';

interface Time {
  wallMs: number;
  /** Always 0 when left out. */
  monotonicMs?: number;
}

function clockAt(
  time: Time,
  node = 'a',
  maxOffsetMs = 5_000,
  onFarAhead?: (offsetMs: number) => void,
): HybridLogicalClock {
  return createHybridLogicalClock({
    node,
    wallMs: () => time.wallMs,
    monotonicMs: () => time.monotonicMs ?? 0,
    maxOffsetMs,
    ...defined({ onFarAhead }),
  });
}

function advance(time: Time, ms: number): void {
  time.wallMs += ms;
  time.monotonicMs = (time.monotonicMs ?? 0) + ms;
}

const stampAt = (wallMs: number, counter = 0): string => formatStamp({ wallMs, counter, node: 'b' });

describe('a hybrid logical clock', () => {
  it('follows the wall clock while it advances, and raises its counter while the wall clock stands still or goes back', () => {
    const time = { wallMs: 1_000 };
    const clock = clockAt(time);
    const stamps = [clock.now(), clock.now()];
    time.wallMs = 1_001;
    stamps.push(clock.now());
    time.wallMs = 500;
    stamps.push(clock.now());
    expect(stamps.map((stamp) => parseStamp(stamp)).map(({ wallMs, counter }) => [wallMs, counter])).toEqual([
      [1_000, 0],
      [1_000, 1],
      [1_001, 0],
      [1_001, 1],
    ]);
  });

  it.each([
    ['the cause has the latest time', 1_000, 1_000, 7, 3_000, 9, 3_000, 10],
    ['its own last stamp has the latest time', 1_000, 3_000, 7, 2_000, 9, 3_000, 8],
    ['both have the same time and the cause has the larger counter', 1_000, 3_000, 7, 3_000, 9, 3_000, 10],
    ['both have the same time and its own last stamp has the larger counter', 1_000, 3_000, 9, 3_000, 7, 3_000, 10],
    ['the wall clock has the latest time', 4_000, 3_000, 7, 3_500, 9, 4_000, 0],
  ])(
    'gives a stamp after its own last one and after the cause when %s',
    (_when, wallMs, ownMs, ownCounter, causeMs, causeCounter, ms, counter) => {
      const time = { wallMs: ownMs };
      const clock = clockAt(time);
      for (let n = 0; n <= ownCounter; n++) clock.now();
      time.wallMs = wallMs;
      expect(parseStamp(clock.after([stampAt(causeMs, causeCounter)]))).toEqual({
        wallMs: ms,
        counter,
        node: 'a',
      });
    },
  );

  it('gives a later stamp to an event whose cause is too far ahead, and reports the offset, but does not move to that time itself', () => {
    const reportedMs: number[] = [];
    const clock = clockAt({ wallMs: 1_000 }, 'a', 5_000, (offsetMs) => reportedMs.push(offsetMs));
    expect(clock.after([stampAt(6_001, 7), stampAt(2_000)])).toBe(
      formatStamp({ wallMs: 6_001, counter: 8, node: 'a' }),
    );
    expect(reportedMs).toEqual([5_001]);
    expect(parseStamp(clock.now()).wallMs).toBe(1_000);
    expect(parseStamp(clock.after([stampAt(6_000)])).wallMs).toBe(6_000);
    expect(parseStamp(clock.now()).wallMs).toBe(6_000);
    expect(reportedMs).toEqual([5_001]);
  });

  it('returns to the right time after a wall clock that was ahead has been corrected', () => {
    const time = { wallMs: 1_000_000 };
    const clock = clockAt(time);
    clock.now();
    advance(time, 60_000);
    time.wallMs += 600_000;
    const ahead = clock.now();
    advance(time, 60_000);
    time.wallMs -= 600_000;
    expect(parseStamp(clock.now())).toMatchObject({ wallMs: 1_120_000, counter: 0 });
    expect(parseStamp(clock.after([ahead]))).toMatchObject({ wallMs: 1_660_000, counter: 1 });
    expect(parseStamp(clock.now())).toMatchObject({ wallMs: 1_120_000, counter: 1 });
  });

  it('does not go back while the wall clock is behind', () => {
    const time = { wallMs: 1_000_000 };
    const clock = clockAt(time);
    advance(time, 60_000);
    clock.now();
    time.wallMs -= 600_000;
    expect(parseStamp(clock.now())).toMatchObject({ wallMs: 1_060_000, counter: 1 });
  });

  it('accepts stamps from any time in the past', () => {
    expect(parseStamp(clockAt({ wallMs: 1_000_000 }).after([stampAt(0, 5)])).wallMs).toBe(1_000_000);
  });

  it('continues in the next millisecond when the counter is full', () => {
    const clock = clockAt({ wallMs: 1_000 });
    expect(parseStamp(clock.after([stampAt(2_000, 0xffff)]))).toEqual({ wallMs: 2_001, counter: 0, node: 'a' });
    expect(parseStamp(clock.after([stampAt(900_000, 0xffff)]))).toEqual({ wallMs: 900_001, counter: 0, node: 'a' });
  });

  it.each([
    '',
    'x',
    '0190f2a4c000',
    '0190f2a4c000.0003',
    '0190f2a4c000.0003.',
    '0190F2A4C000.0003.a',
    '190f2a4c000.0003.a',
  ])('refuses %j, which is not a stamp', (text) => {
    expect(() => parseStamp(text)).toThrow('expected a stamp');
    expect(() => clockAt({ wallMs: 0 }).after([text])).toThrow('expected a stamp');
  });

  it('refuses times that do not fit in 48 bits', () => {
    for (const wallMs of [-1, 2 ** 48, Number.NaN])
      expect(() => formatStamp({ wallMs, counter: 0, node: 'a' })).toThrow('48 bits');
  });
});

describe('stamps', () => {
  const part = fc.record({
    wallMs: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
    counter: fc.integer({ min: 0, max: 0xffff }),
    node: fc.constantFrom('a', 'b', 'order-1'),
  });

  it('have the same parts after formatting and parsing', async () => {
    await fc.assert(fc.property(part, (parts) => void expect(parseStamp(formatStamp(parts))).toEqual(parts)));
  });

  it('sort in the same order as strings and as numbers', async () => {
    await fc.assert(
      fc.property(part, part, (a, b) => {
        const numeric = a.wallMs - b.wallMs || a.counter - b.counter;
        fc.pre(numeric !== 0);
        expect(formatStamp(a) < formatStamp(b)).toBe(numeric < 0);
      }),
    );
  });

  const step = fc.record({
    node: fc.nat({ max: 2 }),
    to: fc.nat({ max: 2 }),
    wallStepMs: fc.oneof(fc.integer({ min: -400, max: 400 }), fc.integer({ min: -900_000, max: 900_000 })),
    isMessage: fc.boolean(),
  });
  const startNodes = (maxOffsetMs: number) =>
    ['a', 'b', 'c'].map((name) => {
      const time = { wallMs: 100_000_000 };
      return { time, clock: clockAt(time, name, maxOffsetMs), last: '' };
    });

  it('are unique and later than all earlier stamps of their node while no clock is too far ahead', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
        const nodes = startNodes(1_000_000_000);
        const seen = new Set<string>();
        const record = (node: { last: string }, stamp: string, after: string[]): void => {
          for (const earlier of [node.last, ...after]) expect(earlier < stamp).toBe(true);
          expect(seen.has(stamp)).toBe(false);
          seen.add(stamp);
          node.last = stamp;
        };
        for (const { node: from, to, wallStepMs, isMessage } of steps) {
          const sender = nodes[from];
          const receiver = nodes[to];
          if (sender === undefined || receiver === undefined) continue;
          sender.time.wallMs += wallStepMs;
          const sent = sender.clock.now();
          record(sender, sent, []);
          if (isMessage && from !== to) record(receiver, receiver.clock.after([sent]), [sent]);
        }
      }),
    );
  });

  it('are later than all their causes, whatever the wall clocks do', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 100 }), fc.iterator(fc.nat()), (steps, picks) => {
        const nodes = startNodes(5_000);
        const stamps: string[] = [];
        for (const { node, wallStepMs } of steps) {
          const { time, clock } = nodes[node] as (typeof nodes)[number];
          time.wallMs += wallStepMs;
          const causes = [...picks.take(3)].flatMap((pick) => stamps[pick % (stamps.length + 1)] ?? []);
          const stamp = clock.after(causes);
          for (const cause of causes) expect(cause < stamp).toBe(true);
          stamps.push(stamp);
        }
      }),
    );
  });
});
