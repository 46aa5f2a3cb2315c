/**
 * A race between a journey and a *rival* that the system itself starts, such as a worker. One request of the journey is
 * *held* until the *awaited* request has brought the rival its work. `plan/races/overlaps.ts` picks the
 * two. All other requests pass, and their records tell what the rival does. The journey is side 0, the rival side 1.
 */
import type { FaultAction, RequestView } from '../../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Visit } from '../../../../customers/index.ts';
import type { Instance, Learned } from '../../../../learn/index.ts';
import { isAlike, type Overlap, type Side, traceIn } from '../../../../plan/index.ts';
import { delayMs, pollMs, raceMs, requestWaitMs } from '../../../../runs/index.ts';
import type { Injected } from '../inject.ts';
import { type Act, type Overtaking, Scheduler } from './scheduler.ts';

/** How long the hold goes on for an unanswered poll. The store may be slow, or the held worker may have a lock. */
const pollAnswerMs = 750;

interface Setting extends Overlap {
  readonly instance: Instance;
  readonly learned: Learned;
  /** An earlier try may have given up too soon. */
  readonly isPatient: boolean;
}

/** The second actor. It has come once the awaited request has brought it work. */
interface Rival {
  /** Completes "no … came". */
  readonly name: string;
  /** It calls the service, as a customer does, and so may leave work for a poller. */
  readonly isCaller?: true;
  /** A worker has come as soon as it polls. The first one's poll may wait `gatherMs` for that of another. */
  readonly polling?: { isPoll(request: RequestView): boolean; readonly withinMs: number; readonly gatherMs: number };
  /** Makes it come, once the request is held. */
  setOff?(heldAt: RequestView): void;
  /** Whose is a request before or after the hold? Default: the first actor's, if the held role has sent it. */
  sideOf?(request: { isAwaited: boolean; isOfHeldRole: boolean; isAfterHold: boolean }): Side | undefined;
}

export function visitWithOverlap(setting: Setting): Promise<Injected> {
  const visits = { poll: withOtherWorker, work: withConsumer, 'work again': withRedelivery, meanwhile: withCaller };
  return visits[setting.counts](setting);
}

/** Another worker polls while the first has the job. */
async function withOtherWorker(setting: Setting): Promise<Injected> {
  const { instance, held, awaited, isPatient } = setting;
  const { background } = instance.system.settler.activity;
  const signature = background.signatureOf(awaited);
  const isPoll = (request: RequestView): boolean => background.signatureOf(request) === signature;
  const withinMs = Math.min(delayMs, (setting.withinMs ?? delayMs) + raceMs.silence(0));
  const hasReplica = instance.nodesOf(held.from) > 1;
  // What was learned as the period of replicas may be only the gap between their timers.
  const companyMs = isPatient && hasReplica ? delayMs : withinMs;
  const gatherMs = isPatient || hasReplica ? companyMs : 0;
  if (gatherMs > 0) instance.polls.gather(signature, gatherMs);
  const raced = await holdFor(setting, { name: 'other poll', polling: { isPoll, withinMs, gatherMs } });
  return raced.missed || raced.apart || raced.wasHeldTooLong ? { ...raced, silentMs: withinMs } : raced;
}

/** A consumer does the work that was handed over. It may begin just before the hold. */
const withConsumer = (setting: Setting): Promise<Injected> =>
  holdFor(setting, { name: 'delivery', sideOf: ({ isAwaited, isOfHeldRole }) => (isOfHeldRole && !isAwaited ? 0 : 1) });

/** The broker delivers again what was not acknowledged on a connection that has ended. */
function withRedelivery(setting: Setting): Promise<Injected> {
  const { instance, awaited } = setting;
  const broker = instance.roleOf(awaited.to);
  return holdFor(setting, { name: 'delivery', setOff: ({ edge }) => instance.disconnect(edge.from, broker) });
}

/** The next webhook or step overtakes a webhook, whose own work begins only after the hold. */
const withCaller = (setting: Setting): Promise<Injected> =>
  holdFor(setting, {
    name: setting.awaited.name ?? 'request',
    isCaller: true,
    sideOf: ({ isAfterHold }) => (isAfterHold ? 0 : undefined),
  });

