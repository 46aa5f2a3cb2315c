/**
 * One failure that leaks a pooled connection does no harm, so it is made for one customer after another. The size of
 * the pool is unknown. It goes on for as long as each failure strands one more connection: that stays open, and no
 * later customer uses it. A pool without a leak shows that within two customers, or one round through its connections.
 */
import { failureKinds, type PlannedFailure } from '../../logic/index.ts';
import { makeAttempt } from './attempt.ts';
import { recordLate } from './late.ts';
import type { AttemptContext, TrialAttempt } from './types.ts';

/** More than PostgreSQL's usual limit, and than the largest usual pool. */
const failuresMax = 110;

/** Resolves with why the failure never came. What it leaves of each customer is the matter of other trials. */
export async function failRepeatedly(context: AttemptContext, attempt: TrialAttempt): Promise<string | undefined> {
  const { plane } = context.instance.system;
  const [{ seam }] = attempt.trial.planned as [PlannedFailure];
  const planned = failureKinds.flatMap((kind) => (kind.name === 'error' ? { kind, seam } : []));
  const once = { learned: attempt.learned, trial: { ...attempt.trial, planned }, retries: false, isUnjudged: true };
  /** By connection: the number of the customer who got the error on it. */
  const failed = new Map<number, number>();
  let customer = 0;
  const stop = plane.onTraffic(({ connection = 0, faults }) => {
    if (faults.includes('error-injected')) failed.set(connection, customer);
    else if (failed.get(connection) !== customer) failed.delete(connection);
  });
  try {
    for (let stranded = 0; customer < failuresMax; customer += 1) {
      const { missed, late, mistake } = await makeAttempt(context, once);
      recordLate(context, late);
      if (missed !== undefined) return customer === 0 ? missed : undefined;
      const now = [...failed.keys()].filter(plane.isConnected).length;
      if (now <= stranded || mistake !== undefined) break;
      stranded = now;
    }
    return undefined;
  } finally {
    stop();
  }
}
