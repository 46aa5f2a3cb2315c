/** What `--resume` needn't make again. */

import type { Rulings } from '../../../checkers/effects/index.ts';
import { hasNoFault, type Trial, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { whyOutdated } from '../earlier/index.ts';
import { standingIn } from './endings.ts';
import { explorationOf } from './exploration.ts';
import { cutTimersIn } from './late-changes.ts';
import { checksOf, entriesOf, isUnderLoad, type Log, lanesIn, watchMsIn } from './log.ts';
import { canRejudge, rejudge } from './rejudge.ts';
import { trialsIn } from './trials.ts';

/** By the accept file as it is now. A trial that has passed may have an ending, if that rejects what it had left. */
export function stillHeldIn(log: Log, rulings: Rulings, acceptFile: string): readonly Trial[] {
  const stored = explorationOf(log);
  if (whyOutdated(stored, rulings).length > 0) return [];
  const now = new Set(heldIn(canRejudge(stored) ? rejudge(log, rulings, acceptFile) : log).map(({ name }) => name));
  return heldIn(log).filter(({ name }) => now.has(name));
}

/** Trials with an ending or a crash are made again, because the accept file may have changed. */
export function heldIn(log: Log): readonly Trial[] {
  const all = lanesIn(log).flatMap((lane) => {
    const untilMs = watchedUntilMs(lane);
    const broken = standingIn(lane).flatMap(({ ending, trial }) => (wouldBeInvalid(ending) ? trial : []));
    const causes = [
      // A rare double without faults may show again only among the customers of many trials.
      ...trialsIn(lane).flatMap(({ trial }) => (hasNoFault(trial) && broken.includes(trial.name) ? 'any trial' : [])),
      ...entriesOf(lane, 'doubt').flatMap((doubt) => doubt.causes ?? []),
      // A harm that needs a crowd is the ending of none of its trials.
      ...entriesOf(lane, 'crowded').flatMap(({ harms, trials }) =>
        harms.length === 0 ? [] : trials[0] ? trials : 'any trial',
      ),
    ];
    // Under load, a fault may leave one replica broken, which only several customers show.
    const checked = lane.findLastIndex((one) => one.is === 'checked' && one.check.is === 'as before');
    const unchecked = isUnderLoad(lane) ? entriesOf(lane.slice(checked + 1), 'tried') : [];
    const suspects = [
      ...unchecked.map(({ trial }) => trial),
      ...cutTimersIn(lane).map(({ trial }) => trial),
      ...entriesOf(lane, 'late').flatMap(({ owner }) => owner?.trial ?? []),
      ...entriesOf(lane, 'observed').flatMap(({ trial, atMs }) => (atMs < untilMs ? [] : trial)),
      ...causes,
      // Only a new run of its first fault plans a fault at a compensation again.
      ...(isUnderLoad(lane) ? trialsIn(lane).flatMap(({ trial }) => trial.name.split(' + ').slice(0, -1)) : []),
    ];
    const own = trialsIn(lane).flatMap(({ trial, tries }) => {
      const hasHeld = tries.length > 0 && trial.status === 'made' && trial.endings.length === 0 && !trial.crashes;
      return hasHeld && !suspects.includes(trial.name) && !causes.includes('any trial') ? trial : [];
    });
    return [...(entriesOf(lane, 'began')[0]?.held ?? []), ...own];
  });
  // One lane may pass by chance what another has failed.
  const harmful = new Set([
    ...lanesIn(log).flatMap((lane) =>
      trialsIn(lane).flatMap(({ trial }) => (trial.endings.length > 0 || trial.crashes ? trial.name : [])),
    ),
    ...entriesOf(log, 'crowded').flatMap(({ harms, trials }) => (harms.length > 0 ? trials : [])),
  ]);
  return [...new Map(all.map((trial) => [trial.name, trial])).values()].filter(({ name }) => !harmful.has(name));
}

/** The trials before this time were followed by a horizon without a late change, and without a suspect crash. */
function watchedUntilMs(lane: Log): number {
  const isClean = checksOf(lane, 'horizon').length > 0 && !lane.some(({ is }) => is === 'doubt');
  const hasControl = isClean && checksOf(lane, 'crash control').length > 0;
  const trouble = lane.findIndex(({ is }) => is === 'late' || (is === 'crashed' && !hasControl));
  // Under load, the first lane may have left the wait for an example to another.
  const lastMs = isUnderLoad(lane) ? watchMsIn(lane) - 1 : 0;
  if (isClean && trouble === -1) return (checksOf(lane, 'horizon').at(-1)?.atMs ?? 0) - lastMs;
  const last = entriesOf(trouble === -1 ? lane : lane.slice(0, trouble), 'tried').at(-1);
  return (last?.atMs ?? 0) - watchMsIn(lane);
}
