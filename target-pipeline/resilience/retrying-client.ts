/**
 * The saga's client for the payment and inventory services. It is the only layer that retries, because retries at
 * several layers multiply.
 *
 * A call consists of one or more attempts, and each attempt is one request. The call ends with the first final
 * response, after the last attempt, at the deadline, when the retry budget or the circuit breaker refuses an attempt,
 * or when its signal is aborted. If an attempt may have had an effect, the outcome is `ambiguous`. That is not a
 * failure: the caller must repeat the call later with the same key.
 */

import { defined } from '../runtime/defined.ts';
import type { Runtime } from '../runtime/index.ts';
import type { Backoff } from './backoff.ts';
import { type BreakerState, breakerStateNumber, type CircuitBreaker } from './circuit-breaker.ts';
import { deadlineHeader, deadlineHeaderValue, deadlineIn, remainingMs } from './deadline.ts';
import { idempotencyKeyHeader } from './idempotency.ts';
import { type AttemptOutcome, outcomeOfError, outcomeOfResponse } from './outcome.ts';
import type { RetryBudget } from './retry-budget.ts';

export interface ServiceCall {
  readonly service: string;
  /** The kind of request, such as `release`. */
  readonly endpoint: string;
  /** Base URLs of the service's nodes. The first attempt goes to the first one, and each retry to the next. */
  readonly urls: readonly string[];
  readonly method: string;
  /** With a leading slash, percent-encoded. */
  readonly path: string;
  /** Sent as JSON, with exactly the same bytes in every attempt. */
  readonly body: unknown;
  readonly idempotencyKey: string;
  /** Sent in addition to the client's own. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Fencing token of the leader that makes the call. The receiver refuses it once it has seen a newer token in the same
   * scope.
   */
  readonly fence: { readonly scope: string; readonly token: number };
  /** Time for all attempts together, in milliseconds from now. */
  readonly deadlineMs: number;
  /**
   * How many calls the saga has made for this step before. If there were any, the first attempt also counts as a retry.
   */
  readonly round: number;
  readonly signal?: AbortSignal;
}

/**
 * The outcome of a call:
 * - `answered`: the receiver has decided, and this is its final response.
 * - `ambiguous`: an attempt may have had its effect, or may still have it later.
 * - `not-sent`: no attempt of this call had an effect, or will have one later. Calls of earlier rounds may have had
 *   one.
 */
export type CallOutcome =
  | { readonly kind: 'answered'; readonly status: number; readonly body: string }
  | { readonly kind: 'ambiguous'; readonly reason: string }
  | { readonly kind: 'not-sent'; readonly reason: string };

export interface RetryingClient {
  call(call: ServiceCall): Promise<CallOutcome>;
}

/**
 * A service has one retry budget, and a circuit breaker for each endpoint. With one breaker for all, requests that
 * can't succeed yet would take every probe, and keep it open for the others too.
 */
interface Guards {
  readonly budget: RetryBudget;
  readonly breakers: Map<string, CircuitBreaker>;
}

/** Returns the idempotency key of an attempt. Seeded bugs replace this function. */
export type KeyOfAttempt = (context: {
  readonly planned: string;
  readonly attempt: number;
  readonly round: number;
  readonly token: number;
}) => string;

/** Uses the same key for every attempt, round and leader, so that the receiver recognizes a repeated request. */
export const plannedKey: KeyOfAttempt = ({ planned }) => planned;

export interface RetryingClientOptions {
  readonly attemptsMax: number;
  /** After this time without a response, the client gives up the attempt and retries at the next node. */
  readonly attemptTimeoutMs: number;
  readonly backoff: Backoff;
  readonly keyOfAttempt: KeyOfAttempt;
  readonly createBudget: () => RetryBudget;
  readonly createBreaker: (onChange: (from: BreakerState, to: BreakerState) => void) => CircuitBreaker;
}

