/**
 * Compares thresholds with the metrics of a run: the signals during its load, and all its operations. A threshold
 * counts as crossed if its metric was not measured.
 */

import { scrapeSucceeded } from '../../../core/contracts/seam-signals.ts';
import type { RunEvidence, RunWindow, SignalSample } from '../../../core/evidence/index.ts';
import { isFromProxies, proxySignals } from '../../../core/evidence/signals.ts';
import { NEMESIS } from '../../../core/history/index.ts';
import { type Figure, operators, parseThreshold } from './threshold.ts';

export interface JudgedThreshold {
  readonly text: string;
  /** Absent: the metric was never sampled, or nothing was observed. */
  readonly value?: number;
  readonly crossed: boolean;
}

/**
 * The windows before and after the load. In the first, a run may measure the target's capacity. In the others, it waits
 * for open work.
 */
const outsideLoad: ReadonlySet<RunWindow['name']> = new Set(['deploy', 'quiesce', 'final-reads']);

/** `written` holds thresholds that `parseThreshold` accepts. */
export function judgeThresholds(written: readonly string[], evidence: RunEvidence): readonly JudgedThreshold[] {
  const signals = duringLoad(evidence);
  return written.map((text) => {
    const threshold = parseThreshold(text);
    if ('problem' in threshold) throw new Error(`${threshold.problem}; the configuration should have been refused`);
    const { metric, link, figure, operator, bound } = threshold;
    // The last effects of the load's customers come after the load.
    const inTime = metric === proxySignals.lag ? evidence.signals : signals;
    // Without `up`: that the nodes respond doesn't show that the proxies have measured anything.
    const samples = isFromProxies({ name: metric })
      ? inTime.filter(({ name, labels }) => name === metric && (link === undefined || labels?.['link'] === link))
      : inTime;
    const value = metric.startsWith('operation_')
      ? operationFigure(metric, figure, evidence)
      : signalFigure(metric, figure, samples);
    return value === undefined ? { text, crossed: true } : { text, value, crossed: !operators[operator](value, bound) };
  });
}

function duringLoad({ signals, windows }: RunEvidence): readonly SignalSample[] {
  const load = windows.filter(({ name }) => !outsideLoad.has(name));
  const [first, last] = [load[0], load.at(-1)];
  return first === undefined || last === undefined
    ? signals
    : signals.filter(({ time }) => time >= first.from && time <= last.to);
}

/**
 * Computes a figure over all operations. Durations include operations without a response: they took at least that long.
 * They leave out failed operations, because these are quick and would make an overloaded target look fast.
 */
function operationFigure(metric: string, figure: Figure, { history }: RunEvidence): number | undefined {
  const startTimes = new Map<unknown, number>();
  const seconds: number[] = [];
  let completed = 0;
  let failed = 0;
  for (const { process, type, time, intended } of history) {
    if (process === NEMESIS) continue;
    if (type === 'invoke') startTimes.set(process, intended ?? time);
    else {
      completed += 1;
      if (type !== 'ok') failed += 1;
      if (type !== 'fail') seconds.push((time - (startTimes.get(process) ?? time)) / 1e9);
    }
  }
  if (metric === 'operation_failed_ratio') return completed === 0 ? undefined : failed / completed;
  const percent = figure.kind === 'percentile' ? figure.percent : 100;
  return seconds.sort((a, b) => a - b)[Math.max(0, Math.ceil((percent / 100) * seconds.length) - 1)];
}

function signalFigure(metric: string, figure: Figure, samples: readonly SignalSample[]): number | undefined {
  switch (figure.kind) {
    case 'percentile':
      return percentileOf(figure.percent / 100, increases(`${metric}_bucket`, samples));
    case 'count': {
      const series = increases(metric, samples);
      // A node exports a counter with labels only once it has counted something. Until then its value is 0, if the node
      // responds.
      const hasResponded =
        series.size > 0 || samples.some(({ name, value }) => name === scrapeSucceeded && value === 1);
      return hasResponded ? [...series.values()].reduce((sum, { by }) => sum + by, 0) : undefined;
    }
    case 'max':
    case 'min': {
      const values = samples.flatMap(({ name, value }) => (name === metric && value !== undefined ? [value] : []));
      return values.length === 0
        ? undefined
        : values.reduce((a, b) => (figure.kind === 'max' ? Math.max(a, b) : Math.min(a, b)));
    }
    default:
      return figure satisfies never;
  }
}

interface Increase {
  readonly le: string | undefined;
  last: number;
  by: number;
}

/**
 * Computes how much each series has increased since the first response of its node. A counter starts at zero when its
 * node restarts. It also starts at zero if the node doesn't export it from the beginning.
 */
function increases(metric: string, samples: readonly SignalSample[]): ReadonlyMap<string, Increase> {
  const series = new Map<string, Increase>();
  const firstResponse = new Map<string, number>();
  for (const { time, node, name, labels, value } of samples) {
    if (value === undefined) continue;
    if (name === scrapeSucceeded && !firstResponse.has(node)) firstResponse.set(node, time);
    if (name !== metric) continue;
    const id = `${node} ${JSON.stringify(labels)}`;
    const known = series.get(id);
    if (known === undefined)
      series.set(id, { le: labels?.['le'], last: value, by: (firstResponse.get(node) ?? time) < time ? value : 0 });
    else {
      known.by += value >= known.last ? value - known.last : value;
      known.last = value;
    }
  }
  return series;
}

/**
 * Works like Prometheus's `histogram_quantile`: linear within a bucket, and never more than the highest finite bound.
 */
function percentileOf(share: number, buckets: ReadonlyMap<string, Increase>): number | undefined {
  const atMost = new Map<number, number>();
  for (const { le, by } of buckets.values()) {
    const bound = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le);
    atMost.set(bound, (atMost.get(bound) ?? 0) + by);
  }
  const bounds = [...atMost].sort(([a], [b]) => a - b);
  const total = bounds.at(-1)?.[1] ?? 0;
  if (total === 0) return undefined;
  const rank = share * total;
  const index = bounds.findIndex(([, count]) => count >= rank);
  const [below, countBelow] = index > 0 ? (bounds[index - 1] as readonly [number, number]) : [0, 0];
  const [bound, count] = bounds[index] as readonly [number, number];
  if (!Number.isFinite(bound) || count === countBelow) return below;
  return below + ((bound - below) * (rank - countBelow)) / (count - countBelow);
}
