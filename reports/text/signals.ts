/** The names of signals, in words. */
import { proxySignals } from '../../core/evidence/signals.ts';
import { upperFirst } from './format.ts';

/** `title` is followed by a link, a queue or a store. `name` stands for all of them, within a sentence. */
const ofProxies: Readonly<Record<string, { readonly title: string; readonly name: string }>> = {
  [proxySignals.amplification]: { title: 'Amplification on', name: "a link's amplification" },
  [proxySignals.latency]: { title: 'p99 on', name: "a link's p99" },
  [proxySignals.errors]: { title: 'Errors on', name: "a link's share of errors" },
  [proxySignals.retries]: { title: 'Retries on', name: "a link's share of retries" },
  [proxySignals.queueLag]: { title: 'Lag of', name: "a queue's lag" },
};

/** `link_error_ratio{link:api->db}`. */
function partsOf(line: string): { readonly metric: string; readonly subject?: string } {
  const [, metric, subject] = /^(\w+)\{(?:link|queue):(.*)\}$/s.exec(line) ?? [];
  return metric === undefined || subject === undefined ? { metric: line } : { metric, subject };
}

/** Without its link or queue. */
export function signalName(line: string): string {
  const { metric } = partsOf(line);
  return ofProxies[metric]?.name ?? metric;
}

/** `consumer_lag_seconds` is `Consumer lag, in seconds`. */
export function signalWords(line: string): { readonly title: string; readonly note: string } {
  if (line === 'up') return { title: 'A node did not answer', note: 'up' };
  const { metric, subject } = partsOf(line);
  if (subject !== undefined)
    return { title: `${ofProxies[metric]?.title} ${subject.replace('->', ' → ')}`, note: metric };
  const [name = '', quantile] = line.split(' ');
  const title = upperFirst(
    name
      .replace(/_total$/, '')
      .replace(/_(seconds|bytes)$/, ', in $1')
      .replaceAll('_', ' '),
  );
  return { title: quantile === undefined ? title : `${title}, ${quantile}`, note: line };
}
