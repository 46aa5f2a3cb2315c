/**
 * Requests with side effects, as the proxies saw them: first attempts and retries. Without retries there is nothing to
 * compare.
 */
import { maxOf } from '../../../core/util/extremes.ts';
import { binOf, binStarts, type TimeAxis } from '../../aggregate/axis.ts';
import { formatCount, plural } from '../../text/format.ts';
import type { ReportInput } from '../../types.ts';
import type { Lane } from './lane.ts';

export function requestsLane({ traffic }: ReportInput['evidence'], axis: TimeAxis): Lane | undefined {
  const first = new Array<number>(axis.binCount).fill(0);
  const retries = new Array<number>(axis.binCount).fill(0);
  let [firstTotal, retryTotal] = [0, 0];
  for (const { kind, attempt, receivedAt } of traffic) {
    // Nodes go on after the load. `binOf` would put those requests into the last bin, which would look like a peak.
    if (kind !== 'effect' || receivedAt < axis.fromNs || receivedAt >= axis.toNs) continue;
    const isRetry = (attempt ?? 1) > 1;
    const [column, bin] = [isRetry ? retries : first, binOf(axis, receivedAt)];
    column[bin] = (column[bin] ?? 0) + 1;
    if (isRetry) retryTotal += 1;
    else firstTotal += 1;
  }
  if (retryTotal === 0) return undefined;
  const starts = binStarts(axis);
  const top = maxOf(first.map((count, bin) => count + (retries[bin] ?? 0)));
  const bars = (low: (bin: number) => number, high: (bin: number) => number) =>
    starts.flatMap((at, bin) =>
      high(bin) > low(bin)
        ? [{ at: at + 0.08 * axis.binSeconds, to: at + 0.92 * axis.binSeconds, low: low(bin), high: high(bin) }]
        : [],
    );
  return {
    title: 'Requests between nodes',
    note: 'first attempts, and retries above them',
    description: `${plural(firstTotal, 'first attempt')} and ${plural(retryTotal, 'retry', 'retries')} of requests with side effects.`,
    heightPx: 54,
    domain: [0, top],
    layers: [
      {
        name: 'first',
        shape: 'bars',
        rows: bars(
          () => 0,
          (bin) => first[bin] ?? 0,
        ),
      },
      {
        name: 'again',
        shape: 'bars',
        rows: bars(
          (bin) => first[bin] ?? 0,
          (bin) => (first[bin] ?? 0) + (retries[bin] ?? 0),
        ),
      },
    ],
    levels: [{ value: top, text: `${formatCount(top / axis.binSeconds)}/s` }],
  };
}
