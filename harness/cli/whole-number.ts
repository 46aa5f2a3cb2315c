import { UsageError } from '../config/index.ts';

/**
 * Reads a whole number from a flag that isn't a setting. Returns `undefined` if the flag is absent, and throws if it's
 * wrong.
 */
export function wholeNumber(flag: string, given: unknown, least: number, most: number): number | undefined {
  if (given === undefined) return undefined;
  const value = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : Number.NaN;
  if (value >= least && value <= most) return value;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--${flag} is ${Array.isArray(given) ? given.join(', ') : JSON.stringify(given)}`,
    expected: `a whole number from ${least} to ${most}`,
  });
}
