/**
 * Requests `/metrics` from every node at a fixed interval. If a node doesn't respond in time, the scraper records a
 * sample without a value. Such a gap is evidence, too: a paused node can't report anything.
 */
import { request } from 'undici';
import { exposedNames, scrapeSucceeded } from '../../../core/contracts/seam-signals.ts';
import type { SignalSample } from '../../../core/evidence/index.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { parsePrometheusText } from './prometheus-text.ts';

export interface ScraperOptions {
  /** The URL of each node's metrics, by the node's name. */
  readonly urls: ReadonlyMap<string, string>;
  readonly intervalMs: number;
  /**
   * How long to wait for a response. It may be longer than the interval, because a node gets no new request while one
   * is open.
   */
  readonly timeoutMs: number;
  readonly now: () => number;
  readonly onSample: (sample: SignalSample) => void;
}

/** Starts at once. The returned function stops the scraper, and resolves when the last request has ended. */
export function startScraping(options: ScraperOptions): () => Promise<void> {
  const stopped = new AbortController();
  const busy = new Map<string, Promise<void>>();
  const tick = (): void => {
    for (const [node, url] of options.urls) {
      // The earlier request to this node is still open. If it times out, that records the gap.
      if (busy.has(node)) continue;
      const scrape = scrapeOne(node, url, options, stopped.signal).finally(() => busy.delete(node));
      busy.set(node, scrape);
    }
  };
  tick();
  const timer = setInterval(tick, options.intervalMs);
  return async () => {
    clearInterval(timer);
    stopped.abort();
    await Promise.all(busy.values());
  };
}

async function scrapeOne(node: string, url: string, options: ScraperOptions, stopped: AbortSignal): Promise<void> {
  const time = options.now();
  try {
    const text = await withDeadline(stopped, options.timeoutMs, async (signal) => {
      const response = await request(url, { signal });
      const body = await response.body.text();
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
      return body;
    });
    const answeredAt = options.now();
    options.onSample({ time, answeredAt, node, name: scrapeSucceeded, value: 1 });
    for (const { name, labels, value } of parsePrometheusText(text, (candidate) => exposedNames.has(candidate))) {
      // An infinite value can't be stored as JSON, and no seam signal counts to infinity.
      if (Number.isFinite(value)) options.onSample({ time, answeredAt, node, name, labels, value });
    }
  } catch {
    if (!stopped.aborted) options.onSample({ time, answeredAt: options.now(), node, name: scrapeSucceeded });
  }
}
