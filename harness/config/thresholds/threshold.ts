/**
 * Reads thresholds. A threshold is a limit on a metric of the run, in the syntax of k6:
 * `quorum_write_seconds:p(99)<0.2`. The metrics are the seam signals of the nodes, those of the proxies, and two
 * metrics over the clients' operations.
 */
import { type SeamSignal, seamSignals } from '../../../core/contracts/seam-signals.ts';
import { proxySignals } from '../../../core/evidence/signals.ts';

/** Metrics that the harness computes from the history: the duration of operations, and the share that failed. */
const operationMetrics = ['operation_seconds', 'operation_failed_ratio'] as const;

const linkMetrics: readonly string[] = [
  proxySignals.amplification,
  proxySignals.latency,
  proxySignals.errors,
  proxySignals.retries,
];
const signals: readonly SeamSignal[] = [
  ...[...linkMetrics, proxySignals.lag, proxySignals.queueLag, proxySignals.storeLatency].map((name) => ({
    name,
    kind: 'gauge' as const,
  })),
  { name: proxySignals.takeovers, kind: 'counter' },
  { name: proxySignals.repeatedKeys, kind: 'counter' },
  ...seamSignals,
];

export interface Threshold {
  /** The threshold as the user wrote it, without spaces. */
  readonly text: string;
  readonly metric: string;
  /** Such as `api->db`. Absent: all links. */
  readonly link?: string;
  readonly figure: Figure;
  readonly operator: keyof typeof operators;
  readonly bound: number;
}

/**
 * The figure to compare, over the whole load. A histogram has percentiles. A counter has the total increase on all
 * nodes. A gauge has a maximum and a minimum. A ratio counts as a gauge with one value.
 */
export type Figure =
  { readonly kind: 'percentile'; readonly percent: number } | { readonly kind: 'count' | 'max' | 'min' };

export const operators = {
  '<=': (value: number, bound: number) => value <= bound,
  '>=': (value: number, bound: number) => value >= bound,
  '<': (value: number, bound: number) => value < bound,
  '>': (value: number, bound: number) => value > bound,
} as const;

export const thresholdSyntax =
  'metric:figure<number, such as quorum_write_seconds:p(99)<0.2, with a figure p(N), count, max or min';

const pattern =
  /^(?<metric>[\w]+)(?:\{(?<tag>[^{}]*)\})?:(?:p\((?<percent>\d+(?:\.\d+)?)\)|(?<kind>count|max|min))(?<operator><=|>=|<|>)(?<bound>-?\d+(?:\.\d+)?)$/;

/** The figures that a threshold can use, for each kind of metric. */
const signalFigures = { histogram: 'p(N)', counter: 'count', gauge: 'max or min' } as const;

export interface ThresholdProblem {
  readonly problem: string;
  readonly expected: string;
}

export function parseThreshold(written: string): Threshold | ThresholdProblem {
  const text = written.replaceAll(/\s/g, '');
  const { metric = '', tag, percent, kind, operator = '<', bound } = pattern.exec(text)?.groups ?? {};
  if (bound === undefined) return { problem: `"${written}" is not a threshold`, expected: thresholdSyntax };
  const metricKind = kindOf(metric);
  if (metricKind === undefined)
    return { problem: `there is no metric "${metric}"`, expected: `one of ${thresholdMetrics().join(', ')}` };
  const link = /^link:(.+->.+)$/.exec(tag ?? '')?.[1];
  if (tag !== undefined && !linkMetrics.includes(metric))
    return { problem: `${metric} is not measured for each link`, expected: `${metric} without {${tag}}` };
  if (tag !== undefined && link === undefined)
    return { problem: `{${tag}} names no link`, expected: `two roles, such as ${metric}{link:api->db}` };
  const neededKind = percent !== undefined ? 'histogram' : kind === 'count' ? 'counter' : 'gauge';
  if (neededKind !== metricKind)
    return { problem: `${metric} is a ${metricKind}`, expected: `${metric}:${signalFigures[metricKind]}` };
  if (percent !== undefined && Number(percent) > 100)
    return { problem: `there is no ${percent}th percentile`, expected: 'p(0) to p(100)' };
  const figure: Figure =
    percent === undefined ? { kind: kind as 'count' } : { kind: 'percentile', percent: Number(percent) };
  return {
    text,
    metric,
    ...(link !== undefined && { link }),
    figure,
    operator: operator as Threshold['operator'],
    bound: Number(bound),
  };
}

function thresholdMetrics(): readonly string[] {
  return [...operationMetrics, ...signals.map(({ name }) => name)];
}

function kindOf(metric: string): keyof typeof signalFigures | undefined {
  if (metric === 'operation_seconds') return 'histogram';
  if (metric === 'operation_failed_ratio') return 'gauge';
  return signals.find(({ name }) => name === metric)?.kind;
}
