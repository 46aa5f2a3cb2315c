/**
 * Metrics, based on prom-client. Each runtime has its own registry.
 *
 * Only the needed modules of prom-client are loaded. The package's index would also load cluster support and a push
 * gateway, which takes about 20 ms at the start of every node. These are internal modules that another version may
 * move, so the version of the package is pinned.
 */
import { createRequire } from 'node:module';
import type * as PromClient from 'prom-client';
import type { Counter, Gauge, Histogram, Metrics } from '../port.ts';

const require = createRequire(import.meta.url);
const PromRegistry = require('prom-client/lib/registry.js') as typeof PromClient.Registry;
const PromCounter = require('prom-client/lib/counter.js') as typeof PromClient.Counter;
const PromGauge = require('prom-client/lib/gauge.js') as typeof PromClient.Gauge;
const PromHistogram = require('prom-client/lib/histogram.js') as typeof PromClient.Histogram;

/**
 * The buckets range from a quorum request on the loopback interface (0.5 ms) to an order that waits until a long fault
 * ends.
 */
const bucketsSeconds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

export function createMetrics(): Metrics {
  const registry = new PromRegistry();
  const refreshers = new Set<() => void>();
  const existing = new Map<string, { readonly kind: string; readonly metric: Counter | Gauge | Histogram }>();

  function getOrCreate<Kind extends Counter | Gauge | Histogram>(kind: string, name: string, create: () => Kind): Kind {
    const found = existing.get(name);
    if (found === undefined) {
      const metric = create();
      existing.set(name, { kind, metric });
      return metric;
    }
    if (found.kind !== kind) throw new Error(`metric ${name} is a ${found.kind}; it can't also be a ${kind}`);
    return found.metric as Kind;
  }

  return {
    counter: (name, help, labelNames = []) =>
      getOrCreate('counter', name, () => {
        const metric = new PromCounter({ name, help, labelNames: [...labelNames], registers: [registry] });
        return { inc: (labels = {}, n = 1) => metric.inc(labels, n) };
      }),
    gauge: (name, help, labelNames = []) =>
      getOrCreate('gauge', name, () => {
        const metric = new PromGauge({ name, help, labelNames: [...labelNames], registers: [registry] });
        return { set: (value, labels = {}) => metric.set(labels, value) };
      }),
    histogram: (name, help, labelNames = []) =>
      getOrCreate('histogram', name, () => {
        const metric = new PromHistogram({
          name,
          help,
          labelNames: [...labelNames],
          buckets: bucketsSeconds,
          registers: [registry],
        });
        return { observe: (seconds, labels = {}) => metric.observe(labels, seconds) };
      }),
    beforeExpose(refresh) {
      refreshers.add(refresh);
      return () => refreshers.delete(refresh);
    },
    expose() {
      for (const refresh of refreshers) refresh();
      return registry.metrics();
    },
    contentType: registry.contentType,
  };
}
