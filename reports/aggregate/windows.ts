/**
 * What clients saw in each window of the run (clean before, faults, clean after) and during each kind of fault. The
 * table is for readers who can't see the charts or want exact figures. Unlike the charts, it counts all lanes.
 */
import { countedAtUnder, type RunEvidence, type RunWindow } from '../../core/evidence/index.ts';
import type { Timeline } from '../../core/evidence/timelines.ts';
import { second } from './axis.ts';
import { mergedLatencies, nearestRank, sortedLatencies } from './latency.ts';
import { type ClientOperations, operationsOfWhole } from './operations.ts';

export interface WindowFigures {
  readonly name: string;
  readonly seconds: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly served: number;
  /** Latency of acknowledged operations. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** A window, or all the time that one kind of fault was active. */
interface NamedSpans {
  readonly name: string;
  readonly spans: readonly (readonly [fromNs: number, toNs: number])[];
}

const windowNames: Partial<Readonly<Record<RunWindow['name'], string>>> = {
  'clean-before': 'Clean, before faults',
  faults: 'Fault window',
  'clean-after': 'Clean, after faults',
};

export function windowFigures(evidence: RunEvidence, own: ClientOperations): readonly WindowFigures[] {
  const all = operationsOfWhole(evidence, own).flatMap(({ operations, ...timeline }) => {
    const countedAt = countedAtUnder(timeline.faults);
    const moments = operations.startNs.map((dueAt, at) => countedAt(dueAt, operations.endNs[at] ?? dueAt));
    return spansOf(timeline).map((named) => figuresOf(named, operations, moments));
  });
  const isLast = (name: string): number => Number(name === windowNames['clean-after']);
  return [...Map.groupBy(all, ({ name }) => name)]
    .sort(([a], [b]) => isLast(a) - isLast(b))
    .map(([name, same]) => {
      const sum = (figure: 'seconds' | 'ok' | 'fail' | 'info' | 'served'): number =>
        same.reduce((total, one) => total + one[figure], 0);
      const latencies = mergedLatencies(same.map((one) => one.latencies));
      return {
        ...{ name, seconds: sum('seconds'), ok: sum('ok'), fail: sum('fail'), info: sum('info') },
        ...{ served: sum('served'), p50Ms: nearestRank(latencies, 0.5), p99Ms: nearestRank(latencies, 0.99) },
      };
    });
}

function spansOf({ windows, faults }: Timeline): readonly NamedSpans[] {
  const windowSpans = windows.flatMap(({ name, from, to }) => {
    const label = windowNames[name];
    return label === undefined ? [] : [{ name: label, spans: [[from, to] as const] }];
  });
  const byNemesis = new Map<string, (readonly [number, number])[]>();
  for (const { nemesis, startedAt, healedAt } of faults) {
    const spans = byNemesis.get(nemesis) ?? [];
    if (healedAt !== undefined) spans.push([startedAt, healedAt]);
    byNemesis.set(nemesis, spans);
  }
  const faultSpans = [...byNemesis]
    .filter(([, spans]) => spans.length > 0)
    .map(([name, spans]) => ({ name: `During ${name}`, spans: merged(spans) }));
  return [...windowSpans, ...faultSpans];
}

/** Sorts spans and joins overlapping ones, so that no operation counts twice. */
function merged(spans: readonly (readonly [number, number])[]): readonly (readonly [number, number])[] {
  const joined: [number, number][] = [];
  for (const [from, to] of [...spans].sort(([a], [b]) => a - b)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

function figuresOf({ name, spans }: NamedSpans, operations: ClientOperations, moments: Float64Array) {
  const counts = [0, 0, 0];
  let served = 0;
  const [latencies = new Float64Array()] = sortedLatencies(operations, 1, (position) => {
    return operations.outcomeOf[position] === 0 && within(spans, moments[position] ?? 0) ? 0 : -1;
  });
  for (let position = 0; position < operations.count; position++) {
    if (!within(spans, moments[position] ?? 0)) continue;
    const outcome = operations.outcomeOf[position] ?? 0;
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    served += operations.served[position] ?? 0;
  }
  const [ok = 0, fail = 0, info = 0] = counts;
  const seconds = spans.reduce((total, [from, to]) => total + (to - from), 0) / second;
  return { name, seconds, ok, fail, info, served, latencies };
}

/** Uses binary search, because a long run can have hundreds of faults and a million operations. */
function within(spans: readonly (readonly [number, number])[], timeNs: number): boolean {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((spans[middle]?.[0] ?? 0) <= timeNs) low = middle + 1;
    else high = middle;
  }
  const span = spans[low - 1];
  return span !== undefined && timeNs < span[1];
}
