/**
 * Finds the times without a leader. Customers are refused then, whatever the retries do, so low goodput says nothing
 * about retries. On a machine that is too busy for its leases, this can last long.
 */

import type { SignalSample } from '../../core/evidence/index.ts';
import { lastScrapeIn } from '../../core/evidence/signals.ts';

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The value of this metric is the token with which a node leads, or 0 if it doesn't lead. */
const claimName = 'leading_token';
/** Shorter gaps are only the time between two samples of the same leader. */
const leaderlessMinMs = 2000;

/** Times without a leader among these nodes; none if the nodes don't report who leads. */
export function leaderlessSpans(signals: readonly SignalSample[], nodes: ReadonlySet<string>): readonly Span[] {
  const claimedMs = signals
    .filter(({ name, node, value }) => name === claimName && (value ?? 0) > 0 && nodes.has(node))
    .map(({ time }) => time / 1e6)
    .sort((a, b) => a - b);
  // After the last sample, it is unknown who led.
  const askedUntilMs = lastScrapeIn(signals) / 1e6;
  return claimedMs
    .map((fromMs, at) => ({ fromMs, toMs: claimedMs[at + 1] ?? askedUntilMs }))
    .filter(({ fromMs, toMs }) => toMs - fromMs > leaderlessMinMs);
}
