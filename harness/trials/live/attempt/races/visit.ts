/** The visit of an attempt at a race: the set-up, and then one schedule of its two actors. */

import { defined } from '../../../../../core/util/defined.ts';
import type { Instance, Learned } from '../../../../learn/index.ts';
import type { Schedule } from '../../../../plan/index.ts';
import { raceMs } from '../../../../runs/index.ts';
import type { Injected } from '../inject.ts';
import { visitAndCapture } from './capture.ts';
import { type Act, untilCalm } from './scheduler.ts';
import { type Played, SentActors } from './sent.ts';

const waitsForOther =
  'they never overlapped, since one waited for the other inside a service, as with a mutex, one thread or one connection';
export const apartForNoReason = 'they never overlapped, and the second may only have been slow';

interface Manner {
  /** Is awaited between the set-up and the race. */
  readonly atStart?: () => Promise<unknown>;
  /** See `Attempt`. */
  readonly silentMs?: number | undefined;
}

export async function visitInRace(
  instance: Instance,
  learned: Learned,
  schedule: Schedule,
  { atStart, silentMs }: Manner,
): Promise<Injected> {
  const patienceMs = silentMs === undefined ? 0 : raceMs.patience(silentMs);
  const { name } = learned;
  const { repeated, isOfJobs } = schedule.race;
  let playing: Promise<Played> | undefined;
  const play = async (acts: readonly [Act, Act]): Promise<Played> => {
    await untilCalm(instance);
    await atStart?.();
    return new SentActors(instance, schedule, acts).play(patienceMs);
  };
  const isFaultFree = schedule.points.length === 0;
  instance.seams.begin();
  const visit =
    repeated === undefined
      ? await instance.visit(name, { retries: false, isFaultFree, race: ([a, b]) => (playing = play([a.act, b.act])) })
      : await visitAndCapture(instance, learned, schedule, (acts) => (playing = play(acts)));
  const played = await playing;
  instance.system.settler.activity.markChanged();
  const keptOutMs = played?.timedOutAfterMs ?? patienceMs;
  // A slow actor takes the same time in each try. If its silence grows with the other's hold, it waits for that one.
  const whyApart =
    isOfJobs || (silentMs !== undefined && keptOutMs > 1.2 * silentMs) ? waitsForOther : apartForNoReason;
  // What a time-out leaves is for other trials to judge.
  const astray = played?.timedOutAfterMs === undefined ? played?.missed : whyApart;
  const missed = played === undefined ? `the journey never reached ${repeated?.request ?? 'its race'}` : astray;
  return {
    visit: { ...visit, mayRetry: false },
    ...defined({ played, story: played?.story, missed, silentMs: played?.silentMs }),
    ...(played?.isApart && { apart: whyApart }),
  };
}
