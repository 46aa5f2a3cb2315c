/** The metrics that are read from each node, and their kinds. `docs/examples/pipeline.md` explains each. */
export interface SeamSignal {
  readonly name: string;
  readonly kind: 'gauge' | 'counter' | 'histogram';
}

const named = (kind: SeamSignal['kind'], names: readonly string[]): readonly SeamSignal[] =>
  names.map((name) => ({ name, kind }));

export const seamSignals: readonly SeamSignal[] = [
  ...named('histogram', ['quorum_write_seconds', 'quorum_read_seconds']),
  ...named('counter', [
    'leader_changes_total',
    'fence_rejected_total',
    'retries_total',
    'retries_denied_total',
    'dedupe_hits_total',
    'duplicate_effects_total',
    'requests_shed_total',
  ]),
  ...named('gauge', [
    'consumer_lag_events',
    'consumer_lag_seconds',
    'leader_token',
    'leading_token',
    'retry_budget_available',
    'breaker_state',
    'saga_age_seconds',
    'stock_exchange_lag_seconds',
    'stock_oversold_units',
  ]),
];

/** The names as nodes export them. A histogram is exported as buckets. */
export const exposedNames: ReadonlySet<string> = new Set(
  seamSignals.map(({ name, kind }) => (kind === 'histogram' ? `${name}_bucket` : name)),
);

/**
 * The name of an extra sample for each request: 1 if it succeeded, no value if it failed. Prometheus uses the same name
 * for this.
 */
export const scrapeSucceeded = 'up';
