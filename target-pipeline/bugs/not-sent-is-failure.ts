/**
 * The circuit breaker is open, so the saga can't send a request, and the order fails. But an earlier attempt may have
 * been carried out before the breaker opened. An open breaker means only that this request was not sent. It says
 * nothing about earlier ones (circuit breakers: Nygard, "Release It!", 2007).
 */
import type { ClassifyCall } from '../saga/index.ts';
import type { Bug } from './bug.ts';

export const notSentIsFailure: Bug = {
  name: 'not-sent-is-failure',
  description:
    'A request that the circuit breaker or retry budget stops counts as failed, although an earlier attempt may have succeeded.',
  nemesis: 'latency:from=order:to=payment:responseMs=1500:durationMs=8000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => {
    const classifyCall: ClassifyCall = (result, verb) =>
      result.kind === 'not-sent'
        ? { kind: 'final', outcome: 'failed', hlc: undefined }
        : components.classifyCall(result, verb);
    return { ...components, classifyCall };
  },
};
