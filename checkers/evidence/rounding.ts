import { maxOf } from '../../core/util/extremes.ts';

/**
 * By how much sums of fractions may differ for the order they were added in. Whole numbers add up exactly, however
 * large.
 */
export function roundingSlack(...sums: readonly number[]): number {
  return sums.every(Number.isInteger) ? 0 : 1e-9 * maxOf([1, ...sums.map(Math.abs)]);
}
