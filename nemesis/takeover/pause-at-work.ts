/**
 * Catches a node in the middle of a job, holds its next request, and pauses it, so that its heartbeats stop too. Once
 * another node has taken that job over, the node is resumed, and is watched until its job ends.
 */
import type { FaultRecord } from '../../core/evidence/index.ts';
import {
  type LeaseFacts,
  type TakeoverFacts,
  takeover,
  takeoverInWords,
  whyNoTakeover,
} from '../../core/evidence/takeover.ts';
import { msOf } from '../../core/util/nanoseconds.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Joint } from '../joint.ts';
import type { NemesisContext, PlannedFault } from '../nemesis.ts';
import { pauseNodes } from '../pausing.ts';
import { waitFor } from '../wait.ts';
import type { BackgroundWork } from './background-work.ts';
import { claimOf, electionIn, holdingIn } from './claim.ts';
import type { Aftermath, EndedLease, LeaseWatch } from './lease.ts';
import { fateOf, lastWorkOf, laterWritesOf } from './stale-write.ts';
import { customersInHand, type Scene } from './successor.ts';
import { awaitTakeover, type Patience, rowLock, takeoverIn, timeOf } from './wait.ts';
import { bringsWork, does, hasEffect, isBegin, type Sent, watchWork } from './watch.ts';
import { isClaimed, isLike, isLocked, type PausePoint } from './work.ts';

export interface PauseOptions extends Patience {
  readonly work: BackgroundWork;
  /** Of `work.leases`. */
  readonly lease?: LeaseWatch | undefined;
  /** If no node comes here in half of `catchMs`, any point of `work` will do. */
  readonly point: PausePoint;
  readonly catchMs: number;
  /** With one customer at a time: have its equal requests before `point` passed? `undefined`: it is none of them. */
  isDue?(request: Sent['head']): boolean | undefined;
  /** How much longer it lasts after the takeover. */
  readonly holdMs: number;
  /**
   * The node wakes when its successor is about to make the same write. A check that asks only whether the job is done,
   * and not whose it is, lets the stale write pass then. There must be only one customer.
   */
  readonly isStaleFirst?: boolean;
  /**
   * The harness has added the second node, so the role may rely on a restart to free its jobs. If no node comes for one
   * whose lease has ended, or was not found, nothing hands it over.
   */
  readonly hasAddedNode?: boolean;
  /** Among others, whose requests the same pause holds: its own customer, who is known once `isDue` has said so. */
  readonly shared?: { readonly joint: Joint; customer(): string | undefined };
}

type Caught = Pick<Scene, 'held' | 'point'>;

interface Pause {
  from: number;
  to: number;
  lease?: EndedLease | undefined;
}

/** How long the resumed node gets to end its transaction, beyond the usual time of its job. */
const staleWriteMs = 3000;
/** Its job has ended if it is silent for this much longer than the whole job usually takes. */
const silenceMs = 300;
/** Requests of one node that are closer than this are one stretch of work. */
const stretchNs = 500e6;
/** A job may write in a loop. */
const laterMax = 8;

