/**
 * One request of a periodic job fails while no customer is there. The job must come again, and the next customer must
 * be served as usual.
 */
import { whyUnproven } from '../../../../../core/evidence/faults.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf, nsOf } from '../../../../../core/util/nanoseconds.ts';
import { defaults } from '../../../../config/index.ts';
import type { Instance, NodeEnd } from '../../../../learn/index.ts';
import { type PeriodicJob, type PlannedTrial, promptJobMs } from '../../../../plan/index.ts';
import { type Injected, type JobState, visitUnderFailures } from '../inject.ts';
import { readLateChanges } from '../late.ts';
import { seeTimers } from '../timers.ts';
import type { AttemptContext } from '../types.ts';
import type { AttemptKind } from './kind.ts';

/** A process that the error ends has done so by then. */
const exitMs = 1500;
const lookMs = 50;

export const periodic: AttemptKind = {
  isFor: ({ trial }) => trial?.job !== undefined,
  visit(context, { learned, trial, retries, mode }) {
    const { instance } = context;
    return failOnce(context, trial as PlannedTrial, mode === 'watched', async () => {
      instance.system.settler.activity.markChanged();
      // A node that has ended is started again first.
      await instance.settle();
      return visitUnderFailures(instance, learned, [], retries);
    });
  },
  armsFaults: true,
};

export async function waitUntil({ system }: Instance, isOver: () => boolean, limitMs = Infinity): Promise<void> {
  const { clock, signal } = system;
  for (const beganAt = clock.now(); !isOver() && msOf(clock.now() - beganAt) < limitMs;)
    await clock.sleep(lookMs, signal);
}

/** `isWatched`: it waits for the return of a slow job too. */
async function failOnce(
  context: AttemptContext,
  { job: given, failures: [failure], nemesis }: PlannedTrial,
  isWatched: boolean,
  visit: () => Promise<Injected>,
): Promise<Injected> {
  const { instance, recorder } = context;
  const { clock, settler, ends, arm } = instance.system;
  const [job, { from, to, request } = { from: '', to: '', request: '' }] = [given as PeriodicJob, failure?.seam];
  const armedAt = clock.now();
  let hit: { readonly node: string; readonly at: number; readonly ends: number; isBack(): boolean } | undefined;
  const { id, heal } = arm(
    { name: 'lost-request' },
    {
      description: `${from}->${to} ${request}`,
      covers: (edge) => instance.roleOf(edge.from) === from && instance.roleOf(edge.to) === to,
      matches(view) {
        if (settler.activity.background.signatureOf(view) !== job.signature) return false;
        const node = view.edge.from;
        hit = { node, at: clock.now(), ends: ends.length, isBack: instance.periods.watchForReturn(job, node) };
        return true;
      },
      counts: () => true,
      nth: 1,
      times: 1,
    },
    nemesis,
  );
  // An earlier fault may have made it back off, or wait for a lease.
  const comesWithinMs = 2 * job.everyMs + settler.horizonMs;
  await waitUntil(instance, () => hit !== undefined, comesWithinMs);
  const missed = whyUnproven(await heal());
  if (hit === undefined)
    return { ...(await visit()), missed: 'it has not come again by itself, so it is no periodic job', isNoJob: true };
  const { node, at, ends: earlierEnds, isBack } = hit;
  // What has changed during so long a wait is the late work of other trials.
  if (msOf(at - armedAt) > promptJobMs) await readLateChanges(context);

  let stoppedAt = Number.POSITIVE_INFINITY;
  const endOfNode = (): NodeEnd | undefined => ends.slice(earlierEnds).find((end) => end.node === node);
  const stateOf = (): JobState => {
    if (isBack()) return 'back';
    return (endOfNode()?.at ?? clock.now()) > stoppedAt ? 'stopped' : endOfNode() ? 'cut off' : 'awaited';
  };
  const isClear = (): boolean => stateOf() !== 'awaited';
  const isAwaited = isWatched || job.everyMs <= promptJobMs;
  await waitUntil(instance, isClear, isAwaited ? comesWithinMs : exitMs);
  const visited = await visit();
  // The time counts from the customer, since some jobs send nothing without one, as the flush of a counter. And a job
  // may pause after an error for longer than the horizon, or a leader that has stepped down may wait for its own lease.
  const timersMs = isClear() ? 0 : await seeTimers(context);
  stoppedAt = clock.now() + nsOf(Math.max(comesWithinMs, timersMs, defaults.recoverWithinMs));
  if (isAwaited && !isClear()) {
    const text = `${from} has not sent ${request} since it failed; waiting for it to come again`;
    recorder.announce({ name: text, text });
    await waitUntil(instance, isClear);
    settler.activity.markChanged();
  }
  const end = endOfNode();
  const stoppedJob =
    end?.how === 'died'
      ? `${from} exits when its periodic ${request} fails once, and has no restart policy`
      : stateOf() === 'stopped'
        ? `${from} never sends its periodic ${request} again after one failure`
        : undefined;
  return {
    ...visited,
    faults: [id],
    besides: `to make it fail, the harness reset the connection from ${from} to ${to}`,
    ...defined({ missed, stoppedJob }),
    ...(!isClear() && { jobState: stateOf }),
  };
}
