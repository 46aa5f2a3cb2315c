/**
 * Tools that keep requests between services safe: bounded retries, circuit breakers, load shedding, deadlines and
 * idempotency keys.
 */
export * from './backoff.ts';
export * from './circuit-breaker.ts';
export * from './deadline.ts';
export * from './idempotency.ts';
export * from './load-shedder.ts';
export * from './policy.ts';
export { inPreferredOrder } from './preference.ts';
export * from './retry-budget.ts';
export * from './retrying-client.ts';
