/**
 * Catches a node in the middle of a job, holds its next request, and pauses it, so that its heartbeats stop too. Once
 * another node has taken that job over, the node is resumed and its request goes on.
 */
import type { FaultRecord } from '../../core/evidence/index.ts';
import { type TakeoverFacts, takeover, takeoverInWords } from '../../core/evidence/takeover.ts';
import { deferred } from '../../core/util/deferred.ts';
import { msOf } from '../../core/util/nanoseconds.ts';
import { startRecording } from '../fault-recorder.ts';
import type { NemesisContext, PlannedFault } from '../nemesis.ts';
import { pauseNodes } from '../pausing.ts';
import { waitFor } from '../wait.ts';
import { fateOf } from './stale-write.ts';
import { customersInHand, type Scene, successionIn } from './successor.ts';
import { bringsWork, does, hasEffect, isBegin, type Sent, watchWork } from './watch.ts';
import { type BackgroundWork, isLike, type PausePoint } from './work.ts';

export interface PauseOptions {
  readonly work: BackgroundWork;
  /** If no node comes here in half of `catchMs`, any point of `work` will do. */
  readonly point: PausePoint;
  readonly catchMs: number;
  /** Without a certain takeover the pause lasts at least a horizon, and at most `giveUpMs`. */
  readonly horizonMs: number;
  readonly giveUpMs: number;
  /** How much longer it lasts after the takeover. */
  readonly holdMs: number;
}

type Caught = Pick<Scene, 'held' | 'point'>;

const lookMs = 100;
const finishMs = 300;
/** How long the resumed node gets to end its transaction, beyond the usual time of its job. */
const staleWriteMs = 3000;
/** Requests of one node that are closer than this are one stretch of work. */
const stretchNs = 500e6;

/** Its rule is in place before this returns its promise. */
export async function pauseAtWork(
  fault: PlannedFault,
  options: PauseOptions,
  context: NemesisContext,
  signal: AbortSignal,
): Promise<FaultRecord> {
  const { work, catchMs, holdMs } = options;
  const recorder = startRecording(fault, context);
  const beganAt = context.now();
  const released = deferred();
  let first: Caught | undefined;
  const watch = watchWork(context.plane, fault.id, work, (request, isServing) => {
    if (first !== undefined) return undefined;
    const wanted = msOf(context.now() - beganAt) < catchMs / 2 ? [options.point] : work.points;
    const point = wanted.find(
      (one) => !(isServing && (one.request.isShared || isBegin(request.head))) && isAt(one, request, watch.sent),
    );
    if (point === undefined) return undefined;
    first = { held: request, point };
    return { label: 'held', does: 'hold', until: released.promise };
  });
  try {
    const caught = await waitFor(context, () => first, catchMs, signal);
    if (caught === undefined) {
      const detail = `none came to ${options.point.place} within ${secondsOf(context.now() - beganAt)} s`;
      recorder.prove('a node was caught at its background work', false, detail);
      return recorder.close();
    }
    const { held, point } = caught;
    const sceneAt = (until: number): Scene => ({
      held,
      point,
      sent: watch.sent,
      isAlone: work.idPrefix === undefined,
      until,
    });
    const pause = { from: 0, to: 0 };
    const untilTakeover = async (): Promise<void> => {
      pause.from = context.now();
      await awaitTakeover(sceneAt, options, context, signal);
      await context.sleep(holdMs, signal).catch(() => undefined);
      pause.to = context.now();
    };
    await pauseNodes([held.from], untilTakeover, { recorder, context, signal });
    released.resolve();
    await waitFor(context, () => fateOf(held, watch.sent), point.job.durationMs + staleWriteMs, signal);

    const facts = factsIn(sceneAt(pause.to), pause.from, work);
    const missing = `none did in ${secondsOf(pause.to - pause.from)} s before ${point.place}; if a lease lasts longer, raise --horizon`;
    const isProven = facts.successor !== undefined;
    recorder.prove('another node took over', isProven, isProven ? takeoverInWords(facts) : missing);
    context.note(takeoverInWords(facts));
    return recorder.close(takeover, facts);
  } finally {
    released.resolve();
    watch.stop();
  }
}

const secondsOf = (ns: number): number => Math.round(ns / 1e9);

function isAt({ job, request, kind }: PausePoint, one: Sent, sent: readonly Sent[]): boolean {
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
  // A job may send one statement several times, as for a debit and a credit.
  const twins = job.requests.filter((other) => isLike(request, other.to, other));
  const ofJob =
    customer === undefined ? own.slice(start + 1) : own.filter(({ customers }) => customers.includes(customer));
  return twins[ofJob.filter(({ like }) => like.includes(request)).length % twins.length] === request;
}

async function awaitTakeover(
  sceneAt: (until: number) => Scene,
  { horizonMs, giveUpMs }: PauseOptions,
  { now, sleep }: NemesisContext,
  signal: AbortSignal,
): Promise<void> {
  const pausedAt = now();
  while (!signal.aborted) {
    const scene = sceneAt(now());
    const found = successionIn(scene);
    const pausedMs = msOf(scene.until - pausedAt);
    if (found === undefined && pausedMs >= giveUpMs) return;
    if (found !== undefined && (found.isCertain || pausedMs >= horizonMs)) {
      // The successor gets the time to finish, so that a stale write can also undo its later steps.
      // One that has only claimed the job may have a backlog before it.
      const hasOnlyClaimed = found.how === 'took over' && !found.isCertain && does(found.by, 'start');
      const restMs = 2 * scene.point.job.durationMs + (hasOnlyClaimed ? horizonMs : finishMs);
      if (msOf(scene.until - timeOf(found.by, scene.until)) >= restMs || pausedMs >= giveUpMs + restMs) return;
    }
    await sleep(lookMs, signal).catch(() => undefined);
  }
}

/** A long poll has begun long before it gets its work, and a blocked statement ends only after the pause. */
const timeOf = ({ head, record }: Sent, until: number): number =>
  record !== undefined && record.endedAt <= until ? record.endedAt : head.receivedAt;

const requestOf = ({ head, to }: Sent): TakeoverFacts['held'] => ({
  name: head.name ?? head.method,
  to,
  at: head.receivedAt,
});

/** It looks for the successor once more, because only now has the resumed node shown whose work it had. */
function factsIn(scene: Scene, pausedAt: number, { points }: BackgroundWork): TakeoverFacts {
  const { sent, held, point, until } = scene;
  const found = successionIn(scene);
  const { fate, by } = fateOf(held, sent) ?? { fate: 'unknown' };
  return {
    node: held.from,
    role: point.job.role,
    held: requestOf(held),
    point: point.kind,
    place: point.place,
    places: points.map(({ place }) => place),
    customers: [...customersInHand(scene)],
    pausedAt,
    ...(found && {
      successor: {
        node: found.by.from,
        at: Math.max(pausedAt, timeOf(found.by, until)),
        how: found.how,
        request: requestOf(found.by),
      },
    }),
    resumedAt: until,
    staleWrite: { fate, ...(by && { request: requestOf(by) }) },
    work: stretchesIn(sent),
  };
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
