/** Amplification, latency and errors of each link. A link on which nothing has ended gives no sample. */
import type { SignalSample, TrafficRecord } from '../../../../../core/evidence/index.ts';
import { amplificationOf, isInner, type Seconds } from '../../../../../core/evidence/link-load.ts';
import { proxiesNode, proxySignals } from '../../../../../core/evidence/signals.ts';
import { hasFailed } from '../../../../../core/evidence/storm.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import type { LinkMeter } from '../link-meter.ts';

/** In a shorter span, the retries of one customer would look like a storm. */
const spanSeconds = 4;

export function linkSamples(
  ended: readonly TrafficRecord[],
  time: number,
  { load, roleOf }: LinkMeter,
  usual: Seconds,
): readonly SignalSample[] {
  const counted = ended.filter(({ purpose, outcome }) => purpose !== 'setup' || outcome !== 'completed');
  const byLink = Map.groupBy(counted, ({ from, to }) => `${roleOf(from)}->${roleOf(to)}`);
  return load.links.flatMap((link) => {
    const labels = { link: `${link.from}->${link.to}` };
    const records = byLink.get(labels.link);
    if (records === undefined) return [];
    // The meter counts a request at its arrival, so one that times out late adds to a span that is long over.
    const arrivals = new Set(records.map(({ receivedAt }) => Math.floor(receivedAt / 1e9) + 1));
    const factorUntil = (to: number): number =>
      amplificationOf(link, load, usual, { from: Math.max(0, to - spanSeconds), to });
    const values = {
      [proxySignals.errors]: records.filter(hasFailed).length / records.length,
      [proxySignals.latency]: p99SecondsOf(records),
      [proxySignals.amplification]:
        isInner(link) && usual.to > usual.from ? maxOf([1, ...[...arrivals].map(factorUntil)]) : undefined,
    };
    return Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : [{ time, node: proxiesNode, name, labels, value: Number(value.toPrecision(4)) }],
    );
  });
}

/** Of each database and broker, over all its links. */
export function storeSamples(
  ended: readonly TrafficRecord[],
  time: number,
  { roleOf }: LinkMeter,
): readonly SignalSample[] {
  const ofStores = ended.filter(({ protocol = 'http1' }) => !/^(?:http|smtp)/.test(protocol));
  return [...Map.groupBy(ofStores, ({ to }) => roleOf(to))].flatMap(([store, records]) => {
    const value = Number(p99SecondsOf(records)?.toPrecision(4));
    return value >= 0 ? { time, node: proxiesNode, name: proxySignals.storeLatency, labels: { store }, value } : [];
  });
}

/** Without polls and deliveries, which may wait on purpose. */
function p99SecondsOf(records: readonly TrafficRecord[]): number | undefined {
  const seconds = records
    .filter(({ purpose = 'work' }) => purpose === 'work' || purpose === 'ack')
    .map(({ receivedAt, endedAt }) => (endedAt - receivedAt) / 1e9)
    .sort((a, b) => a - b);
  return seconds[Math.ceil(0.99 * seconds.length) - 1];
}
