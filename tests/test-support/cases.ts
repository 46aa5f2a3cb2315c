/**
 * How many random cases a test tries, and which. `npm test` tries a tenth of them, and always the same, so that a
 * commit passes always or never. `npm run test:deep` tries all, from a new seed each time, and prints that seed.
 * `TEST_SEED=7` repeats such a run.
 */

/** Is this `npm run test:deep`? Files named `*.deep.test.ts` run only then. */
export const deep: boolean = process.env['TEST_DEEP'] === '1';

const given = process.env['TEST_SEED'] ?? '1';
if (!/^\d{1,9}$/.test(given))
  throw new Error(`TEST_SEED is ${JSON.stringify(given)}, but must be a whole number below a billion.`);
export const firstSeed: number = Number(given);

/**
 * The seeds of `count` random cases, or of a tenth of them outside a deep run. A seed that has failed belongs in a
 * named test of its own.
 */
export function cases(count: number): readonly number[] {
  return Array.from({ length: Math.ceil(deep ? count : count / 10) }, (_, index) => firstSeed + index);
}
