/**
 * Repeats the trial of an ending that would make the verdict invalid. A repetition speaks against that ending only if
 * it took the same course, which on a busy machine it may not.
 */
import { breaksPromise } from '../../../../core/evidence/exploration.ts';
import type { Fact, Standing } from '../../verdict/index.ts';
import type { Task } from '../attempt/index.ts';
import { isDisturbed } from './keep.ts';
import { attemptOf, type Lane } from './lane.ts';
import { makeAndProbe } from './suspects.ts';

const repetitionsMax = 3;

export async function* confirm(lane: Lane, first: Standing): Task<Pick<Fact<'checked'>, 'again'>> {
  const attempt = attemptOf(lane, first);
  // The harness orders only some requests of a race, so it can't tell whether the others came as before.
  const isRace = (attempt.trial.schedule ?? attempt.trial.overlap) !== undefined;
  // Each such fault may take out one replica, or one connection of a pool.
  const mayAddUp = lane.load !== undefined && first.ending.kind === 'stuck';
  let { silentMs } = attempt;
  for (let made = 1; ; made += 1) {
    const outcome = yield* makeAndProbe(lane, { ...attempt, silentMs, mode: 'watched' });
    const { finding, compared, seen, apart } = outcome;
    const counts = (outcome.missed ?? outcome.mistake) === undefined && !isDisturbed(outcome);
    const hasRecurred = finding !== undefined && (finding.id === first.ending.id || breaksPromise(finding));
    const tookSameCourse =
      !isRace &&
      !mayAddUp &&
      apart === undefined &&
      compared.told === first.ending.told &&
      seen.busy?.kind !== 'node-down';
    if ((counts && (hasRecurred || tookSameCourse)) || made === repetitionsMax)
      return counts ? { again: outcome.number } : {};
    silentMs ??= outcome.silentMs;
  }
}
