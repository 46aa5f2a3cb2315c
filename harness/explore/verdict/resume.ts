/** What `--resume` needn't make again. */
import type { Trial } from '../../../core/evidence/exploration.ts';
import { cutTimersIn } from './late-changes.ts';
import { checksOf, entriesOf, horizonMsIn, type Log, lanesIn } from './log.ts';
import { trialsIn } from './trials.ts';

/** Trials with an ending or a crash are made again, because the accept file may have changed. */
export function heldIn(log: Log): readonly Trial[] {
  const all = lanesIn(log).flatMap((lane) => {
    const untilMs = watchedUntilMs(lane);
    // The repetition of a trial whose timers were cut must have been watched too.
    const cut = cutTimersIn(lane.filter(({ is, atMs }) => is !== 'checked' || atMs < untilMs)).map(
      ({ trial }) => trial,
    );
    const own = trialsIn(lane).flatMap(({ trial, tries }) => {
      const isWatched = (tries.at(-1)?.atMs ?? Number.POSITIVE_INFINITY) < untilMs && !cut.includes(trial.name);
      return isWatched && trial.status === 'made' && trial.endings.length === 0 && !trial.crashes ? trial : [];
    });
    return [...(entriesOf(lane, 'began')[0]?.held ?? []), ...own];
  });
  return [...new Map(all.map((trial) => [trial.name, trial])).values()];
}

/** The trials before this time were followed by a horizon without a late change, and without a suspect crash. */
function watchedUntilMs(lane: Log): number {
  const isClean = checksOf(lane, 'horizon').length > 0 && !lane.some(({ is }) => is === 'doubt');
  const hasControl = isClean && checksOf(lane, 'crash control').length > 0;
  const trouble = lane.findIndex(({ is }) => is === 'late' || (is === 'crashed' && !hasControl));
  if (isClean && trouble === -1) return checksOf(lane, 'horizon').at(-1)?.atMs ?? 0;
  const last = entriesOf(trouble === -1 ? lane : lane.slice(0, trouble), 'tried').at(-1);
  return (last?.atMs ?? 0) - horizonMsIn(lane);
}
