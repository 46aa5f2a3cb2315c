/**
 * Turns samples into readings, as on a dashboard: one line for each signal, one reading for each round of scrapes. A
 * gauge gives its worst value of all nodes, a counter its increase over all nodes, and a histogram the 99th percentile
 * since the last round. The proxies' signals have a line for each link, and are read only if no node was scraped.
 */
import type { SignalSample } from '../../core/evidence/index.ts';
import { isFromProxies, proxySignals } from '../../core/evidence/signals.ts';
import { defined } from '../../core/util/defined.ts';

export interface Reading {
  /**
   * When the last sample of the reading was available. For a node that does not answer, that is when the scrape timed
   * out.
   */
  readonly time: number;
  readonly value: number;
}

export interface Signal {
  readonly name: string;
  /**
   * `gap`: 1 where a node did not answer. `counter`: its increase. `high`, `low`: a gauge, and which direction is bad.
   */
  readonly kind: 'gap' | 'counter' | 'high' | 'low';
  readonly readings: readonly Reading[];
  /** A smaller rise above the mean raises no alarm. */
  readonly leastRise?: number;
}

/** The sample that shows whether a scrape succeeded. It has no value if the scrape failed. */
const scrapeSucceeded = 'up';
/** Gauges that only rise. They are read like counters, by their increase. */
const risingGauges: ReadonlySet<string> = new Set(['leader_token']);
/** Metrics that are neither good nor bad, such as who leads, or that only sum up others. They raise no alarms. */
const facts: ReadonlySet<string> = new Set(['leading_token', proxySignals.work, proxySignals.storeLatency]);
/** Gauges for which a low value is bad. */
const scarceGauges: ReadonlySet<string> = new Set(['retry_budget_available']);
/** These readings come from a few requests each, so a steady signal would raise alarms over a millisecond. */
const leastRises: ReadonlyMap<string, number> = new Map([
  [proxySignals.amplification, 0.25],
  [proxySignals.latency, 0.1],
  [proxySignals.lag, 0.5],
  [proxySignals.queueLag, 0.5],
]);
const bucketSuffix = '_bucket';

export interface Scrapes {
  readonly signals: readonly Signal[];
  /** Nanoseconds between two rounds. */
  readonly interval: number;
  /** Alarms that are less than this apart are a tie. */
  readonly tie: number;
}

/** The checker and several parts of a report ask for the same samples, of which an hour has a million. */
const alreadyRead = new WeakMap<readonly SignalSample[], Scrapes>();

export function readSignals(samples: readonly SignalSample[]): Scrapes {
  const scrapes = alreadyRead.get(samples) ?? scrapesOf(samples);
  alreadyRead.set(samples, scrapes);
  return scrapes;
}

function scrapesOf(samples: readonly SignalSample[]): Scrapes {
  const isScraped = !samples.every(isFromProxies);
  const sorted = samples
    .filter((one) => !facts.has(one.name) && !(isScraped && isFromProxies(one)))
    .sort((a, b) => a.time - b.time);
  const interval = intervalOf(sorted);
  const rounds = roundsOf(sorted, interval);
  const signals = [...Map.groupBy(sorted, lineOf)].map(([name, ofName]): Signal => {
    const placed = placedIn(rounds, ofName);
    if (name === scrapeSucceeded) return { name, kind: 'gap', readings: gaps(placed) };
    if (name.endsWith(bucketSuffix))
      return { name: `${name.slice(0, -bucketSuffix.length)} p99`, kind: 'high', readings: percentiles(placed) };
    if (name.endsWith('_total') || risingGauges.has(name))
      return { name, kind: 'counter', readings: increments(placed, rounds) };
    const scarce = scarceGauges.has(name);
    return {
      name,
      kind: scarce ? 'low' : 'high',
      ...defined({ leastRise: leastRises.get(ofName[0]?.name ?? '') }),
      readings: merge(placed, ({ value }) => value, scarce ? Math.min : Math.max),
    };
  });
  // The proxies' samples of one round have the same time, so the next round is later even if its timer was early.
  return { signals, interval, tie: isScraped ? interval : interval / 2 };
}

/** As a threshold names it: `link_error_ratio{link:api->db}`. */
function lineOf(sample: SignalSample): string {
  const label = ['link', 'queue'].find((name) => sample.labels?.[name] !== undefined);
  return label && isFromProxies(sample) ? `${sample.name}{${label}:${sample.labels?.[label]}}` : sample.name;
}

interface Placed {
  readonly sample: SignalSample;
  readonly round: number;
}

function* placedIn(rounds: Rounds, samples: readonly SignalSample[]): Iterable<Placed> {
  for (const sample of samples) yield { sample, round: rounds.of.get(sample.time) ?? 0 };
}

/** The median time between two scrapes of one node. */
function intervalOf(sorted: readonly SignalSample[]): number {
  const steps: number[] = [];
  const last = new Map<string, number>();
  for (const { node, name, time } of sorted) {
    if (name !== scrapeSucceeded) continue;
    const before = last.get(node);
    if (before !== undefined && time > before) steps.push(time - before);
    last.set(node, time);
  }
  return steps.sort((a, b) => a - b)[steps.length >> 1] ?? defaultInterval;
}

