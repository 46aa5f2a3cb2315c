/**
 * One run of a comparison: its figures by name, and what clients saw over time. Time counts from the start of the load,
 * so that the runs can be drawn over each other.
 */
import type { CheckResult } from '../../core/history/index.ts';
import { axisBetween, binOf, binStarts, round, second } from '../aggregate/axis.ts';
import { nearestRank, sortedLatencies } from '../aggregate/latency.ts';
import { type ClientOperations, clientOperations } from '../aggregate/operations.ts';
import type { Cell, Table } from '../aggregate/table.ts';
import { windowFigures } from '../aggregate/windows.ts';
import { firstPartOf } from '../text/first-part.ts';
import { formatDate, formatDuration, formatRate, formatShare } from '../text/format.ts';
import type { ReportInput } from '../types.ts';

export interface Figure {
  readonly name: string;
  /** For programs. `null` if the run doesn't have this figure. */
  readonly value: string | number | null;
  /** For people. */
  readonly text: string;
}

export type SeriesColumn = 'from' | 'to' | 'p99' | 'okPerSecond';

export interface ComparedRun {
  /** How this run differs from the others: `lease=2s`. */
  readonly label: string;
  /** The same for people. A finished run has a path as its label. */
  readonly title: string;
  /** Ends the title in graphs, which show only one lane of a run. */
  readonly part: string;
  readonly figures: readonly Figure[];
  /**
   * Acknowledged operations by their intended start, in seconds since the load began. `p99` is their latency in
   * milliseconds.
   */
  readonly series: Table<SeriesColumn>;
  readonly faults: readonly { readonly id: string; readonly from: number; readonly to: number }[];
  readonly runDirectory: string;
}

const maxBins = 120;
const none = '–';

/**
 * `extraFigures` names counts of checkers to include: `saga.orders` is what the checker `saga` examined as `orders`.
 */
export function compareRun(label: string, input: ReportInput, extraFigures: readonly string[]): ComparedRun {
  const { evidence, run } = input;
  const operations = clientOperations(evidence.history);
  const loadStartNs = evidence.windows.find(({ name }) => name === 'warm-up')?.from ?? 0;
  const seconds = (ns: number): number => round((ns - loadStartNs) / second);
  return {
    label,
    title: /[\\/]/.test(label) ? `${run.name}, ${formatDate(run.startedAtIso)}` : label,
    part: firstPartOf(evidence),
    figures: [
      ...outcomeFigures(input),
      ...windowLatencies(input, operations),
      ...extraFigures.map((name) => extraFigure(name, input)),
    ],
    series: seriesOf(operations, loadStartNs),
    faults: evidence.faults.map(
      ({ id, startedAt, healedAt = Math.max(startedAt, evidence.history.at(-1)?.time ?? 0) }) => ({
        id,
        from: seconds(startedAt),
        to: seconds(healedAt),
      }),
    ),
    runDirectory: run.runDirectory,
  };
}

function outcomeFigures({ verdict, run, evidence }: ReportInput): readonly Figure[] {
  const violated = Object.entries(verdict.checkers).flatMap(([name, { verdict: answer }]) =>
    answer === 'invalid' ? [name] : [],
  );
  const { availability } = verdict.checkers;
  const outageMs = dataOf(availability, 'lengthMs').find((data) => typeof data['lengthMs'] === 'number')?.['lengthMs'];
  const judged = [
    { name: 'verdict', value: verdict.verdict, text: verdict.verdict },
    { name: 'violated', value: violated.join(', '), text: violated.length === 0 ? 'nothing' : violated.join(', ') },
  ];
  if (evidence.exploration !== undefined) {
    const counts = Object.entries(verdict.checkers['endings']?.examined ?? {});
    return [...judged, ...counts.map(([name, value]) => ({ name, value, text: String(value) }))];
  }
  return [
    ...judged,
    { name: 'operations', value: run.stats.opsPerSecond, text: formatRate(run.stats.opsPerSecond) },
    shareFigure('served', availability?.examined['served'], availability?.examined['invoked']),
    ...['clean-before', 'faults'].flatMap((window) => {
      const data = dataOf(availability, 'window').find((one) => one['window'] === window);
      return data === undefined ? [] : [shareFigure(`served, ${window}`, data['served'], data['invoked'])];
    }),
    typeof outageMs === 'number'
      ? { name: 'longest outage', value: outageMs, text: formatDuration(outageMs) }
      : { name: 'longest outage', value: null, text: none },
  ];
}

function dataOf(result: CheckResult | undefined, field: string): readonly Readonly<Record<string, unknown>>[] {
  return (result?.evidence ?? []).flatMap(({ data }) =>
    data !== undefined && Object.hasOwn(data, field) ? [data] : [],
  );
}

function shareFigure(name: string, part: unknown, whole: unknown): Figure {
  if (typeof part !== 'number' || typeof whole !== 'number' || whole === 0) return { name, value: null, text: none };
  return { name, value: part / whole, text: formatShare(part, whole) };
}

function windowLatencies({ evidence }: ReportInput, operations: ClientOperations): readonly Figure[] {
  return windowFigures(evidence, operations).flatMap(({ name, p50Ms, p99Ms }) => [
    latencyFigure(`p50, ${name.toLowerCase()}`, p50Ms),
    latencyFigure(`p99, ${name.toLowerCase()}`, p99Ms),
  ]);
}

function latencyFigure(name: string, ms: number | null): Figure {
  return { name, value: ms, text: ms === null ? none : ms < 1000 ? `${ms.toFixed(1)} ms` : formatDuration(ms) };
}

function extraFigure(name: string, { verdict }: ReportInput): Figure {
  const [checker = '', ...rest] = name.split('.');
  const value = verdict.checkers[checker]?.examined[rest.join('.')];
  return { name, value: value ?? null, text: value === undefined ? none : String(value) };
}

function seriesOf(operations: ClientOperations, loadStartNs: number): Table<SeriesColumn> {
  const endNs = operations.startNs
    .subarray(0, operations.count)
    .reduce((latest, at) => Math.max(latest, at), loadStartNs);
  const shifted = {
    ...operations,
    startNs: operations.startNs.map((at) => at - loadStartNs),
    endNs: operations.endNs.map((at) => at - loadStartNs),
  };
  const axis = axisBetween(0, Math.max(second, endNs - loadStartNs), maxBins, 1);
  const bins = sortedLatencies(shifted, axis.binCount, (position) =>
    shifted.outcomeOf[position] === 0 ? binOf(axis, shifted.startNs[position] ?? 0) : -1,
  );
  const from = binStarts(axis);
  return {
    from,
    to: from.map((at) => round(at + axis.binSeconds)),
    p99: bins.map((latencies): Cell => nearestRank(latencies, 0.99)),
    okPerSecond: bins.map((latencies) => round(latencies.length / axis.binSeconds)),
  };
}
