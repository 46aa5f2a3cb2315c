/** Writes into the log what has changed after its attempt. */

import { isOpen, isOutside, linesOf } from '../../../../checkers/effects/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { anyJourneyId, type LateChange } from '../../../learn/index.ts';
import type { Attempt, AttemptContext } from './types.ts';

export function recordLate(context: AttemptContext, all: readonly LateChange<Attempt | undefined>[]): void {
  const { masks, recorder, recovery, openEndings } = context;
  for (const { change, owner } of all) openEndings.touch(owner?.number, change);
  const news = all.filter(({ change, owner }) => owner !== undefined || !openEndings.explain(context, change));
  const numbers = [...new Set(news.flatMap(({ owner }) => owner?.number ?? []))].filter((one) => openEndings.has(one));
  const areRight = new Map(numbers.map((one) => [one, !isOpen(openEndings.judge(context, one).finding)]));
  for (const { change, owner, at } of news) {
    const [line] = linesOf(masks.effectsOf([change]));
    // The orders of a double click stop in the middle of a journey, which a sweeper may well tidy up.
    if (line === undefined || owner?.isUnfinished || owner?.schedule?.race.repeated !== undefined) continue;
    recovery.isSlow ||= owner?.wasHurried === true;
    const { table, cells } = change;
    const attempt = owner?.trial && {
      trial: owner.trial.name,
      retries: owner.retries,
      attempt: owner.number ?? 0,
      isDoubleClick: owner.trial.schedule?.race.repeated !== undefined,
    };
    recorder.add({
      is: 'late',
      seenMs: msOf(at),
      change: line.replace(anyJourneyId, '*'),
      table,
      name: change.is === 'changed' && cells.size === 1 ? `${table}.${[...cells.keys()].join()}` : table,
      isOutside: isOutside(change),
      ...(owner?.purpose === 'crowd' && { isOfCrowd: true }),
      ...defined({ journey: owner?.learned.name, owner: attempt, isRight: areRight.get(owner?.number ?? 0) }),
    });
  }
}

/** Records what has changed since the last attempt, with no customer. */
export async function readLateChanges(context: AttemptContext): Promise<void> {
  const { changeLog } = context;
  recordLate(context, changeLog.asLate(await changeLog.take()));
}
