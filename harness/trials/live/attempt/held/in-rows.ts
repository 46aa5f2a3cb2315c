/**
 * Work that a queue holds in the rows of a store. The job of a killed worker stays claimed until a reaper frees it.
 * Ageing ends the lease, but the reaper's timer is in memory, and may be slower than any horizon.
 */
import { type Change, formsOn, isAmong, isDeadJob, sweepOf } from '../../../../../checkers/effects/index.ts';
import { type Instance, type Learned, leasesIn } from '../../../../learn/index.ts';
import { pausePointsIn, type RankedPoint } from '../../../../plan/index.ts';
import type { Held } from '../../../../system/index.ts';
import type { Assessed, AttemptContext } from '../types.ts';

/** Where the services' background work for this journey may be paused. The most telling first. */
export const pausePointsOf = ({ nodesOf, system }: Instance, { seams }: Learned): readonly RankedPoint[] =>
  pausePointsIn(seams, (role) => nodesOf(role) > 0 && !system.state.stores.includes(role));

/** The leases of a customer's rows that are in mid-work. One that is done or has failed keeps its time too. */
export function claimsIn(
  { instance, changeLog }: AttemptContext,
  learned: Learned,
  { seen, changes }: Pick<Assessed, 'seen'> & { readonly changes: readonly Change[] },
): readonly Held[] {
  const claiming = pausePointsOf(instance, learned).flatMap(({ opening }) =>
    opening.flatMap((one) => one.record ?? []),
  );
  const passing = formsOn(learned.path).filter((form) => !isAmong(form, learned.states.at(-1) ?? []));
  return seen.effects
    .filter((effect) => isAmong(effect, passing))
    .flatMap(({ table }) => changes.filter((row) => row.table === table))
    .flatMap((row) =>
      leasesIn(changeLog.latest, row, claiming).map(
        (lease): Held => ({ table: lease, key: row.key, due: 'by a reaper' }),
      ),
    );
}

/** `waiting`: the rows of queues that no run without faults leaves. */
export const jobsIn = (waiting: readonly Change[]): readonly Held[] =>
  waiting.flatMap((job): Held | [] =>
    sweepOf(job) === 'on a timer' && !isDeadJob(job) ? { table: job.table, key: job.key, due: 'by a reaper' } : [],
  );
