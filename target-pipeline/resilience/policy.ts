/** The settings of the retrying client, its parts that seeded bugs can replace, and the client built from both. */
import type { Runtime, Transport } from '../runtime/index.ts';
import { type Backoff, type BackoffOptions, fullJitter } from './backoff.ts';
import { type CircuitBreakerOptions, createCircuitBreaker } from './circuit-breaker.ts';
import { createRetryBudget, type RetryBudgetOptions } from './retry-budget.ts';
import { createRetryingClient, type KeyOfAttempt, type RetryingClient } from './retrying-client.ts';

export interface RetryPolicy {
  readonly attemptsMax: number;
  readonly attemptTimeoutMs: number;
  readonly backoff: BackoffOptions;
  readonly budget: RetryBudgetOptions;
  readonly breaker: CircuitBreakerOptions;
}

export const defaultRetryPolicy: RetryPolicy = {
  attemptsMax: 3,
  attemptTimeoutMs: 1_000,
  // Requests that failed together must spread over much more time than the delays of a busy machine, or they would
  // still arrive together.
  backoff: { baseMs: 200, capMs: 1_000 },
  // After the load has ended, only the floor allows retries of unfinished orders. At 1 a second, fifty orders left over
  // from an outage took a minute.
  budget: { share: 0.2, floorPerSecond: 5, windowMs: 10_000 },
  // When one of two nodes is down, a third of all attempts fail, because retries go to the other node. That must not
  // open the breaker.
  breaker: { windowMs: 10_000, requestsMin: 20, failureShare: 0.6, openMs: 1_000, probes: 3 },
};

/** The parts that keep retries bounded. Seeded bugs can replace each of them. */
export interface RetryLayer {
  readonly policy: RetryPolicy;
  readonly createBackoff: (options: BackoffOptions, random: Runtime['random']) => Backoff;
  readonly createBudget: typeof createRetryBudget;
  readonly createBreaker: typeof createCircuitBreaker;
  /** Returns the transport that sends each attempt. The reference returns the given one. */
  readonly wrapTransport: (transport: Transport) => Transport;
}

export const retryLayer: RetryLayer = {
  policy: defaultRetryPolicy,
  createBackoff: fullJitter,
  createBudget: createRetryBudget,
  createBreaker: createCircuitBreaker,
  wrapTransport: (transport) => transport,
};

export function createDefaultRetryingClient(
  runtime: Runtime,
  keyOfAttempt: KeyOfAttempt,
  layer: RetryLayer = retryLayer,
): RetryingClient {
  const { clock, timers, metrics, log, random } = runtime;
  const { policy, createBackoff, createBudget, createBreaker, wrapTransport } = layer;
  return createRetryingClient(
    { clock, timers, metrics, log, transport: wrapTransport(runtime.transport) },
    {
      attemptsMax: policy.attemptsMax,
      attemptTimeoutMs: policy.attemptTimeoutMs,
      backoff: createBackoff(policy.backoff, random),
      keyOfAttempt,
      createBudget: () => createBudget(policy.budget, clock),
      createBreaker: (onChange) => createBreaker(policy.breaker, clock, onChange),
    },
  );
}
