/**
 * Finds the GETs of a journey that write, such as the link that confirms an order. Sent again after a trial, one would
 * do the work of a customer who gave up before it. It may write only the first time, so only the journey shows it.
 */

import {
  type Change,
  isOutside,
  isRecord,
  leavingOut,
  namesTrace,
  suspectsIn,
  withColumns,
  withoutCodes,
  withoutPolls,
} from '../../../checkers/effects/index.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { clients } from '../../../nemesis/index.ts';
import { isDurable, type SeenSeam } from '../../plan/index.ts';
import type { Masks } from '../effects/index.ts';
import { rowOf } from '../instance/index.ts';
import type { CleanRun, FaultFreeRuns } from './clean-run.ts';
import { namesOf } from './read-effects.ts';
import { hasSameName } from './seam-context.ts';

/** By the name of the read, a table that it has written in every run. `isUnproxied`: its writes would be no seams. */
export function writingReads(
  masks: Masks,
  { plain, paced }: Pick<FaultFreeRuns, 'plain' | 'paced'>,
  isUnproxied: (table: string) => boolean,
): ReadonlyMap<string, string> {
  const [first = [], ...others] = paced.map((run) => new Map(writesIn(masks, run, [...plain, ...paced], isUnproxied)));
  return new Map([...first].filter(([name]) => others.every((run) => run.has(name))));
}

function writesIn(
  masks: Masks,
  run: CleanRun,
  all: readonly CleanRun[],
  isUnproxied: (table: string) => boolean,
): [string, string][] {
  const states = [...run.earlier, run.changes].map((state) => masks.compared(state));
  const steps = withoutPolls(run.visit.steps).map(({ name }, at) => ({
    name: withoutCodes(name),
    changes: changesOfStep(states[at] ?? [], states[at + 1] ?? []),
  }));
  const writes = steps.filter(({ name }) => !isRead(name));
  // As a count of requests. `learnReadEffects` deals with it.
  const isOfEveryRequest = (change: Change): boolean =>
    !isOutside(change) &&
    (change.is === 'added' || [...change.cells.values()].every((value) => /^[+-]?\d+$/.test(value))) &&
    writes.length > 0 &&
    writes.every(({ changes }) => namesOf(change).every((name) => changes.flatMap(namesOf).includes(name)));
  return steps
    .filter(({ name }) => isRead(name))
    .flatMap(({ name, changes }): [string, string][] => {
      const during = seamsDuring(name, run.seams);
      const hasWritten = during.some(
        (seam) =>
          seam.record !== undefined && isDurable(seam.record) && all.every(({ seams }) => meetIn(seams, name, seam)),
      );
      const suspects = suspectsIn(changes);
      const written = leavingOut(changes, (one) => suspects.includes(one) || masks.leavesOut(one) || namesTrace(one))
        .filter((change) => isRecord(change) && !isOfEveryRequest(change) && !fillsCache(change, during))
        // Otherwise it is the work of a job, for which the customer polls.
        .find(({ table }) => hasWritten || isUnproxied(table));
      return written === undefined ? [] : [[name, written.table]];
    });
}

/** Both are changes since the journey began. */
function changesOfStep(before: readonly Change[], after: readonly Change[]): readonly Change[] {
  const earlier = new Map(before.map((change) => [rowOf(change), change]));
  const written = after.flatMap((change): Change | [] => {
    const was = earlier.get(rowOf(change));
    earlier.delete(rowOf(change));
    if (was === undefined) return change;
    const rest = withColumns(change, (column, value) => was.cells.get(column) !== value);
    return rest.cells.size === 0 ? [] : { ...rest, is: 'changed' };
  });
  return [...written, ...[...earlier.values()].map((change): Change => ({ ...change, is: 'removed' }))];
}

/** A worker's write falls into a poll only by chance, so in some run the two are apart. */
const meetIn = (seams: readonly SeenSeam[], step: string, write: SeenSeam): boolean =>
  !seams.some((one) => hasSameName(one, write)) || seamsDuring(step, seams).some((one) => hasSameName(one, write));

/** Not while the harness holds the step, since the work of the one before goes on then. */
function seamsDuring(step: string, seams: readonly SeenSeam[]): readonly SeenSeam[] {
  const sent = seams.flatMap(
    ({ from, name, record }) => (from === clients && withoutCodes(name) === step && record) || [],
  );
  return seams.filter(
    ({ from, record }) =>
      from !== clients &&
      record !== undefined &&
      sent.some(
        ({ receivedAt, forwardedAt = receivedAt, endedAt }) =>
          record.receivedAt >= forwardedAt && record.receivedAt <= endedAt,
      ),
  );
}

/** It has put into Redis what it had read elsewhere. Such a read must be sent again, or no stale key would show. */
function fillsCache({ table, is }: Change, during: readonly SeenSeam[]): boolean {
  const isInRedis = during.some(({ to, record }) => record?.protocol === 'redis' && table.startsWith(`${to}/`));
  const reads = new Set(during.flatMap(({ name, record }) => (record !== undefined && isDurable(record) ? [] : name)));
  return is !== 'removed' && isInRedis && reads.size > 1;
}
