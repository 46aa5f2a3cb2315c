/**
 * Calculates quantiles of durations, rounded to three significant digits. It keeps a histogram instead of the
 * durations, so a million of them need no more memory than a hundred.
 */
import { build, type Histogram } from 'hdr-histogram-js';

const longestMicroseconds = 24 * 3600 * 1e6;

export interface Quantiles {
  readonly count: number;
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

export interface DurationCounter {
  add(milliseconds: number): void;
  quantiles(): Quantiles;
}

export function createDurationCounter(): DurationCounter {
  const histogram: Histogram = build({
    lowestDiscernibleValue: 1,
    highestTrackableValue: longestMicroseconds,
    numberOfSignificantValueDigits: 3,
  });
  let maxMs = 0;
  // The histogram returns the upper end of a bucket, which may be greater than every duration in it. So the result is
  // limited to the maximum.
  const at = (percentile: number): number => Math.min(maxMs, histogram.getValueAtPercentile(percentile) / 1000);
  return {
    add(milliseconds) {
      histogram.recordValue(Math.min(longestMicroseconds, Math.max(1, Math.round(milliseconds * 1000))));
      maxMs = Math.max(maxMs, milliseconds);
    },
    quantiles: () => ({
      count: histogram.totalCount,
      p50Ms: at(50),
      p90Ms: at(90),
      p99Ms: at(99),
      p999Ms: at(99.9),
      maxMs,
    }),
  };
}
