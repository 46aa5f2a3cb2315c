/**
 * The saga treats a request without a response as done ("fire and forget"). But a sender can't know that a message
 * arrived until it gets a response (the two generals problem; Gray, "Notes on Data Base Operating Systems", 1978).
 */
import type { ClassifyCall, Verb } from '../saga/index.ts';
import type { Bug } from './bug.ts';

const successOutcome: Readonly<Record<Verb, string>> = {
  reserve: 'reserved',
  release: 'released',
  capture: 'captured',
  refund: 'refunded',
};

export const unknownIsSuccess: Bug = {
  name: 'unknown-is-success',
  description:
    'A request whose response was lost counts as successful, so an order can be confirmed without a payment.',
  nemesis: 'error-burst:status=reset:from=order:to=payment:durationMs=8000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => {
    const classifyCall: ClassifyCall = (result, verb) =>
      result.kind === 'ambiguous'
        ? { kind: 'final', outcome: successOutcome[verb], hlc: undefined }
        : components.classifyCall(result, verb);
    return { ...components, classifyCall };
  },
};
