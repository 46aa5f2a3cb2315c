/** The visit of an attempt at a race: the set-up, and then one schedule of its two actors. */

import type { Deliver, Delivered, InjectedResponse, RequestView } from '../../../../../core/contracts/links.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { saidIn, type ToldStep } from '../../../../load/index.ts';
import { raceMs, requestWaitMs } from '../../../../run/index.ts';
import { type Race, type Schedule, type SeenSeam, seamName } from '../../../logic/index.ts';
import type { Learned } from '../../learn/index.ts';
import { toldBy } from '../../sources/index.ts';
import type { Instance } from '../../system/index.ts';
import type { Injected } from '../inject.ts';
import { type Act, type Played, Scheduler, untilCalm } from './scheduler.ts';

export interface Raced extends Injected {
  /** Absent: the set-up did not come as far. */
  readonly played?: Played;
}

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
  { name, pauseMs }: Pick<Learned, 'name' | 'pauseMs'>,
  schedule: Schedule,
  { atStart, silentMs }: Manner,
): Promise<Raced> {
  const patienceMs = silentMs === undefined ? 0 : raceMs.patience(silentMs);
  const { repeated, second } = schedule.race;
  let playing: Promise<Played> | undefined;
  const play = async (acts: readonly [Act, Act]): Promise<Played> => {
    await untilCalm(instance);
    await atStart?.();
    return new Scheduler(instance, schedule, acts, patienceMs).play();
  };
  const isFaultFree = schedule.points.length === 0;
  instance.seams.begin();
  const visit =
    repeated === undefined
      ? await instance.visit(name, { retries: false, isFaultFree, race: ([a, b]) => (playing = play([a.act, b.act])) })
      : await capture(instance, name, repeated, second, pauseMs).then(({ visit: stopped, acts }) => {
          playing = acts && play(acts);
          return stopped;
        });
  const played = await playing;
  instance.system.settler.activity.markChanged();
  const keptOutMs = played?.timedOutAfterMs ?? patienceMs;
  // A slow actor takes the same time in each try. If its silence grows with the other's hold, it waits for that one.
  const whyApart = silentMs !== undefined && keptOutMs > 1.2 * silentMs ? waitsForOther : apartForNoReason;
  // What a time-out leaves is for other trials to judge.
  const astray = played?.timedOutAfterMs === undefined ? played?.missed : whyApart;
  const missed =
    played === undefined ? `the journey did not come as far as ${repeated?.request ?? 'its race'}` : astray;
  return {
    visit: { ...visit, mayRetry: false },
    ...(played && { played, story: played.story }),
    ...(missed !== undefined && { missed }),
    ...(played?.isApart && { apart: whyApart }),
    ...(played?.silentMs !== undefined && { silentMs: played.silentMs }),
  };
}

interface Captured extends Pick<Injected, 'visit'> {
  /** Two for each request that has come. */
  readonly acts: readonly (readonly [Act, Act] | undefined)[];
}

/** Lets the customers come as far as the requests that race. */
async function capture(
  instance: Instance,
  journey: string,
  repeated: SeenSeam,
  second: Race['second'],
  pauseMs: number,
): Promise<Pick<Injected, 'visit'> & { readonly acts: readonly [Act, Act] | undefined }> {
  const isOfOne = second?.by === 'the same customer';
  const { visit, acts } = await visitUntil(instance, journey, isOfOne ? [repeated, second.step] : [repeated], pauseMs);
  const [own, next] = acts;
  if (second === undefined || own === undefined) return { visit, acts: own };
  if (isOfOne) return { visit, acts: next && [own[0], next[0]] };
  await untilCalm(instance);
  instance.seams.begin();
  const other = await visitUntil(instance, journey, [repeated], pauseMs);
  const ids = new Map([...visit.ids, ...[...other.visit.ids].map(([name, id]) => [`other-${name}`, id] as const)]);
  return { visit: { ...visit, ids }, acts: other.acts[0] && [own[0], other.acts[0][0]] };
}

/**
 * Takes these requests from their link. The customer gets no answer to the last, as after a double click in a browser,
 * nor to any later one. An earlier one gets its usual status with an empty body, as does a webhook.
 */
async function visitUntil(
  instance: Instance,
  journey: string,
  wanted: readonly SeenSeam[],
  pauseMs: number,
): Promise<Captured> {
  const { plane, settler, signal } = instance.system;
  const acts: (readonly [Act, Act] | undefined)[] = wanted.map(() => undefined);
  let caught = 0;
  const remove = plane.addRule({
    id: 'capture',
    decide(request) {
      const isOfCustomer = request.edge.from === clients && request.purpose === 'work';
      const [at, seam, seen] = [caught, wanted[caught], instance.seams.seamOf(request)];
      if (
        seam === undefined ||
        seen === undefined ||
        seamName(seen) !== seamName(seam) ||
        (at > 0 && !isAsEver(request, seam))
      )
        return caught > 0 && isOfCustomer ? { label: 'request-dropped', does: 'refuse' } : undefined;
      caught += 1;
      const actOf =
        (deliver: Deliver): Act =>
        async () => [stepOf(seam, await deliver())];
      const take = ([first, second]: readonly [Deliver, Deliver]): void => {
        acts[at] = [actOf(first), actOf(second)];
      };
      const isAnswered = !isOfCustomer || caught < wanted.length;
      return { label: 'duplicated', does: 'capture', take, ...(isAnswered && { response: emptyResponseTo(seam) }) };
    },
  });
  try {
    const visit = await instance.visit(journey, { retries: false });
    const [{ from, atMs }] = wanted as [SeenSeam];
    const waitMs = from === clients ? 0 : Math.max(requestWaitMs.inTrial(atMs), pauseMs);
    await settler.waitWhile(() => acts.includes(undefined), waitMs, signal);
    return { visit, acts };
  } finally {
    remove();
  }
}

/** After an empty answer, a step may lack the version that it would have sent back. A serial id may gain a digit. */
function isAsEver({ headers }: RequestView, { view }: SeenSeam): boolean {
  const usual = view?.headers ?? {};
  const lengthOf = (of: typeof usual): number => Number(of['content-length'] ?? 0);
  const hasAll = Object.keys(usual).every(
    (name) => !/^(?:undefined|null)?$/.test(headers[name] ?? '') || usual[name] === '',
  );
  return hasAll && Math.abs(lengthOf(headers) - lengthOf(usual)) <= 2;
}

function emptyResponseTo({ from, record }: SeenSeam): InjectedResponse {
  const status = from === clients ? (record?.status ?? 200) : 200;
  return { status, headers: { 'content-type': 'application/json' }, body: status === 204 ? '' : '{}' };
}

function stepOf({ name }: SeenSeam, delivered: Delivered): ToldStep {
  const [head = '', ...body] = (delivered.beginning ?? '').split('\r\n\r\n');
  const said = saidIn(body.join(), /^location:[ \t]*(\S+)/im.exec(head)?.[1]);
  return { name, attempts: 1, ...toldBy(delivered), ...(said !== '' && { said }) };
}