/** Runs the journey, and holds its request until the rival has come and paused. */
async function holdFor(
  { instance, learned, held, nth, awaited, via, actors }: Setting,
  rival: Rival,
): Promise<Injected> {
  const { plane, settler, clock, signal } = instance.system;
  const { background } = settler.activity;
  const signature = background.signatureOf(awaited);
  const { isCaller = false, sideOf = ({ isOfHeldRole }) => (isOfHeldRole ? 0 : undefined) } = rival;
  const { isPoll = () => false, withinMs = delayMs, gatherMs = 0 } = rival.polling ?? {};
  let requestsLikeHeld = 0;
  let hasRivalCome = false;
  let haveOverlapped = false;
  let wasHeldTooLong = false;
  let visiting: Promise<Visit> | undefined;

  // 1. The actors. The held request may come after the customer's last answer. The rival is only waited for.
  const journey: Act = async () => {
    visiting = instance.visit(learned.name, { retries: false });
    const { steps } = await visiting;
    const waitMs = Math.max(requestWaitMs.inTrial(held.atMs), learned.pauseMs) + gatherMs;
    await settler.waitWhile(() => first.heldAt === undefined, waitMs, signal);
    await first.thaw?.promise;
    settler.activity.markChanged();
    if (first.heldAt !== undefined) await settler.activity.untilQuiet(raceMs.calm, signal);
    return steps;
  };
  const arrival: Act = async () => {
    if (first.heldAt === undefined) return [];
    const { receivedAt } = first.heldAt;
    rival.setOff?.(first.heldAt);
    while (!scheduler.isOver && (hasRivalCome || msOf(clock.now() - receivedAt) < withinMs))
      await clock.sleep(pollMs, signal);
    return [];
  };
  const pace = traceIn(learned.seams, awaited.endedAt, learned.seams.at(-1)?.record?.endedAt ?? 0);
  const scheduler: Scheduler = new Scheduler(instance, actors, [
    { act: journey, pace },
    { act: arrival, pace, endsInSilence: true },
  ]);
  const [first, second] = scheduler.actors;

  // 2. The traffic: attribute each finished request to a side, and hold the planned one.
  const attribute = (record: TrafficRecord): void => {
    const isAwaited =
      background.signatureOf(record) === signature && !background.isUsual(record) && record.purpose !== 'idle';
    const isOfRace = record.from === clients ? isCaller && isAwaited : isAwaited || !background.includes(record);
    if (!isOfRace) return;
    const isDuringHold = first.thaw !== undefined && record.receivedAt !== first.heldAt?.receivedAt;
    const isOfHeldRole = instance.roleOf(record.from) === held.from;
    const side = isDuringHold ? 1 : sideOf({ isAwaited, isOfHeldRole, isAfterHold: first.heldAt !== undefined });
    hasRivalCome ||= isAwaited && side === 1;
    second.markActive(clock.now());
    if (side !== undefined) scheduler.story.did(side, record, record);
  };
  const decide = (request: RequestView): FaultAction | undefined => {
    if (first.heldAt !== undefined && !hasRivalCome && isPoll(request)) {
      hasRivalCome = true;
      second.markActive(clock.now());
    }
    const seam = instance.seams.seamOf(request);
    const isLikeHeld = seam !== undefined && isAlike({ ...seam, view: request }, held);
    if (isLikeHeld) requestsLikeHeld += 1;
    if (isLikeHeld && requestsLikeHeld === nth && scheduler.mayStop(0)) {
      // The other worker's poll may be waiting for its turn already.
      hasRivalCome ||= plane.inFlight().some(isPoll);
      instance.polls.suspend();
      return scheduler.stop(0, request);
    }
    // Work that came before this write is an earlier step's.
    if (first.heldAt === undefined && seam?.from === held.from && seam.to === via && request.mayWrite)
      hasRivalCome = false;
    return undefined;
  };

  // 3. The schedule: run the journey to its hold, let the rival overtake it, and release it.
  const overtaking: Overtaking = {
    limitMs: delayMs,
    patienceMs: () => (!hasRivalCome ? delayMs : plane.inFlight().some(isPoll) ? pollAnswerMs : 0),
    onTimeOut: () => (wasHeldTooLong = true),
    hasFedPollers() {
      haveOverlapped = hasRivalCome && first.heldAt !== undefined;
      return haveOverlapped && isCaller;
    },
  };
  instance.seams.begin();
  await scheduler.play(
    () => scheduler.preempt(0, overtaking).finally(() => instance.polls.resume()),
    [plane.onTraffic(attribute), plane.addRule({ id: 'overlap', decide })],
  );
  signal.throwIfAborted();
  return {
    visit: { ...(await (visiting as Promise<Visit>)), mayRetry: false },
    story: scheduler.story,
    ...(wasHeldTooLong ? { wasHeldTooLong: true } : {}),
    ...(first.heldAt === undefined && { missed: `${held.request} did not come` }),
    ...(first.heldAt && !haveOverlapped && { apart: `they never overlapped, since no ${rival.name} came meanwhile` }),
  };
}