/** Its rule is in place before this returns its promise. */
export async function pauseAtWork(
  fault: PlannedFault,
  options: PauseOptions,
  context: NemesisContext,
  signal: AbortSignal,
): Promise<FaultRecord> {
  const { work, lease, catchMs, holdMs, shared } = options;
  const recorder = startRecording(fault, context);
  const beganAt = context.now();
  const [released, staleWriteEnded] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let first: Caught | undefined;
  let rival: Sent | undefined;
  const pause: Pause = { from: 0, to: 0 };
  const watch = watchWork(context.plane, fault.id, work, (request, isServing) => {
    if (first !== undefined) {
      const isAwaited = options.isStaleFirst && rival === undefined && pause.to === 0;
      if (!isAwaited || !isRival(request, first, watch.sent, isServing)) return undefined;
      rival = request;
      return { label: 'held', does: 'hold', until: staleWriteEnded.promise };
    }
    if (shared?.joint.admits(request.from) === false) return undefined;
    const isEarly = msOf(context.now() - beganAt) < catchMs / 2;
    const wanted = isEarly ? [options.point] : work.points;
    const point = wanted.find(
      (one) =>
        !(isServing && (one.request.isShared || isBegin(request.head))) &&
        isAt(one, request, watch.sent, options.isDue),
    );
    if (point === undefined) return undefined;
    // The lease of a claim from before the watch can't be found.
    if (lease && isEarly && isClaimed(point) && claimOf(request, point, watch.sent).length === 0) return undefined;
    first = { held: request, point };
    shared?.joint.hold(request.from);
    return { label: 'held', does: 'hold', until: released.promise };
  });
  try {
    // Once the node is paused for the others, no further request is held.
    const caught = await waitFor(context, () => first ?? (shared?.joint.struckAt && null), catchMs, signal);
    if (!caught) {
      const detail = `none came to ${options.point.place} within ${secondsOf(context.now() - beganAt)} s`;
      recorder.prove('a node was caught at its background work', false, detail);
      return recorder.close();
    }
    const { held, point } = caught;
    const sceneAt = (until: number): Scene => ({
      held,
      point,
      sent: shared ? watch.sent.filter((one) => one === held || mayBeOf(shared.customer(), one)) : watch.sent,
      isAlone: shared !== undefined || work.idPrefix === undefined,
      until,
      rival,
    });
    const untilTakeover = async (together?: () => Promise<void>): Promise<void> => {
      pause.from = context.now();
      await lease?.paused(holdingIn(sceneAt(pause.from)));
      pause.lease = await awaitTakeover(sceneAt, options, lease, context, signal);
      await context.sleep(holdMs, signal).catch(() => undefined);
      await together?.();
      await lease?.beforeResume(takeoverIn(sceneAt(context.now()), pause.lease)?.how === 'took over');
      pause.to = context.now();
    };
    const outage = { recorder, context, signal };
    if (shared === undefined) await pauseNodes([held.from], untilTakeover, outage);
    else await shared.joint.strike(outage, (ofAll, during) => pauseNodes([held.from], during, ofAll), untilTakeover);
    released.resolve();
    const { durationMs } = point.job;
    await waitFor(context, () => fateOf(held, watch.sent), durationMs + staleWriteMs, signal);
    const { hasChanged } = (await lease?.aftermath()) ?? {};
    const hasEnded = (): true | undefined =>
      msOf(context.now() - lastWorkOf(sceneAt(pause.to), context.now())) > durationMs + silenceMs || undefined;
    await waitFor(context, hasEnded, 2 * durationMs + staleWriteMs, signal);
    const { overwritten = [] } = (await lease?.aftermath()) ?? {};
    await lease?.restore();

    const mayLackLease = options.hasAddedNode === true && !signal.aborted;
    const facts = factsIn(sceneAt(pause.to), pause, { hasChanged, overwritten }, work, mayLackLease);
    const missing = `none did in ${secondsOf(pause.to - pause.from)} s before ${point.place}; ${whyNoTakeover(facts)}`;
    const isProven = facts.successor !== undefined;
    recorder.prove('another node took over', isProven, isProven ? takeoverInWords(facts) : missing);
    context.note(takeoverInWords(facts));
    return recorder.close(takeover, facts);
  } finally {
    released.resolve();
    staleWriteEnded.resolve();
    watch.stop();
  }
}

/** A write without a customer may be another's, and must not pass for that of a successor. */
const mayBeOf = (customer: string | undefined, one: Sent): boolean =>
  one.customers.length === 0 ? !does(one, 'write') : one.customers.includes(customer ?? '');

const secondsOf = (ns: number): number => Math.round(ns / 1e9);

export function isAt(
  { job, request, kind }: PausePoint,
  one: Sent,
  sent: readonly Sent[],
  isDue: PauseOptions['isDue'],
): boolean {
  const own = sent.filter((other) => other.from === one.from && other !== one);
  if (kind === 'begin' && isBegin(one.head)) {
    // One BEGIN looks like another, so the request before it must tell. Some drivers send none of its own.
    const previous = job.requests[job.requests.indexOf(request) - 1];
    const last = own.findLast(({ like }) => like.length > 0);
    if (previous === undefined || last?.record === undefined || !last.like.includes(previous)) return false;
    return previous.does !== 'start' || bringsWork(last);
  }
  if (!one.like.includes(request)) return false;
  const start = own.findLastIndex(bringsWork);
  const [customer] = one.customers;
  // Only the request that brought the work could tell whose it is.
  if (customer === undefined && start === -1 && job.requests[0]?.does === 'start') return false;
  // A poll may return a job that is still under way, so to count from the last one is only a guess.
  const counted = isDue?.(one.head);
  if (counted !== undefined) return counted;
  // A job may send one statement several times, as for a debit and a credit.
  const twins = job.requests.filter((other) => isLike(request, other.to, other));
  const ofJob =
    customer === undefined ? own.slice(start + 1) : own.filter(({ customers }) => customers.includes(customer));
  return twins[ofJob.filter(({ like }) => like.includes(request)).length % twins.length] === request;
}

