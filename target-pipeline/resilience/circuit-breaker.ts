/**
 * A circuit breaker (Nygard, "Release It!", 2007). When most requests to a service fail, it stops further requests.
 * After a while it lets a few requests through as probes, to find out whether the service has recovered.
 *
 *     closed ──failure rate reached──► open ──openMs──► half-open ──every probe succeeds──► closed
 *                                        ▲                  │
 *                                        └──a probe fails───┘
 */
import type { Clock } from '../runtime/index.ts';

export interface CircuitBreakerOptions {
  /** Only requests that ended within this time count. */
  readonly windowMs: number;
  /** The breaker stays closed while the window contains fewer requests than this. */
  readonly requestsMin: number;
  /** The breaker opens when at least this share of the requests failed, 0 to 1. */
  readonly failureShare: number;
  readonly openMs: number;
  /** How many requests a half-open breaker lets through. It closes when all of them succeed. */
  readonly probes: number;
}

export type BreakerState = 'closed' | 'half-open' | 'open';

/** The value of the metric `breaker_state`. */
export const breakerStateNumber: Readonly<Record<BreakerState, number>> = { closed: 0, 'half-open': 1, open: 2 };

/** `unknown`: the request says nothing about the service, for example because the caller gave up. */
export type RequestResult = 'success' | 'failure' | 'unknown';

export interface CircuitBreaker {
  /**
   * Asks for permission to send one request. Returns `undefined` if the request must not be sent. Otherwise it returns
   * a function, which must be called exactly once with the request's result.
   */
  tryRequest(): ((result: RequestResult) => void) | undefined;
  state(): BreakerState;
}

type Phase =
  | { readonly state: 'closed'; results: { readonly atMs: number; readonly failed: boolean }[]; failures: number }
  | { readonly state: 'open'; readonly untilMs: number }
  | { readonly state: 'half-open'; inProgress: number; successes: number };

export function createCircuitBreaker(
  options: CircuitBreakerOptions,
  clock: Clock,
  onChange: (from: BreakerState, to: BreakerState) => void,
): CircuitBreaker {
  const { windowMs, requestsMin, failureShare, openMs, probes } = options;
  let phase: Phase = { state: 'closed', results: [], failures: 0 };

  const enter = (next: Phase): void => {
    const from = phase.state;
    phase = next;
    onChange(from, next.state);
  };
  const open = (): void => enter({ state: 'open', untilMs: clock.monotonicMs() + openMs });

  function record(startedIn: Phase, result: RequestResult): void {
    // A request that was sent before the last change of state says nothing about the service now.
    if (phase !== startedIn) return;
    switch (phase.state) {
      case 'closed': {
        if (result === 'unknown') return;
        const nowMs = clock.monotonicMs();
        phase.results.push({ atMs: nowMs, failed: result === 'failure' });
        if (result === 'failure') phase.failures += 1;
        forgetBefore(nowMs - windowMs, phase);
        if (phase.results.length >= requestsMin && phase.failures >= failureShare * phase.results.length) open();
        return;
      }
      case 'half-open':
        phase.inProgress -= 1;
        if (result === 'failure') open();
        else if (result === 'success') {
          phase.successes += 1;
          if (phase.successes >= probes) enter({ state: 'closed', results: [], failures: 0 });
        }
        return;
      case 'open':
        return;
    }
  }

  return {
    tryRequest: () => {
      if (phase.state === 'open') {
        if (clock.monotonicMs() < phase.untilMs) return undefined;
        enter({ state: 'half-open', inProgress: 0, successes: 0 });
      }
      if (phase.state === 'half-open') {
        if (phase.inProgress + phase.successes >= probes) return undefined;
        phase.inProgress += 1;
      }
      const startedIn = phase;
      let ended = false;
      return (result) => {
        if (ended) return;
        ended = true;
        record(startedIn, result);
      };
    },
    state: () => phase.state,
  };
}

function forgetBefore(atMs: number, phase: Extract<Phase, { state: 'closed' }>): void {
  let expired = 0;
  for (const result of phase.results) {
    if (result.atMs > atMs) break;
    if (result.failed) phase.failures -= 1;
    expired += 1;
  }
  if (expired > 0) phase.results.splice(0, expired);
}
