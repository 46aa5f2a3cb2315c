/** Exact quantiles of latencies. */
import { round } from './axis.ts';
import type { ClientOperations } from './operations.ts';

const millisecond = 1e6;

/**
 * Latencies in milliseconds, divided into groups and sorted within each. `groupOf` returns -1 for an operation to leave
 * out.
 */
export function sortedLatencies(
  operations: ClientOperations,
  groups: number,
  groupOf: (position: number) => number,
): readonly Float64Array[] {
  const sizes = new Uint32Array(groups);
  for (let position = 0; position < operations.count; position++) {
    const group = groupOf(position);
    if (group >= 0) sizes[group] = (sizes[group] ?? 0) + 1;
  }
  const sorted = Array.from(sizes, (size) => new Float64Array(size));
  const filled = new Uint32Array(groups);
  for (let position = 0; position < operations.count; position++) {
    const group = groupOf(position);
    const latencies = sorted[group];
    if (latencies === undefined) continue;
    const next = filled[group] ?? 0;
    latencies[next] = latencyMs(operations, position);
    filled[group] = next + 1;
  }
  for (const latencies of sorted) latencies.sort();
  return sorted;
}

/**
 * The quantile by the nearest-rank method: the smallest value that at least `share` of all values don't exceed. `null`
 * without values.
 */
export function nearestRank(sorted: Float64Array, share: number): number | null {
  const value = sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)];
  return value === undefined ? null : round(value);
}

function latencyMs(operations: ClientOperations, position: number): number {
  return ((operations.endNs[position] ?? 0) - (operations.startNs[position] ?? 0)) / millisecond;
}

/** Sorted latencies of several lanes, as one. */
export function mergedLatencies(all: readonly Float64Array[]): Float64Array {
  return Float64Array.from(all.flatMap((one) => [...one])).sort();
}
