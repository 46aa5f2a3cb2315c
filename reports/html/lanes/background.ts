/** What the proxies saw of background work: a lane for each node that did some, and one for its lag. */
import type { SignalSample } from '../../../core/evidence/index.ts';
import { proxySignals } from '../../../core/evidence/signals.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { axisBetween, binOf, binStarts, second, type TimeAxis } from '../../aggregate/axis.ts';
import { formatLatency, plural } from '../../text/format.ts';
import type { Lane } from './lane.ts';

const maxBins = 320;

export function backgroundLanes(signals: readonly SignalSample[], { fromNs, toNs }: TimeAxis): readonly Lane[] {
  const bins = axisBetween(fromNs, toNs, maxBins, 1);
  const named = (wanted: string): readonly SignalSample[] =>
    signals.filter(({ name, time }) => name === wanted && time >= fromNs && time < toNs);
  const layersOf = (samples: readonly SignalSample[]): Lane['layers'] => {
    const byBin = Map.groupBy(samples, ({ time }) => binOf(bins, time));
    const rows = binStarts(bins).map((at, bin) => ({ at, value: highestOf(byBin.get(bin) ?? []) }));
    const ends = [bins.fromNs, toNs].map((time) => ({ at: time / second, value: 0 }));
    return [{ name: 'first', shape: 'steps', rows: ends.toSpliced(1, 0, ...rows) }];
  };
  const workers = [...Map.groupBy(named(proxySignals.work), ({ node }) => node)]
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([node, samples]): Lane => {
      const writes = samples.reduce((sum, { value = 0 }) => sum + value, 0);
      const note = plural(writes, 'background write');
      const description = `When ${node} made its ${note}.`;
      return { title: node, note, description, heightPx: 36, domain: [0, 1], layers: layersOf(samples) };
    });
  const lags = named(proxySignals.lag);
  if (lags.length === 0) return workers;
  const top = highestOf(lags);
  const text = formatLatency(top * second);
  const lag: Lane = {
    title: 'Effect lag',
    note: 'from response to write',
    description: `The time from a customer’s response to a later write for them, up to ${text}.`,
    heightPx: 48,
    domain: [0, top],
    layers: layersOf(lags),
    levels: [{ value: top, text }],
  };
  return [...workers, lag];
}

const highestOf = (samples: readonly SignalSample[]): number => maxOf([0, ...samples.map(({ value = 0 }) => value)]);