const defaultInterval = 500e6;

interface Rounds {
  /** The round of each time at which there are samples. */
  readonly of: ReadonlyMap<number, number>;
  /** When each round ended. */
  readonly ends: readonly number[];
}

/** All nodes are scraped at the same time, so the samples of one round are close together. */
function roundsOf(sorted: readonly SignalSample[], interval: number): Rounds {
  const of = new Map<number, number>();
  const ends: number[] = [];
  let began = Number.NEGATIVE_INFINITY;
  for (const { time } of sorted) {
    if (time - began > interval / 2) {
      began = time;
      ends.push(time);
    }
    ends[ends.length - 1] = time;
    of.set(time, ends.length - 1);
  }
  return { of, ends };
}

function knownAt({ time, answeredAt = time }: SignalSample): number {
  return answeredAt;
}

function merge(
  placed: Iterable<Placed>,
  read: (sample: SignalSample) => number | undefined,
  better: (a: number, b: number) => number,
): readonly Reading[] {
  const readings = new Map<number, Reading>();
  for (const { sample, round } of placed) {
    const value = read(sample);
    if (value === undefined || !Number.isFinite(value)) continue;
    const before = readings.get(round);
    const time = knownAt(sample);
    readings.set(
      round,
      before === undefined
        ? { time, value }
        : { time: Math.max(before.time, time), value: better(before.value, value) },
    );
  }
  return [...readings.values()];
}

/** A node is not asked again while its scrape hangs. The rounds that skip it don't show that all nodes answer. */
function gaps(placed: Iterable<Placed>): readonly Reading[] {
  let hangsUntil = Number.NEGATIVE_INFINITY;
  const read = (sample: SignalSample): number | undefined => {
    if (sample.value !== undefined) return sample.time < hangsUntil ? undefined : 0;
    hangsUntil = Math.max(hangsUntil, knownAt(sample));
    return 1;
  };
  return merge(placed, read, Math.max);
}

function seriesOf({ node, labels }: SignalSample): string {
  return labels === undefined ? node : `${node} ${JSON.stringify(labels)}`;
}

/** The increase of each counter since its last sample. A counter that restarted, or that is new, counts from zero. */
class Increments {
  readonly #last = new Map<string, number>();

  /**
   * `present`: is the sample from a later round than the first? Then the first value of a new series counts as an
   * increase. In the first round it does not, because it dates from before the samples.
   */
  next(series: string, value: number, present: boolean): number {
    const before = this.#last.get(series);
    this.#last.set(series, value);
    if (before === undefined) return present ? value : 0;
    return value >= before ? value - before : value;
  }
}

/** One reading for every round. A counter that is not exported yet counts as zero. */
function increments(placed: Iterable<Placed>, { ends }: Rounds): readonly Reading[] {
  const counted = new Increments();
  const sums = ends.map((time) => ({ time, value: 0 }));
  for (const { sample, round } of placed) {
    const sum = sums[round];
    if (sample.value === undefined || sum === undefined) continue;
    sum.time = Math.max(sum.time, knownAt(sample));
    sum.value += counted.next(seriesOf(sample), sample.value, round > 0);
  }
  return sums;
}

const percentile = 0.99;

/**
 * The upper bound of the bucket with the percentile, or the largest finite bound. Rounds without observations give no
 * reading.
 */
function percentiles(placed: Iterable<Placed>): readonly Reading[] {
  const counted = new Increments();
  const byRound = new Map<number, { time: number; readonly atMost: Map<number, number> }>();
  for (const { sample, round } of placed) {
    const bound = boundOf(sample);
    if (sample.value === undefined || bound === undefined) continue;
    const more = counted.next(seriesOf(sample), sample.value, round > 0);
    const known = byRound.get(round) ?? { time: 0, atMost: new Map<number, number>() };
    known.time = Math.max(known.time, knownAt(sample));
    known.atMost.set(bound, (known.atMost.get(bound) ?? 0) + more);
    byRound.set(round, known);
  }
  return [...byRound.values()].flatMap(({ time, atMost }) => {
    const bounds = [...atMost].sort(([a], [b]) => a - b);
    const total = bounds.at(-1)?.[1] ?? 0;
    if (total <= 0) return [];
    const [bound = 0] = bounds.find(([, count]) => count >= percentile * total) ?? [];
    const largest = bounds.findLast(([candidate]) => Number.isFinite(candidate))?.[0] ?? 0;
    return [{ time, value: Math.min(bound, largest) }];
  });
}

function boundOf({ labels }: SignalSample): number | undefined {
  const text = labels?.['le'];
  if (text === undefined) return undefined;
  const bound = text === '+Inf' ? Number.POSITIVE_INFINITY : Number(text);
  return Number.isNaN(bound) ? undefined : bound;
}
