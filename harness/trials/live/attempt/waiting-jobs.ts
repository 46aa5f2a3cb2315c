/**
 * A job that still waits after the horizon may be delivered again much later, or never. Two experiments tell which: it
 * is made due, and another customer passes. If it waits even then, it is no excuse for missing work.
 */

import {
  type Change,
  isDeadJob,
  isNewRecord,
  isWaiting,
  minus,
  namesMoment,
  type Observation,
  sweepOf,
} from '../../../../checkers/effects/index.ts';
import { rowOf, withNames } from '../../../learn/index.ts';
import { readChanges } from './look.ts';
import type { Attempt, AttemptContext, Outcome } from './types.ts';

/** Those that no fault-free run leaves. */
export function waitingJobsIn(
  { masks }: AttemptContext,
  { learned }: Pick<Attempt, 'learned'>,
  changes: readonly Change[],
): readonly Change[] {
  const surplus = minus(masks.keyedEffectsOf(changes).filter(isWaiting), learned.states.at(-1) ?? []);
  return changes.filter(
    ({ is, table, key }) => is === 'added' && surplus.some((one) => one.table === table && one.key === key),
  );
}

export const storeOf = ({ table }: Pick<Change, 'table'>): string => table.split('/', 1).join();

/** Resolves with whether there was a time to set back. */
export async function makeDue(
  { instance }: AttemptContext,
  jobs: readonly Change[],
  changes: readonly Change[],
): Promise<boolean> {
  // A worker keeps such a job in memory until its time, and would then have it twice.
  if (jobs.some(({ cells }) => [...cells.keys()].some((column) => /\beta$/.test(column)))) return false;
  const ids = jobs.flatMap(({ key }) => key.match(/[\w-]{16,}/g) ?? []);
  const rows = changes
    .filter((one) => jobs.includes(one) || (one.is === 'added' && ids.some((id) => one.key.includes(id))))
    // The time of a dead job only says when its queue deletes it.
    .filter((one) => !isDeadJob(one));
  if ((await instance.system.state.age(rows.map((row) => ({ ...row, isJob: true })))) === 0) return false;
  const stores = jobs.filter((job) => sweepOf(job) === 'at a reconnect').map(storeOf);
  for (const store of new Set(stores)) await instance.disconnectWorkers(store);
  return true;
}

/** Could a clock still deliver it that the harness can't set? */
function hasHiddenClock(job: Change, wasMadeDue: boolean, hasNodeEnded: boolean): boolean {
  // Of a broker's message, only the proxies know.
  if (job.cells.size === 0 || [...job.cells.keys()].some(namesMoment)) return true;
  const sweep = sweepOf(job);
  if (sweep === 'at a reconnect') return !wasMadeDue || hasNodeEnded;
  // A worker that has ended is missed only after a while.
  return sweep === 'on a timer' || hasNodeEnded;
}

interface Waited extends Pick<Outcome, 'changes' | 'seen' | 'visit'> {
  readonly wasMadeDue: boolean;
  readonly hasNodeEnded: boolean;
}

/** Resolves with what is seen then, without that customer's effects. It is `seen` itself if none has come. */
export async function afterAnotherCustomer(
  context: AttemptContext,
  attempt: Attempt,
  waited: Waited,
): Promise<Observation> {
  const { instance, masks } = context;
  const { settler, clock, signal } = instance.system;
  const { visit, seen, wasMadeDue, hasNodeEnded } = waited;
  const usual = attempt.learned.states.at(-1) ?? [];
  const jobs = waitingJobsIn(context, attempt, waited.changes);
  // An application's own queue may note anywhere in its store when a job was taken.
  const isOwnTime = (one: Change): boolean =>
    sweepOf(one) === undefined &&
    jobs.map(storeOf).includes(storeOf(one)) &&
    [...one.cells].some(([column, value]) => value === '*' && !one.freshIds?.has(column));
  const hasLease = waited.changes.some(isOwnTime) || minus(seen.effects, usual).some(({ kind }) => kind === 'cache');
  // The fixtures of a test would remove the job.
  if (hasLease || visit.notice || visit.cleanUp || jobs.some((job) => hasHiddenClock(job, wasMadeDue, hasNodeEnded)))
    return seen;
  const other = await instance.seams.without(() => instance.visit(attempt.learned.name, { retries: false }));
  await instance.seams.without(async () => {
    await instance.settle();
    await settler.outlastTimers(clock.now(), signal);
  });
  const changes = withNames((await readChanges(context, attempt, visit)).changes, other.ids);
  const both = masks.effectsOf(changes);
  const isServed = minus(usual.filter(isNewRecord), minus(both, seen.effects)).length === 0;
  if (jobs.every((job) => changes.some((one) => rowOf(one) === rowOf(job))))
    return isServed ? { ...seen, isJobStuck: true } : { ...seen };
  // A topic counts once, and a number that both have moved can't be taken apart.
  const ofOther = usual.filter(({ kind }) => kind !== 'topic');
  return minus(ofOther, both).length === 0 ? { ...seen, effects: minus(both, ofOther) } : { ...seen };
}
