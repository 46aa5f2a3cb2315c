/**
 * A script that polls for its order waits for the system to recover, as a real customer would. If the harness ended it
 * at its usual deadline, the steps that it has not sent yet would look like the system's failure.
 */

import { isRead } from '../../../core/evidence/steps.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Run } from '../../runs/index.ts';

/** A script that never gives up is ended after this time. */
const pollingMsMax = 120_000;
/** Between two polls of a script that backs off. */
const gapMsMax = 8000;

/** Returns `isSpared` of an `Execution`. A deadline that the user has stated holds in any case. */
export function watchPolling({ links, clock, config }: Run): (elapsedMs: number) => boolean {
  let polledAt = Number.NEGATIVE_INFINITY;
  const seen = new Set<string>();
  links.onTraffic(({ from, name = '', path, receivedAt, loadedAs }) => {
    if (from !== clients || loadedAs !== undefined || !isRead(name)) return;
    if (seen.has(path)) polledAt = receivedAt;
    seen.add(path);
  });
  return (elapsedMs) =>
    config.opDeadlineMs === undefined && elapsedMs < pollingMsMax && msOf(clock.now() - polledAt) < gapMsMax;
}
