/** The task for each check that `next` can name. */
import { type Check, type Fact, type Standing, standingIn } from '../../verdict/index.ts';
import type { Task } from '../attempt/index.ts';
import { confirm } from './confirm.ts';
import { controlCrashes } from './crashes.ts';
import { checkAsBefore, outlastTrials, repeatCrowd } from './crowds/index.ts';
import { awaitHorizon } from './horizon.ts';
import { attemptOf, type Lane, watchedAttemptOf } from './lane.ts';
import type { Races } from './races.ts';
import { lookAgain, waitAlone } from './repairs.ts';
import { seekRareRefunds } from './repeats.ts';
import { makeAmongSuspects, makeAndProbe, probeUnprobed } from './suspects.ts';

/** As the progress line and `phasesMs` call them. */
const phaseOf: Readonly<Record<Check['is'], string>> = {
  'as before': 'control',
  'crowd repeat': 'confirm',
  'cut timers': 'late effects',
  horizon: 'late effects',
  'crash control': 'control',
  repair: 'confirm',
  'race control': 'confirm',
  confirmation: 'confirm',
  'last look': 'confirm',
  'late change': 'confirm',
};

export async function* makeCheck(lane: Lane, races: Races, check: Check): Task {
  const { recorder, options } = lane;
  const standing = (number: number): Standing =>
    standingIn(recorder.log).find(({ attempt }) => attempt === number) as Standing;
  const record = (result?: Pick<Fact<'checked'>, 'again' | 'isElsewhere'>): void =>
    recorder.add({ is: 'checked', check, ...result, spentMs: recorder.timesheet.take() });
  // A repetition would be blamed for what another trial has broken, and its reset would hide that trial's outage.
  if ('of' in check && (yield* probeUnprobed(lane))) return;
  const isShared = check.is === 'confirmation' && !check.isOfTrial;
  if (isShared && options.claim?.(`confirm ${standing(check.of.attempt).ending.id}`) === false)
    return record({ isElsewhere: true });
  options.status?.(phaseOf[check.is]);
  switch (check.is) {
    case 'as before':
      yield* checkAsBefore(lane, check);
      return record();
    case 'crowd repeat':
      yield* repeatCrowd(lane, check.crowd);
      return record();
    case 'confirmation':
      return record(yield* confirm(lane, standing(check.of.attempt)));
    case 'late change': {
      // With --fail-fast it comes among the trials, whose late work would count as its own.
      if (lane.load !== undefined) await outlastTrials(lane);
      const outcome = yield* makeAndProbe(lane, watchedAttemptOf(lane, check.of));
      return record({ again: outcome.number });
    }
    case 'cut timers':
      yield* makeAmongSuspects(lane, attemptOf(lane, check.of), false);
      return record();
    case 'horizon':
      yield* awaitHorizon(lane);
      yield* seekRareRefunds(lane);
      return record();
    case 'crash control':
      yield* controlCrashes(lane);
      return record();
    case 'repair':
      return yield* waitAlone(lane, standing(check.of.attempt), check.afterMs);
    case 'last look':
      await lookAgain(lane);
      return record();
    case 'race control':
      yield* races.control(standing(check.of.attempt));
      return record();
  }
}
