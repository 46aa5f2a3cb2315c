/** The first half of an attempt at a race: the set-up, and then one schedule of its two actors. */

import type { Deliver, Delivered } from '../../../../../core/contracts/links.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { type Schedule, type SeenSeam, seamName } from '../../../../explore/index.ts';
import { saidIn } from '../../../../journeys/host/http.ts';
import type { ToldStep } from '../../../../journeys/host/performance.ts';
import { requestWaitMs } from '../../../stage/patience.ts';
import type { Learned } from '../../learn/index.ts';
import { toldBy } from '../../sources/index.ts';
import type { Instance } from '../../system/index.ts';
import type { Injected } from '../inject.ts';
import { type Act, type Played, Scheduler, untilCalm } from './scheduler.ts';

export interface Raced extends Injected {
  /** Absent: the set-up did not come as far. */
  readonly played?: Played;
}

const neverOverlapped =
  'they never overlapped, since one waited for the other inside a service, as with a mutex, one thread or one connection';

/** `atStart` is awaited between the set-up and the race. */
export async function visitInRace(
  instance: Instance,
  { name, pauseMs }: Pick<Learned, 'name' | 'pauseMs'>,
  schedule: Schedule,
  atStart?: () => Promise<unknown>,
): Promise<Raced> {
  const { repeated } = schedule.race;
  let playing: Promise<Played> | undefined;
  const play = async (acts: readonly [Act, Act]): Promise<Played> => {
    await untilCalm(instance);
    await atStart?.();
    return new Scheduler(instance, schedule, acts).play();
  };
  const isFaultFree = schedule.points.length === 0;
  instance.seams.begin();
  const visit =
    repeated === undefined
      ? await instance.visit(name, { retries: false, isFaultFree, race: ([a, b]) => (playing = play([a.act, b.act])) })
      : await visitUntil(instance, name, repeated, pauseMs).then(({ visit: stopped, acts }) => {
          playing = acts && play(acts);
          return stopped;
        });
  const played = await playing;
  instance.system.settler.activity.markChanged();
  const missed =
    played === undefined ? `the journey did not come as far as ${repeated?.request ?? 'its race'}` : played.missed;
  return {
    visit: { ...visit, mayRetry: false },
    ...(played && { played, story: played.story }),
    ...(missed !== undefined && { missed }),
    ...(played?.isApart && { apart: neverOverlapped }),
  };
}

const accepted = { status: 200, headers: {}, body: '' };

/**
 * Lets the customer come as far as this request, and takes it from the link. The customer gets no answer to it, as
 * after a double click in a browser, nor to any later one. A stand-in is told that its webhook has arrived.
 */
async function visitUntil(
  instance: Instance,
  journey: string,
  seam: SeenSeam,
  pauseMs: number,
): Promise<Pick<Injected, 'visit'> & { readonly acts: readonly [Act, Act] | undefined }> {
  const { plane, settler, signal } = instance.system;
  let isCaught = false;
  let acts = undefined as readonly [Act, Act] | undefined;
  const actOf =
    (deliver: Deliver): Act =>
    async () => [stepOf(seam, await deliver())];
  const remove = plane.addRule({
    id: 'capture',
    decide(request) {
      const isOfCustomer = request.edge.from === clients && request.purpose === 'work';
      if (isCaught) return isOfCustomer ? { label: 'request-dropped', does: 'refuse' } : undefined;
      const seen = instance.seams.seamOf(request);
      if (seen === undefined || seamName(seen) !== seamName(seam)) return undefined;
      isCaught = true;
      const take = ([first, second]: readonly [Deliver, Deliver]): void => {
        acts = [actOf(first), actOf(second)];
      };
      return { label: 'duplicated', does: 'capture', take, ...(!isOfCustomer && { response: accepted }) };
    },
  });
  try {
    const visit = await instance.visit(journey, { retries: false });
    const waitMs = seam.from === clients ? 0 : Math.max(requestWaitMs.inTrial(seam.atMs), pauseMs);
    await settler.waitWhile(() => acts === undefined, waitMs, signal);
    return { visit, acts };
  } finally {
    remove();
  }
}

function stepOf({ name }: SeenSeam, delivered: Delivered): ToldStep {
  const [head = '', ...body] = (delivered.beginning ?? '').split('\r\n\r\n');
  const said = saidIn(body.join(), /^location:[ \t]*(\S+)/im.exec(head)?.[1]);
  return { name, attempts: 1, ...toldBy(delivered), ...(said !== '' && { said }) };
}
