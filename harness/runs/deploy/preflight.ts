/** A mistake in the queries of a target would otherwise show only after the load. */
import { withDeadline } from '../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { Run } from '../run.ts';
import type { Deployment } from './deployment.ts';

/** A service may still be making its tables. */
const patienceMs = 10_000;
const attemptsMax = 20;

export async function preflight({ target, limits, clock, signal }: Run, { addresses }: Deployment): Promise<void> {
  const attempt = target.preflight;
  if (attempt === undefined) return;
  const pauseMs = Math.min(patienceMs, limits.healthyMs / 3) / attemptsMax;
  for (let number = 1; ; number++) {
    try {
      await withDeadline(signal, limits.healthyMs, (deadline) => attempt(addresses, deadline));
      return;
    } catch (cause) {
      signal.throwIfAborted();
      if (number === attemptsMax)
        throw new InfrastructureError(
          'deploy',
          `${target.name} can't be read: ${messageOf(cause)}`,
          'correct that part of the target',
          {
            cause,
          },
        );
    }
    await clock.sleep(pauseMs, signal);
  }
}
