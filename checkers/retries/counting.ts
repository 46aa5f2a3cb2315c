/** Counting sorted instants in windows, and telling a difference from noise. */

/** How many of `sorted` lie in [from, to). */
export function countIn(sorted: readonly number[], from: number, to: number): number {
  return lowerBound(sorted, to) - lowerBound(sorted, from);
}

function lowerBound(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** How many of `sorted` are at most `value`. */
export function countUpTo(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? 0) <= value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Chance does not explain a difference of more standard deviations than this. It would cause one only once in 30,000
 * windows.
 */
export const beyondChance = 4;

/**
 * By how many standard deviations a count is below `share` of the baseline count. Both counts are of independent
 * arrivals, so each has a random error of its square root. A short baseline therefore makes the result less certain,
 * not worse for the target.
 *
 * `scale` is the length of the window divided by the length of the baseline.
 */
export function shortfall(count: number, baselineCount: number, scale: number, share: number): number {
  const wanted = share * baselineCount * scale;
  const variance = wanted + (share * scale) ** 2 * baselineCount;
  return variance === 0 ? 0 : (wanted - count) / Math.sqrt(variance);
}
