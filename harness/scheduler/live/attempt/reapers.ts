/**
 * The job of a killed worker stays claimed until the queue's reaper frees it. Ageing ends the lease, but the reaper's
 * timer is in memory, and may be slower than any horizon. Only waiting tells such a queue from one that has no reaper.
 */
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import {
  type Change,
  formsOn,
  type Instance,
  isAmong,
  type Learned,
  leasesIn,
  type Observation,
  pausePointsIn,
  type RankedPoint,
} from '../../../baseline/index.ts';
import { formatDuration } from '../../../config/index.ts';
import type { AttemptContext } from './types.ts';

const betweenLooksMs = 2000;

/** Where the services' background work for this journey may be paused. The most telling first. */
export const pausePointsOf = ({ nodesOf, system }: Instance, { seams }: Learned): readonly RankedPoint[] =>
  pausePointsIn(seams, (role) => nodesOf(role) > 0 && !system.state.stores.includes(role));

/** The leases of a customer's rows that are in mid-work. One that is done or has failed keeps its time too. */
export function claimsIn(
  { instance, changeLog, load, lasting }: AttemptContext,
  learned: Learned,
  { effects }: Observation,
  changes: readonly Change[],
): readonly string[] {
  if (load === undefined) return [];
  const claiming = pausePointsOf(instance, learned).flatMap(({ opening }) =>
    opening.flatMap((one) => one.record ?? []),
  );
  const passing = formsOn(learned.path).filter((form) => !isAmong(form, learned.states.at(-1) ?? []));
  return effects
    .filter((effect) => isAmong(effect, passing))
    .flatMap(({ table }) => changes.filter((row) => row.table === table))
    .flatMap((row) => leasesIn(changeLog.latest, row, claiming))
    .filter((lease) => !lasting.has(`claim ${lease}`));
}

/** Resolves with whether they were freed. A lease that has outlasted one wait gets no other. */
export async function awaitReaper(
  { instance, recorder, load, lasting }: AttemptContext,
  claims: readonly string[],
  look: () => Promise<readonly string[]>,
): Promise<boolean> {
  if (load === undefined || claims.length === 0) return false;
  const { clock, signal } = instance.system;
  const [leases, limit] = [[...new Set(claims)].join(', '), formatDuration(load.reaperMs)];
  const text = `a job is still claimed (${leases}); waiting at most ${limit} for a reaper to free it`;
  recorder.announce({ name: text, text });
  for (const until = clock.now() + nsOf(load.reaperMs); clock.now() < until; ) {
    await recorder.timesheet.during('horizon', () => clock.sleep(betweenLooksMs, signal), 'waiting for a reaper');
    if ((await look()).length === 0) return true;
  }
  for (const lease of claims) lasting.add(`claim ${lease}`);
  recorder.notice(
    `no reaper has freed the claim in ${leases} within ${limit}; if yours is slower, set --budget above twice its period`,
  );
  return false;
}
