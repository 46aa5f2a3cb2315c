/**
 * `Math.min` and `Math.max` for lists of any length. Spreading a list into a call overflows the stack from about
 * 120,000 numbers on.
 */

export function minOf(numbers: Iterable<number>): number {
  let least = Number.POSITIVE_INFINITY;
  for (const number of numbers) least = Math.min(least, number);
  return least;
}

export function maxOf(numbers: Iterable<number>): number {
  let greatest = Number.NEGATIVE_INFINITY;
  for (const number of numbers) greatest = Math.max(greatest, number);
  return greatest;
}
