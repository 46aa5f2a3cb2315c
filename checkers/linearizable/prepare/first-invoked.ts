/**
 * Binary search for the index of the first call that was invoked at this position or later. `sorted`: calls in the
 * order of their invocations.
 */
export function firstInvokedFrom(invokedAt: ArrayLike<number>, sorted: readonly number[], position: number): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((invokedAt[sorted[middle] as number] as number) < position) low = middle + 1;
    else high = middle;
  }
  return low;
}
