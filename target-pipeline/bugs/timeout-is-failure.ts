import type { ClassifyCall } from '../saga/index.ts';
import type { Bug } from './bug.ts';

const failed = { kind: 'final', outcome: 'failed', hlc: undefined } as const;

export const timeoutIsFailure: Bug = {
  name: 'timeout-is-failure',
  description: 'A request that timed out counts as failed, so an order is rejected although its payment was captured.',
  // If the leader changes, the new one sends the same requests again. The latency lasts long enough that these time out
  // too.
  nemesis: 'latency:from=order:to=payment:responseMs=3500:durationMs=9000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => {
    const classifyCall: ClassifyCall = (result, verb) =>
      result.kind === 'ambiguous' ? failed : components.classifyCall(result, verb);
    return { ...components, classifyCall };
  },
};
