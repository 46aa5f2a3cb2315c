/** Guards against random tests that prove nothing, for example because none of their histories is invalid. */
import { expect } from 'vitest';
import { firstSeed } from '../../../tests/test-support/cases.ts';

/**
 * Expects more than `least` cases of some kind, where `least` is below the average. With other seeds than the usual
 * ones the count is a matter of chance, so it may be four standard deviations (of a Poisson distribution) lower.
 */
export function expectOften(count: number, least: number, message?: string): void {
  expect(count, message).toBeGreaterThan(firstSeed === 1 ? least : least - 4 * Math.sqrt(least));
}
