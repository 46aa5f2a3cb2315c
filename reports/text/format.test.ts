import { describe, expect, it } from 'vitest';
import { clip, formatCounts, formatDuration, formatLatency, formatShare, formatValue } from './format.ts';

describe('numbers for people', () => {
  it('writes a latency in µs, ms or s, with three digits', () => {
    expect([800, 12_345, 12_345_678, 4_560_000_000, 0].map(formatLatency)).toEqual([
      '0.80 µs',
      '12.3 µs',
      '12.3 ms',
      '4.56 s',
      '0 s',
    ]);
  });

  it('writes a long duration in minutes and hours', () => {
    expect([850, 12_340, 60_000, 312_000, 7_260_000].map(formatDuration)).toEqual([
      '850 ms',
      '12.3 s',
      '1 min',
      '5 min 12 s',
      '2 h 1 min',
    ]);
  });

  it('says 100 % only if nothing is missing', () => {
    expect(formatShare(999_999, 1_000_000)).toBe('99.99 %');
    expect(formatShare(1, 1_000_000)).toBe('0.01 %');
    expect(formatShare(10, 10)).toBe('100 %');
    expect(formatShare(0, 0)).toBe('–');
  });

  it('says how many characters of a long value are missing, and never cuts a character in two', () => {
    expect(formatValue({ a: 'x'.repeat(20) }, 10)).toBe('{"a":"xxxx… (18 more characters)');
    expect(clip('ab😀cd', 3)).toBe('ab… (3 more characters)');
  });
});

it('does not repeat the label "examined" in the count of a user’s checker', () => {
  expect(formatCounts({ examined: 81 })).toBe('81');
  expect(formatCounts({ staleWrites: 12, retries: 1 })).toBe('stale writes 12, retries 1');
});
