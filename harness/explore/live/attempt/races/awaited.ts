/**
 * A journey as the first actor, and a second that the system starts: see `logic/plan/races/overlaps.ts`. Others work
 * beside them, so only the request at the point waits, and the records tell what the second does.
 */
import type { FaultAction, RequestView } from '../../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Instance, Learned, Visit } from '../../../../baseline/index.ts';
import { isAlike, type Overlap, traceIn } from '../../../../baseline/index.ts';
import { delayMs, pollMs, raceMs, requestWaitMs } from '../../../../run/index.ts';
import type { Injected } from '../inject.ts';
import { type Act, Scheduler } from './scheduler.ts';

/** A poll may wait for a lock of the worker that is held. Or the store is only slow, and it would find the job done. */
const pollAnswerMs = 750;

export async function visitWithOverlap(
  instance: Instance,
  learned: Learned,
  { held, nth, awaited, counts, via, actors, withinMs = delayMs }: Overlap,
  isPatient: boolean,
): Promise<Injected> {
  const { plane, settler, clock, signal } = instance.system;
  const { background } = settler.activity;
  const signature = background.signatureOf(awaited);
  const isPoll = (request: RequestView): boolean => counts === 'poll' && background.signatureOf(request) === signature;
  const comesWithinMs = Math.min(delayMs, withinMs + raceMs.silence(0));
  const hasReplica = instance.nodesOf(held.from) > 1;
  // What was learned as the period of replicas may be only the gap between their timers.
  const companyMs = isPatient && hasReplica ? delayMs : comesWithinMs;
  const gatherMs = counts === 'poll' && (isPatient || hasReplica) ? companyMs : 0;
  const now = { alike: 0, hasCome: false, hasMet: false, hasGivenUp: false };
  let visiting: Promise<Visit> | undefined;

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
    const { edge, receivedAt } = first.heldAt;
    // The broker delivers again what was not acknowledged on a connection that has ended.
    if (counts === 'work again') instance.disconnect(edge.from, instance.roleOf(awaited.to));
    while (!scheduler.isOver && (now.hasCome || msOf(clock.now() - receivedAt) < comesWithinMs))
      await clock.sleep(pollMs, signal);
    return [];
  };
  const pace = traceIn(learned.seams, awaited.endedAt, learned.seams.at(-1)?.record?.endedAt ?? 0);
  const scheduler: Scheduler = new Scheduler(instance, actors, [
    { act: journey, pace },
    { act: arrival, pace, endsInSilence: true },
  ]);
  const [first, second] = scheduler.actors;

  const note = (record: TrafficRecord): void => {
    const isFruitful =
      background.signatureOf(record) === signature && !background.isUsual(record) && record.purpose !== 'idle';
    if (record.from === clients ? !(counts === 'meanwhile' && isFruitful) : background.includes(record) && !isFruitful)
      return;
    const isDuringHold = first.thaw !== undefined && record.receivedAt !== first.heldAt?.receivedAt;
    now.hasCome ||= isFruitful && (counts === 'work' || isDuringHold);
    second.markActive(clock.now());
    const isOfHolder = counts === 'meanwhile' ? first.heldAt !== undefined : instance.roleOf(record.from) === held.from;
    const isOfOther = isDuringHold || (counts === 'work' && (isFruitful || !isOfHolder));
    if (isOfOther || isOfHolder) scheduler.story.did(isOfOther ? 1 : 0, record, record);
  };
  const decide = (request: RequestView): FaultAction | undefined => {
    if (first.heldAt !== undefined && !now.hasCome && isPoll(request)) {
      now.hasCome = true;
      second.markActive(clock.now());
    }
    const seam = instance.seams.seamOf(request);
    if (
      seam !== undefined &&
      isAlike({ ...seam, view: request }, held) &&
      ++now.alike === nth &&
      scheduler.mayStop(0)
    ) {
      // The other worker's poll may be waiting for its turn already.
      now.hasCome ||= plane.inFlight().some(isPoll);
      instance.polls.suspend();
      return scheduler.stop(0, request);
    }
    // Work that came before this write is an earlier step's.
    if (first.heldAt === undefined && seam?.from === held.from && seam.to === via && request.mayWrite)
      now.hasCome = false;
    return undefined;
  };
  const overtaking = {
    limitMs: delayMs,
    patienceMs: () => (!now.hasCome ? delayMs : plane.inFlight().some(isPoll) ? pollAnswerMs : 0),
    onTimeOut: () => (now.hasGivenUp = true),
    hasFedPollers() {
      now.hasMet = now.hasCome && first.heldAt !== undefined;
      // Otherwise a worker is the second actor itself.
      return now.hasMet && counts === 'meanwhile';
    },
  };

  instance.seams.begin();
  if (gatherMs > 0) instance.polls.gather(signature, gatherMs);
  await scheduler.play(
    () => scheduler.preempt(0, overtaking).finally(() => instance.polls.resume()),
    [plane.onTraffic(note), plane.addRule({ id: 'overlap', decide })],
  );
  signal.throwIfAborted();
  const { hasMet, hasGivenUp } = now;
  const absent = counts === 'poll' ? 'other poll' : counts === 'meanwhile' ? awaited.name : 'delivery';
  return {
    visit: { ...(await (visiting as Promise<Visit>)), mayRetry: false },
    story: scheduler.story,
    ...(hasGivenUp && { wasHeldTooLong: true }),
    ...(counts === 'poll' && (!hasMet || hasGivenUp) && { silentMs: comesWithinMs }),
    ...(first.heldAt === undefined && { missed: `${held.request} did not come` }),
    ...(first.heldAt && !hasMet && { apart: `they never overlapped, since no ${absent} came meanwhile` }),
  };
}
