/**
 * Measures the capacity of the role that a fault will overload, on this machine, and calculates the load from it. For a
 * few seconds before the load, the harness saturates all nodes of the role at once, because they share the machine and
 * their stores.
 */

import { withDeadline } from '../../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { Calibration } from '../../../../nemesis/index.ts';
import { type Deployment, entryNamed, type Run } from '../../../runs/index.ts';
import { watchCpu } from './cpu-watch.ts';

export interface CalibratedLoad {
  readonly calibration: Calibration;
  /** Operations a second. */
  readonly ratePerSecond: number;
}

/**
 * Open requests to each node: more than the node handles at once, so that it is never idle, but too few to make it
 * reject any.
 */
const callsAtOnce = 32;
const rampUpMs = 1000;
const countedMs = 4000;
/** So that a node that refuses every call isn't called without a pause. */
const afterFailureMs = 100;

/** `undefined` when no fault of the run needs a calibration, or when the target defines no `work` for the role. */
export async function calibrateLoad(run: Run, deployment: Deployment): Promise<CalibratedLoad | undefined> {
  const { config, registry, target, workload, observer, clock, signal } = run;
  const needed = config.nemeses.flatMap(
    ({ name }) => entryNamed(registry.nemeses, 'nemesis', name).needs?.calibration?.(target) ?? [],
  )[0];
  const work = needed === undefined ? undefined : target.work?.[needed.role];
  if (needed === undefined || work === undefined) return undefined;
  observer.phase('calibrate');
  watchCpu(run);
  const urls = deployment.nodes
    .filter(({ role }) => role === needed.role)
    .map(({ name }) => deployment.addresses.get(name) ?? '');
  const { perSecond: capacityPerSecond, failure } = await measureCapacity(urls, work, clock, signal);
  if (capacityPerSecond === 0)
    throw new InfrastructureError(
      'deploy',
      `can't measure the capacity of ${needed.role}: none of the calls to it succeeded${failure === undefined ? '' : ` (${messageOf(failure)})`}`,
    );
  const perOperation = workload.callsPerOperation?.[needed.role];
  const wantedPerSecond = needed.offeredShare * capacityPerSecond;
  const ratePerSecond =
    config.rate ?? (perOperation === undefined ? workload.defaults.ratePerSecond : wantedPerSecond / perOperation);
  observer.note(
    `capacity of ${needed.role}: ${capacityPerSecond.toFixed(1)} calls/s; load: ${ratePerSecond.toFixed(1)} operations/s`,
  );
  return {
    ratePerSecond,
    calibration: {
      role: needed.role,
      capacityPerSecond,
      ...(perOperation === undefined ? {} : { offeredPerSecond: ratePerSecond * perOperation }),
    },
  };
}

/** How many calls a second all nodes together finish when more calls are always waiting. */
async function measureCapacity(
  urls: readonly string[],
  work: (url: string, signal: AbortSignal) => Promise<boolean>,
  clock: Run['clock'],
  signal: AbortSignal,
): Promise<{ readonly perSecond: number; readonly failure: unknown }> {
  const stop = new AbortController();
  let done = 0;
  let failure: unknown;
  const busy = async (url: string, ended: AbortSignal): Promise<void> => {
    while (!ended.aborted) {
      try {
        if (await work(url, ended)) done += 1;
      } catch (error) {
        // A node under this load may be too slow for the deadline of a call. Such a call is not done, but the others
        // still count.
        failure = error;
        await clock.sleep(afterFailureMs, ended).catch(() => undefined);
      }
    }
  };
  return withDeadline(signal, 2 * (rampUpMs + countedMs), async (deadline) => {
    deadline.addEventListener('abort', () => stop.abort(deadline.reason), { once: true });
    const callers = Promise.all(
      urls.flatMap((url) => Array.from({ length: callsAtOnce }, () => busy(url, stop.signal))),
    );
    const counted = async () => {
      await clock.sleep(rampUpMs, stop.signal);
      const [from, before] = [clock.now(), done];
      await clock.sleep(countedMs, stop.signal);
      return { perSecond: ((done - before) / (clock.now() - from)) * 1e9, failure };
    };
    try {
      return await counted();
    } finally {
      stop.abort(new Error('the capacity is known'));
      await callers;
    }
  });
}