/** A successor goes on where the job stands, so its first such write counts, unless its claim looks the same. */
function isRival(one: Sent, { held, point }: Caught, sent: readonly Sent[], isServing: boolean): boolean {
  if (one.from === held.from || (isServing && point.request.isShared)) return false;
  const mayBeClaim = one.like.some(({ isClaim }) => isClaim);
  return mayBeClaim ? isAt(point, one, sent, undefined) : one.like.includes(point.request);
}

const requestOf = ({ head, to }: Sent): TakeoverFacts['held'] => ({
  name: head.name ?? head.method,
  to,
  at: head.receivedAt,
});

/** It looks for the successor once more, because only now has the resumed node shown whose work it had. */
function factsIn(
  scene: Scene,
  { from: pausedAt, lease }: Pause,
  aftermath: Aftermath,
  { points }: BackgroundWork,
  mayLackLease: boolean,
): TakeoverFacts {
  const { sent, held, point, until } = scene;
  const found = takeoverIn(scene, lease);
  const { fate, by, check } = fateOf(held, sent, aftermath.hasChanged) ?? { fate: 'unknown' };
  const later = laterWritesOf(scene).slice(0, laterMax).map(requestOf);
  // A successor that is held has written no result yet.
  const overwritten = found?.how === 'took over' && !scene.rival ? [...aftermath.overwritten] : [];
  const hadLed = electionIn(scene) !== undefined;
  // A lease that no claim explains is that of a leader.
  const hadClaim = isClaimed(point) || hadLed || lease?.heldBy === 'store' || lease?.endedBy !== undefined;
  return {
    node: held.from,
    role: point.job.role,
    held: requestOf(held),
    point: point.kind,
    place: point.place,
    places: points.map(({ place }) => place),
    customers: [...customersInHand(scene)],
    pausedAt,
    job: `${point.job.role} ${point.job.requests.map(({ name }) => name).join(', ')}${isClaimed(point) ? '' : ' unclaimed'}`,
    hadClaim,
    ...(hadLed && { hadLed }),
    ...(lease && {
      lease: !found && isLocked(point) ? rowLock : leaseFactsOf(lease, found !== undefined, mayLackLease),
    }),
    ...(found && {
      successor: {
        node: found.by.from,
        at: Math.max(pausedAt, timeOf(found.by, until)),
        how: found.how,
        request: requestOf(found.by),
      },
    }),
    ...(scene.rival && { isStaleFirst: true }),
    resumedAt: until,
    staleWrite: {
      fate,
      ...(by && { request: requestOf(by) }),
      ...(check && { check: requestOf(check) }),
      ...(later.length > 0 && { later }),
      ...(overwritten.length > 0 && { overwritten }),
    },
    work: stretchesIn(sent),
  };
}

/** A broker that doesn't deliver again after the end of a connection has had its acknowledgement, or wants none. */
function leaseFactsOf({ isOfJob: _, ...lease }: EndedLease, isTakenOver: boolean, mayLackLease: boolean): LeaseFacts {
  const { heldBy, endedBy } = lease;
  const isNone = endedBy === 'disconnecting' || (mayLackLease && (endedBy === 'ageing' || heldBy === 'unknown'));
  return isNone && !isTakenOver ? { ...lease, heldBy: 'nothing' } : lease;
}

function stretchesIn(sent: readonly Sent[]): TakeoverFacts['work'] {
  const stretches: TakeoverFacts['work'] = [];
  const isWork = (one: Sent): boolean => bringsWork(one) || (does(one, 'write') && hasEffect(one));
  const records = sent.filter(isWork).flatMap(({ record }) => record ?? []);
  for (const { from: node, endedAt } of records.sort((a, b) => a.endedAt - b.endedAt)) {
    const last = stretches.findLast((one) => one.node === node);
    if (last === undefined || endedAt - last.to > stretchNs)
      stretches.push({ node, from: endedAt, to: endedAt, requests: 1 });
    else Object.assign(last, { to: endedAt, requests: last.requests + 1 });
  }
  return stretches;
}