export function createRetryingClient(
  runtime: Pick<Runtime, 'clock' | 'timers' | 'transport' | 'metrics' | 'log'>,
  options: RetryingClientOptions,
): RetryingClient {
  const { clock, timers, transport, metrics, log } = runtime;
  const { attemptsMax, attemptTimeoutMs, backoff, keyOfAttempt, createBudget, createBreaker } = options;
  const retriesTotal = metrics.counter('retries_total', 'Retries sent.', ['service']);
  const retriesDenied = metrics.counter('retries_denied_total', 'Retries that the retry budget did not allow.', [
    'service',
  ]);
  const budgetAvailable = metrics.gauge('retry_budget_available', 'Retries that the retry budget would allow now.', [
    'service',
  ]);
  const breakerState = metrics.gauge('breaker_state', 'Circuit breaker: 0 closed, 1 half-open, 2 open.', ['service']);
  const guardsByService = new Map<string, Guards>();

  metrics.beforeExpose(() => {
    for (const [service, { budget, breakers }] of guardsByService) {
      budgetAvailable.set(budget.available(), { service });
      breakerState.set(Math.max(...[...breakers.values()].map((one) => breakerStateNumber[one.state()])), { service });
    }
  });

  function guardsOf({ service, endpoint }: ServiceCall): { budget: RetryBudget; breaker: CircuitBreaker } {
    const guards: Guards = guardsByService.get(service) ?? { budget: createBudget(), breakers: new Map() };
    guardsByService.set(service, guards);
    const breaker =
      guards.breakers.get(endpoint) ??
      createBreaker((from, to) => log.warn('breaker.changed', { service, endpoint, from, to }));
    guards.breakers.set(endpoint, breaker);
    return { budget: guards.budget, breaker };
  }

  async function call(request: ServiceCall): Promise<CallOutcome> {
    const guards = guardsOf(request);
    const deadline = deadlineIn(request.deadlineMs, clock);
    const body = JSON.stringify(request.body);
    let mayHaveEffect = false;
    const stop = (reason: string): CallOutcome => ({ kind: mayHaveEffect ? 'ambiguous' : 'not-sent', reason });
    let lastFailure = '';

    for (let attempt = 1; ; attempt++) {
      const leftMs = remainingMs(deadline, clock);
      // The deadline header has whole milliseconds, so less than 1 ms would be sent as 0.
      if (leftMs < 1) return stop(`no time left before attempt ${attempt}${lastFailure}`);
      if (request.signal?.aborted === true) return stop(`told to stop before attempt ${attempt}${lastFailure}`);
      const reportResult = guards.breaker.tryRequest();
      if (reportResult === undefined)
        return stop(`the circuit breaker of ${request.service} does not let attempt ${attempt} through${lastFailure}`);
      const isFirst = attempt === 1 && request.round === 0;
      if (!isFirst) {
        if (!guards.budget.tryRetry()) {
          reportResult('unknown');
          retriesDenied.inc({ service: request.service });
          return stop(
            `the retry budget of ${request.service} does not allow attempt ${attempt} of round ${request.round}${lastFailure}`,
          );
        }
        retriesTotal.inc({ service: request.service });
      }

      const url = request.urls[(attempt - 1) % request.urls.length] as string;
      const sentAtMs = clock.monotonicMs();
      const outcome = await send(request, url + request.path, body, attempt, Math.min(leftMs, attemptTimeoutMs)).catch(
        (bug: unknown) => {
          reportResult('unknown');
          throw bug;
        },
      );
      reportResult(outcome.breakerResult);
      if (isFirst && outcome.sent) guards.budget.recordFirstAttempt(sentAtMs);
      if (outcome.kind === 'final') return { kind: 'answered', status: outcome.status, body: outcome.body };
      if (outcome.kind === 'unknown') mayHaveEffect = true;
      lastFailure = `; attempt ${attempt}: ${outcome.reason}`;
      if (!outcome.retryable || attempt >= attemptsMax) return stop(`attempt ${attempt}: ${outcome.reason}`);

      const waitMs = Math.max(backoff(attempt), outcome.retryAfterMs);
      if (waitMs >= remainingMs(deadline, clock))
        return stop(
          `the wait of ${Math.ceil(waitMs)} ms before the next attempt would outlast the deadline${lastFailure}`,
        );
      // The signal ends this wait early. The start of the loop then stops the call.
      await timers.sleep(waitMs, request.signal).catch(() => undefined);
    }
  }

  async function send(
    request: ServiceCall,
    url: string,
    body: string,
    attempt: number,
    deadlineMs: number,
  ): Promise<AttemptOutcome> {
    const { method, idempotencyKey, round, fence, signal } = request;
    const headers = {
      ...request.headers,
      'content-type': 'application/json',
      [idempotencyKeyHeader]: keyOfAttempt({ planned: idempotencyKey, attempt, round, token: fence.token }),
      'x-attempt': String(attempt),
      'x-retry-round': String(round),
      'x-fencing-scope': fence.scope,
      'x-fencing-token': String(fence.token),
      [deadlineHeader]: deadlineHeaderValue(deadlineMs),
    };
    try {
      const response = await transport.request({ url, method, headers, body, deadlineMs, ...defined({ signal }) });
      return outcomeOfResponse(response, () => clock.wallMs());
    } catch (error) {
      return outcomeOfError(error);
    }
  }

  return { call };
}
