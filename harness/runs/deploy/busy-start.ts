/**
 * A runtime such as the JVM connects to its database early, and then computes for many seconds before it listens. So
 * only a process that has come to rest can be taken for a worker that will never open its port.
 */
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { DeployOptions } from './options.ts';
import { overtimeFactor } from './overtime.ts';

const sampleMs = 200;
/** A start pauses too, as for the lock of its migrations. The longer it has computed, the longer a pause may be. */
const rest = { share: 1 / 4, msMax: 3000 };

/** Returns a function to poll, which tells whether this node is still busy with its start. */
export function watchBusyStart(
  { driver, now, healthyMs, awaitsSilent }: Pick<DeployOptions, 'driver' | 'now' | 'healthyMs' | 'awaitsSilent'>,
  node: string,
): () => Promise<boolean> {
  // A worker may also spin. This must end before the wait for all nodes does.
  const untilMs = msOf(now()) + 0.8 * healthyMs * (awaitsSilent ? overtimeFactor : 1);
  let [busyMs, restMs, sampledAtMs] = [0, 0, Number.NEGATIVE_INFINITY];
  return async () => {
    const nowMs = msOf(now());
    if (nowMs - sampledAtMs >= sampleMs) {
      sampledAtMs = nowMs;
      const isBusy = await driver.isComputing?.(node);
      if (isBusy) busyMs += sampleMs;
      restMs = Math.min(rest.msMax, Math.max(0, restMs + (isBusy ? -sampleMs : sampleMs)));
    }
    return nowMs < untilMs && restMs < Math.min(rest.msMax, rest.share * busyMs);
  };
}
