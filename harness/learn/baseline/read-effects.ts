/** What a plain read changes, such as a log of requests or the time when a session was last seen. */

import {
  type Change,
  type Form,
  isNewRecord,
  isOutside,
  minus,
  suspectsIn,
  withoutPolls,
} from '../../../checkers/effects/index.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Reads, Visit } from '../../customers/index.ts';
import { learningCalmMs } from '../../runs/index.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';
import { type UsualReads, unanswered } from './usual-reads.ts';
import { awaitCalm } from './waits.ts';

/** It is a long poll, and would make every trial wait. */
const slowMs = 3000;

/** Of a changed row its columns, otherwise its table. */
export const namesOf = ({ table, is, cells }: Form): readonly string[] =>
  is === 'changed' ? [...cells.keys()].map((column) => `${table}.${column}`) : [table];

/** Resolves with what `read` has changed. The system must be calm. */
export async function changesBy(
  { instance, changeLog, progress }: LearningContext,
  read: () => Promise<unknown>,
): Promise<readonly Change[]> {
  const { activity } = instance.system.settler;
  progress?.show("repeating the journey's reads");
  await activity.ownReads.learnEchoes(async () => {
    await instance.seams.without(read);
    activity.markChanged();
    await awaitCalm(instance, learningCalmMs.warm, { mayBeReadOnly: true });
  });
  return changeLog.take();
}

/**
 * Sends each read, and asks the check, for two customers whose work is done. What changes both times is the read's
 * doing. If its name suggests bookkeeping too, it is no longer compared. Resolves with the other tables and columns.
 */
export async function learnReadEffects(
  context: LearningContext,
  usual: UsualReads,
  customers: readonly { readonly visit: Visit; readonly reads: Reads }[],
  paced: CleanRun | undefined,
): Promise<{ readonly bookkeeping: readonly string[]; readonly suspected: readonly string[] }> {
  const { masks, instance } = context;
  const { clock, settler } = instance.system;
  const ofWrites = new Set(paced === undefined ? [] : changedByWrites(context, paced).flatMap(namesOf));
  const changed: Change[] = [];
  const twice = async (read: (customer: (typeof customers)[number]) => Promise<unknown>): Promise<Change[]> => {
    const runs: (readonly Change[])[] = [];
    for (const customer of customers) runs.push(await changesBy(context, () => read(customer)));
    const isInAll = (name: string): boolean => runs.every((run) => run.flatMap(namesOf).includes(name));
    return runs.flat().filter((change) => namesOf(change).every(isInAll));
  };
  for (const name of usual.names) {
    const tookMs: number[] = [];
    const changes = await twice(async ({ reads }) => {
      const request = reads.requests.get(name);
      const beganAt = clock.now();
      if (request !== undefined) await reads.send(request);
      tookMs.push(msOf(clock.now() - beganAt));
    });
    const effects = masks.effectsOf(changes);
    const suspects = suspectsIn(effects);
    // As a link that places an order.
    const written = effects.find(
      (one) => isOutside(one) || (isNewRecord(one) && !ofWrites.has(one.table) && !suspects.includes(one.table)),
    );
    if (written !== undefined) usual.leaveOut(name, `each such request adds to ${written.table}`);
    else changed.push(...changes);
    if (Math.min(...tookMs) > slowMs) usual.leaveOut(name, unanswered.slowly);
  }
  if (settler.activity.ownReads.haveHappened && customers.some(({ visit }) => visit.check !== undefined))
    changed.push(...(await twice(async ({ visit }) => visit.check?.())));
  for (const name of changed.flatMap(namesOf)) usual.changed.add(name);

  // A stale key of a cache is harm, whoever has filled it.
  const effects = masks.effectsOf(changed).filter((one) => one.kind !== 'cache' && !isOutside(one));
  const names = [...new Set(effects.flatMap(namesOf))].filter((name) => !masks.isNamed(name));
  const suspects = suspectsIn(effects);
  const isBookkeeping = (name: string): boolean => suspects.some((one) => `${name}.`.startsWith(`${one}.`));
  const bookkeeping = names.filter(isBookkeeping);
  masks.leaveOut(bookkeeping);
  return { bookkeeping, suspected: names.filter((name) => !isBookkeeping(name) && ofWrites.has(name)) };
}

/**
 * Comes after a read. A service may count in memory what only a repeated read does, such as a hit of its cache, and
 * write that during the next trial. Resolves with the columns that no journey writes and that change within a horizon.
 */
export async function learnLateCounts({
  instance,
  changeLog,
  masks,
  progress,
}: LearningContext): Promise<readonly string[]> {
  const { settler, clock, signal } = instance.system;
  progress?.show('watching for delayed effects of reads (--horizon)');
  await settler.outlastTimers(clock.now(), signal);
  await instance.settle();
  const changes = masks.compared(await changeLog.take()).filter(({ is }) => is === 'changed');
  const names = [...new Set(changes.flatMap(namesOf))].filter((name) => !masks.isWritten(name) && !masks.isNamed(name));
  masks.leaveOut(names);
  return names;
}

function changedByWrites({ masks }: LearningContext, { visit, earlier, changes }: CleanRun): readonly Form[] {
  const states = [...earlier, changes].map((state) => masks.effectsOf(state));
  return withoutPolls(visit.steps).flatMap(({ name }, at) =>
    isRead(name) ? [] : minus(states[at + 1] ?? [], states[at] ?? []),
  );
}
