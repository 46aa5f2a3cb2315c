/**
 * One failure that leaks a pooled connection does no harm, so it is made for one customer after another. The size of
 * the pool is unknown. It goes on for as long as each failure strands one more connection: that stays open, and no
 * later customer uses it. A pool without a leak shows that within two customers, or one round through its connections.
 */
import { failureKinds, type PlannedFailure } from '../../../../plan/index.ts';
import { visitUnderFailures } from '../inject.ts';
import { outcomeOf, type Task } from '../task.ts';
import type { AttemptContext, TrialAttempt } from '../types.ts';
import type { AttemptKind } from './kind.ts';

/** The customer who is judged comes after those failures, and meets none. */
export const leak: AttemptKind = {
  isFor: ({ trial }) => trial?.planned[0]?.kind.isRepeated === true,
  leadIn: failRepeatedly,
  visit: ({ instance }, { learned, retries }) => visitUnderFailures(instance, learned, [], retries),
  isReadBack: false,
};

/** More than PostgreSQL's usual limit, and than the largest usual pool. */
const failuresMax = 110;

/** Returns why the failure never came. What it leaves of each customer is the matter of other trials. */
async function* failRepeatedly(context: AttemptContext, attempt: TrialAttempt): Task<string | undefined> {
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
      const { missed, mistake } = yield* outcomeOf({ ...once, purpose: 'lead-in' });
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
