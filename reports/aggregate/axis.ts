/**
 * The time axis that all charts of a report share. It covers the load and the faults, and is divided into equal bins of
 * a round number of seconds. A long run gets longer bins, not more: each bin has to be drawn and embedded in the page.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';

export const second = 1e9;

const roundSeconds = [0.25, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600] as const;

export interface TimeAxis {
  readonly fromNs: number;
  readonly toNs: number;
  readonly binSeconds: number;
  readonly binCount: number;
}

/** Before and after them there are no clients. */
const loadWindows: ReadonlySet<string> = new Set(['warm-up', 'clean-before', 'faults', 'clean-after']);

/** `undefined` for a run without any events. */
export function timeAxis({ history, windows, faults }: RunEvidence, maxBins: number): TimeAxis | undefined {
  let from = Number.POSITIVE_INFINITY;
  let to = Number.NEGATIVE_INFINITY;
  const include = (start: number, end: number): void => {
    if (Number.isFinite(start)) from = Math.min(from, start);
    if (Number.isFinite(end)) to = Math.max(to, end);
  };
  for (const { time } of history) include(time, time);
  for (const window of windows) if (loadWindows.has(window.name)) include(window.from, window.to);
  for (const { startedAt, healedAt } of faults) include(startedAt, healedAt ?? startedAt);
  if (!(to > from)) return undefined;
  return axisBetween(from, to, maxBins);
}

/**
 * The start is a multiple of the bin length, so that bins line up with the ticks. Bins are at least one second long, or
 * a quarter of a second in runs under half a minute, unless `minBinSeconds` says otherwise.
 */
export function axisBetween(
  fromNs: number,
  toNs: number,
  maxBins: number,
  minBinSeconds = toNs - fromNs < 30 * second ? 0.25 : 1,
): TimeAxis {
  const seconds = (toNs - fromNs) / second;
  const binSeconds =
    roundSeconds.find((size) => size >= minBinSeconds && seconds / size <= maxBins - 1) ??
    Math.ceil(seconds / (maxBins - 1) / 3600) * 3600;
  const binNs = binSeconds * second;
  const start = Math.floor(fromNs / binNs) * binNs;
  return { fromNs: start, toNs, binSeconds, binCount: Math.max(1, Math.ceil((toNs - start) / binNs)) };
}

/**
 * The bin that contains this time. A time outside the axis counts in the first or last bin, so that no event is lost.
 */
export function binOf(axis: TimeAxis, timeNs: number): number {
  const bin = Math.floor((timeNs - axis.fromNs) / (axis.binSeconds * second));
  return Math.min(axis.binCount - 1, Math.max(0, bin));
}

/** The start of each bin in seconds since the run began. */
export function binStarts(axis: TimeAxis): readonly number[] {
  const first = axis.fromNs / second;
  return Array.from({ length: axis.binCount }, (_unused, bin) => round(first + bin * axis.binSeconds));
}

/** Rounds to three decimals, which is finer than a pixel. More digits would only make the page larger. */
export function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
