/**
 * `pause-leader` for a target that doesn't describe its leader. The leader is then whichever node does background work:
 * an elected one, the holder of a lock, or the owner of one job. The explorer makes the same pause.
 */
import type { ObservedVariant } from '../nemesis.ts';
import { millisecondsOf } from '../options.ts';
import { NoLeader } from '../targets.ts';
import { type PauseOptions, pauseAtWork } from './pause-at-work.ts';

export type { BackgroundWork } from './background-work.ts';
export { holdForPoll } from './hold-for-poll.ts';
export type { Aftermath, EndedLease, Holding, Leases, LeaseWatch } from './lease.ts';
export { pauseAtWork } from './pause-at-work.ts';
export { isClaimed, isLike, isLocked, type Job, type JobRequest, type PausePoint } from './work.ts';

const horizonsUntilGivingUp = 3;
/** Nobody knows the lease. The schedule assumes a short one, and leaves out the faults for which no time is left. */
const shortPauseMs = 3000;
/** At a low rate, the next customer may take a while. */
const catchMsMin = 10_000;

/**
 * `leaseMs`: how long earlier takeovers of the job took, for a pause in a transaction. If no successor has come after
 * several such times, a row lock keeps it away.
 */
export function pauseTimesOf(
  horizonMs: number,
  leaseMs = Number.POSITIVE_INFINITY,
): Pick<PauseOptions, 'catchMs' | 'horizonMs' | 'giveUpMs'> {
  const leasesMs = 3 * leaseMs + shortPauseMs;
  return {
    catchMs: Math.max(catchMsMin, 2 * horizonMs),
    horizonMs: Math.min(horizonMs, leasesMs),
    giveUpMs: Math.min(horizonsUntilGivingUp * horizonMs, leasesMs),
  };
}

export const pauseWorker: ObservedVariant = {
  unless: 'leader',
  ignores: ['heldKeys', 'restartReplicas'],
  create({ horizonMs }) {
    const { catchMs, giveUpMs } = pauseTimesOf(horizonMs);
    return {
      needs: { backgroundWork: true, patienceMs: catchMs + giveUpMs },
      typicalDurationMs: (_target, options) => shortPauseMs + millisecondsOf(options, 'holdMs', { default: 0 }),
      async inject(fault, context, signal) {
        const work = context.target.backgroundWork;
        // The id decides and not the seed, so that every run begins with the most telling point.
        const turn = Math.max(1, Number(/\d+$/.exec(fault.id)?.[0] ?? 1)) - 1;
        const point = work?.points[turn % work.points.length];
        if (work === undefined || point === undefined) throw new NoLeader('no background work is known');
        const holdMs = millisecondsOf(fault.options, 'holdMs', { default: 0 });
        const lease = await work.leases?.open();
        return pauseAtWork(fault, { work, lease, point, catchMs, horizonMs, giveUpMs, holdMs }, context, signal);
      },
    };
  },
};
