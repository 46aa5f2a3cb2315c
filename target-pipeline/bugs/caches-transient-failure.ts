/**
 * The node stores every response under its idempotency key, like a memoized promise that keeps a rejection. But a 503
 * is not an outcome: when it is repeated for ever, a short failure becomes permanent. (Airbnb's payments classify every
 * error as retryable or not for this reason: Chew, "Avoiding Double Payments in a Distributed Payments System", 2019.)
 */
import type { KeyGuard } from '../resilience/index.ts';
import type { OutgoingResponse } from '../runtime/port.ts';
import type { Bug } from './bug.ts';

function storeEveryResponse(): KeyGuard {
  const responses = new Map<string, Promise<OutgoingResponse>>();
  return (key, work) => {
    const response = responses.get(key) ?? work();
    responses.set(key, response);
    return response;
  };
}

export const cachesTransientFailure: Bug = {
  name: 'caches-transient-failure',
  description:
    'A payment node repeats its first response to an idempotency key for ever, even if that response was a 503.',
  nemesis: 'error-burst:from=payment:to=replica:kind=:durationMs=8000',
  workload: 'orders',
  // The burst outlasts all attempts of a request, so that the request fails on both payment nodes. There is only one
  // burst, and there are few orders. With many orders, the retry budget would allow so few retries that the orders
  // looked slow, not stuck.
  settings: { rate: '10', 'nemesis-interval': '30s' },
  caughtBy: 'saga',
  apply: (components) => ({ ...components, guardKeys: storeEveryResponse }),
};
