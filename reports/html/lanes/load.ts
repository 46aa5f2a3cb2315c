/**
 * The load and the latency of each operation. Both count an operation where it was meant to begin, like the table of
 * windows, and as served by the rule of the checkers. So they agree.
 */
import { maxOf } from '../../../core/util/extremes.ts';
import { binOf, binStarts, second, type TimeAxis } from '../../aggregate/axis.ts';
import type { ClientOperations } from '../../aggregate/operations.ts';
import { formatCount, formatLatency, formatShare } from '../../text/format.ts';
import type { Lane } from './lane.ts';
import { asDots, type Mark } from './marks.ts';

export interface LoadOverTime {
  readonly from: number;
  readonly binSeconds: number;
  readonly served: readonly number[];
  readonly unserved: readonly number[];
}

export function loadOverTime({ count, startNs, served }: ClientOperations, axis: TimeAxis): LoadOverTime {
  const counts = [new Array<number>(axis.binCount).fill(0), new Array<number>(axis.binCount).fill(0)] as const;
  for (let position = 0; position < count; position++) {
    const bin = binOf(axis, startNs[position] ?? 0);
    const column = counts[served[position] === 1 ? 0 : 1];
    column[bin] = (column[bin] ?? 0) + 1;
  }
  return { from: axis.fromNs / second, binSeconds: axis.binSeconds, served: counts[0], unserved: counts[1] };
}

export function loadLane({ served, unserved, binSeconds }: LoadOverTime, axis: TimeAxis): Lane {
  const starts = binStarts(axis);
  const top = maxOf([1, ...served.map((count, bin) => count + (unserved[bin] ?? 0))]);
  const bar = (bin: number, low: number, high: number): readonly Mark[] => {
    const at = starts[bin] ?? 0;
    // A narrow gap separates the bars.
    return high > low ? [{ at: at + 0.08 * binSeconds, to: at + 0.92 * binSeconds, low, high }] : [];
  };
  const [good, all] = [sum(served), sum(served) + sum(unserved)];
  return {
    title: 'Load',
    note: 'operations a second',
    description: `${formatCount(all)} operations over time. ${formatShare(good, all)} of them were served.`,
    heightPx: 64,
    domain: [0, top],
    layers: [
      { name: 'served', shape: 'bars', rows: served.flatMap((count, bin) => bar(bin, 0, count)) },
      {
        name: 'unserved',
        shape: 'bars',
        rows: unserved.flatMap((count, bin) => bar(bin, served[bin] ?? 0, (served[bin] ?? 0) + count)),
      },
    ],
    levels: [{ value: top, text: `${formatCount(top / binSeconds)}/s` }],
  };
}

const heightPx = 124;
/** Above this many operations, those with almost the same time and latency share a dot. */
const columns = 600;
const rows = 40;
const leastMs = 0.1;

export function latencyLane(operations: ClientOperations, { fromNs, toNs }: TimeAxis): Lane {
  const { count, startNs, endNs, served } = operations;
  const latencyMs = (position: number): number =>
    Math.max(leastMs, ((endNs[position] ?? 0) - (startNs[position] ?? 0)) / 1e6);
  let [low, high] = [Number.POSITIVE_INFINITY, leastMs];
  for (let position = 0; position < count; position++) {
    low = Math.min(low, latencyMs(position));
    high = Math.max(high, latencyMs(position));
  }
  const domain = [10 ** Math.floor(Math.log10(Math.min(low, high))), 10 ** Math.ceil(Math.log10(high * 1.01))] as const;
  const cells = [new Map<number, Point>(), new Map<number, Point>()] as const;
  for (let position = 0; position < count; position++) {
    const [at, value] = [(startNs[position] ?? 0) / second, latencyMs(position)];
    const column = Math.floor((((startNs[position] ?? 0) - fromNs) / (toNs - fromNs)) * columns);
    const row = Math.floor((Math.log(value / domain[0]) / Math.log(domain[1] / domain[0])) * rows);
    const group = cells[served[position] === 1 ? 0 : 1];
    if (!group.has(column * rows + row)) group.set(column * rows + row, { at, value });
  }
  // An operation that was not served is a short upright line. Three pixels up and down are this factor on the
  // logarithmic axis.
  const tick = (domain[1] / domain[0]) ** (3 / heightPx);
  const width = (toNs - fromNs) / second / 20_000;
  const decades = Array.from(
    { length: Math.round(Math.log10(domain[1] / domain[0])) },
    (_, power) => domain[0] * 10 ** (power + 1),
  );
  return {
    title: 'Latency',
    note: 'each operation',
    description: `The latency of ${formatCount(count)} operations over time, on a logarithmic axis up to ${formatLatency(domain[1] * 1e6)}.`,
    heightPx,
    domain,
    kind: 'log',
    isRedrawn: true,
    layers: [
      { name: 'dot', shape: 'dots', rows: asDots([...cells[0].values()]) },
      {
        name: 'tick',
        shape: 'bars',
        rows: [...cells[1].values()].map(({ at, value }) => ({
          at,
          to: at + width,
          low: value / tick,
          high: value * tick,
        })),
      },
    ],
    levels: decades.slice(-4).map((value) => ({ value, text: wholeLatency(value) })),
  };
}

interface Point {
  readonly at: number;
  readonly value: number;
}

/** `100 ms`, not `100.0 ms`. */
function wholeLatency(ms: number): string {
  return ms < 1 ? `${Number((ms * 1000).toPrecision(1))} µs` : ms < 1000 ? `${ms} ms` : `${ms / 1000} s`;
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
