/** A sampled metric, a line of `signals.jsonl`. A missing `value` is a failed scrape: a gap is data. */
export interface SignalSample {
  /** When it was asked for. */
  readonly time: number;
  /** When the answer arrived or the scrape timed out. The value was true at some time between `time` and this. */
  readonly answeredAt?: number;
  readonly node: string;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly value?: number;
}

/** A background job that only one node of its role has done before the faults. */
export interface LedJob {
  readonly job: string;
  readonly role: string;
  readonly longestSilenceNs: number;
}

/** A signal was beyond its threshold. */
export interface Alarm {
  /** Since when the signal has been unsettled: earlier than `beganAt` if it only dipped below its threshold between. */
  readonly unsettledAt: number;
  /** When its first reading was taken. */
  readonly beganAt: number;
  /** When it would have been raised. */
  readonly raisedAt: number;
  /** When its last reading was taken. */
  readonly endedAt: number;
}

/** The signals that the harness takes from its proxies, so that a target needn't export any. */
export const proxySignals = {
  /** Gauges with the label `link`, such as `api->db`. */
  amplification: 'link_amplification',
  latency: 'link_p99_seconds',
  errors: 'link_error_ratio',
  /** The same: the share of its requests that repeat one which has failed. */
  retries: 'link_retry_ratio',
  /** A gauge with the label `store`, over all its links. */
  storeLatency: 'store_p99_seconds',
  /** A gauge with the label `queue`: the longest that a message or a job has waited for its consumer. */
  queueLag: 'queue_lag_seconds',
  /** A counter: idempotency keys and messages that a receiver has got before. */
  repeatedKeys: 'repeated_keys_total',
  /** A gauge: the time from a customer's last response to a later write for them. */
  lag: 'effect_lag_seconds',
  /** A counter with the label `role`: how often its background work has moved to another node. */
  takeovers: 'takeovers_total',
  /** How many writes a node has made in the background since the last sample. */
  work: 'background_writes',
} as const;

const proxyNames: ReadonlySet<string> = new Set(Object.values(proxySignals));
export const isFromProxies = ({ name }: Pick<SignalSample, 'name'>): boolean => proxyNames.has(name);

/** When the nodes were last asked for their metrics. */
export const lastScrapeIn = (samples: readonly SignalSample[]): number =>
  samples.reduce((latest, one) => (isFromProxies(one) ? latest : Math.max(latest, one.time)), 0);

/** The `node` of a sample that is about no single node. */
export const proxiesNode = 'proxies';
