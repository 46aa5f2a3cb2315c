import { describe, expect, it } from 'vitest';
import { createRetention } from './retention.ts';

const startMs = 1_000_000_000;
const retentionMs = 120_000;

/**
 * Asks once a second, for `seconds` seconds, before which time reservations may be removed. Returns the last result, in
 * seconds after the start. `aheadAt` and `callerAheadAt` say how many milliseconds the wall clocks of the node and of
 * the caller are ahead in each second.
 */
function removableBefore(seconds: number, aheadAt: (second: number) => number, callerAheadAt = aheadAt): number {
  const time = { monotonicMs: 0, wallMs: 0 };
  const removableBeforeMs = createRetention(
    { monotonicMs: () => time.monotonicMs, wallMs: () => time.wallMs },
    retentionMs,
  );
  let resultMs = 0;
  for (let second = 0; second <= seconds; second += 1) {
    time.monotonicMs = second * 1000;
    time.wallMs = startMs + second * 1000 + aheadAt(second);
    resultMs = removableBeforeMs(startMs + second * 1000 + callerAheadAt(second));
  }
  return resultMs === 0 ? 0 : (resultMs - startMs) / 1000;
}

describe('a finished reservation', () => {
  const correct = (): number => 0;
  const aheadFrom =
    (from: number, until = Number.POSITIVE_INFINITY) =>
    (second: number): number =>
      second >= from && second < until ? 600_000 : 0;

  it('may be removed after the retention time, and never before the node has run that long', () => {
    expect(removableBefore(119, correct)).toBe(0);
    expect(removableBefore(300, correct)).toBe(180);
  });

  it('is not removed earlier while one clock is ahead, on this node or on the caller', () => {
    expect(removableBefore(600, aheadFrom(100), correct)).toBe(480);
    expect(removableBefore(600, correct, aheadFrom(100))).toBe(480);
  });

  it('is not removed earlier while all clocks are ahead, until they have been ahead for the retention time', () => {
    expect(removableBefore(300, aheadFrom(200))).toBe(180);
    expect(removableBefore(330, aheadFrom(200))).toBe(810);
  });

  it('is not removed earlier when a clock is ahead, then correct, and then ahead again', () => {
    expect(removableBefore(400, (second) => aheadFrom(200, 290)(second) + aheadFrom(300)(second))).toBe(280);
  });
});
