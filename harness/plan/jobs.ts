/**
 * Finds the background work among the seams of a journey: what a node does while it serves no request. And it ranks the
 * points at which a pause of that node would tell most.
 */

import { namesLog } from '../../checkers/effects/index.ts';
import type { Question } from '../../core/evidence/exploration.ts';
import type { PointKind } from '../../core/evidence/takeover.ts';
import { isStatement, recordedSqlLength, type TrafficRecord } from '../../core/evidence/traffic.ts';
import { defined } from '../../core/util/defined.ts';
import { msOf } from '../../core/util/nanoseconds.ts';
import type { Job, JobRequest, PausePoint } from '../../nemesis/takeover/index.ts';
import { objectsOf, type SeenSeam } from './seams.ts';

export interface RankedPoint extends PausePoint {
  readonly seam: SeenSeam;
  /** Lower ones tell more. */
  readonly rank: number;
  readonly isUnqueued: boolean;
  /** It writes more than the books of its queue. */
  readonly isEffect: boolean;
  /** What its job has written before it. Empty unless that is only the claim, and perhaps a log of attempts. */
  readonly opening: readonly SeenSeam[];
}

interface Step extends JobRequest {
  readonly seam: SeenSeam;
  readonly record: TrafficRecord;
}

/** A write that comes again after this time is driven by a timer. */
const heartbeatNs = 100e6;

/** A check is stale just before the write. Before COMMIT, the node's row locks often keep a successor away. */
const ranks: Readonly<Record<PointKind, number>> = { call: 0, write: 1, begin: 3, commit: 4, ack: 6, claim: 9 };
const penalties = { noInsert: 1, ofQueue: 4, unqueued: 10 };

/** The most telling first. `isService`: does this role run the application's code? */
export function pausePointsIn(
  seams: readonly SeenSeam[],
  isService: (role: string) => boolean,
): readonly RankedPoint[] {
  const all = seams.flatMap(stepsOf).sort((a, b) => a.record.endedAt - b.record.endedAt);
  const inner = all.filter(({ seam }) => isService(seam.from));
  const surely = inner.filter((step) => isServing(step, all));
  const serving = [...surely, ...inner.filter((step) => !surely.includes(step) && repeatsServing(step, surely, all))];
  const background = inner
    .filter((step) => !serving.includes(step) && !isHeartbeat(step, inner))
    .map((step) => ({ ...step, isShared: serving.some((other) => isAlike(step, other)) }));
  return [...Map.groupBy(background, ({ record }) => record.from).values()]
    .flatMap(cutIntoJobs)
    .flatMap((steps) => pointsOf(steps, all))
    .sort((a, b) => a.rank - b.rank);
}

/** For a role whose pauses can't have a successor. `why` is a clause. */
export const questionOnSecondNode = (role: string, why: string): Question => ({
  name: `a second ${role}`,
  text: `${role} claims its work, so a pause could harm it wherever it runs twice, as during a deployment. That is untested, because it has one node, and ${why}. If it never runs twice, ignore this`,
});

/** A poll that only reads is no seam, but the write behind it knows of it. */
function stepsOf(seam: SeenSeam): readonly Step[] {
  const { record, poll, view } = seam;
  if (record === undefined || seam.isLock) return [];
  const stepOf = (of: TrafficRecord, to: string, does: Step['does'], name = of.name ?? ''): Step => ({
    ...{ seam, record: of, to, does, name, ...defined({ shape: of.shape }) },
    namesCustomer: of.journeys !== undefined,
    isShared: false,
  });
  // The seam's name has more of its ids masked, unless the target's `classify` has given it.
  const name = view?.key === undefined ? seam.name : view.name;
  const own = stepOf(record, seam.to, seam.isPoll ? 'start' : actionOf(record), name);
  return poll === undefined ? [own] : [stepOf(poll.record, poll.to, 'start'), own];
}

function actionOf({ purpose, effect, transaction, name = '', path }: TrafficRecord): Step['does'] {
  if (purpose === 'delivery' || /\bskip\s+locked\b/i.test(path)) return 'start';
  if (effect === 'none' && purpose !== 'ack') return 'read';
  return transaction !== undefined && /^(?:COMMIT|EXEC\b)/i.test(name) ? 'commit' : 'write';
}

const isAlike = (a: Step, b: Step): boolean =>
  a.seam.from === b.seam.from && a.to === b.to && a.name === b.name && a.shape === b.shape;

const isDuring = (record: TrafficRecord, request: TrafficRecord): boolean =>
  request.to === record.from && request.receivedAt <= record.receivedAt && record.endedAt <= request.endedAt;

/**
 * A job may begin by chance while its node serves a request. That request's transaction is then known by its twin: an
 * earlier or later request of the same name has had the same statements, and this one has no others like them.
 */
function repeatsServing(step: Step, serving: readonly Step[], all: readonly Step[]): boolean {
  if (step.record.transaction === undefined) return false;
  const ofNode = (one: Step): readonly Step[] => all.filter(({ record }) => record.from === one.record.from);
  const unit = unitOf(step, ofNode(step));
  const isTwin = (other: readonly Step[]): boolean =>
    other.length === unit.length && other.every((one, at) => serving.includes(one) && isAlike(one, unit[at] as Step));
  const twins = serving.filter((one) => isAlike(one, step) && isTwin(unitOf(one, ofNode(one))));
  const hasTwin = ({ record: request }: Step): boolean => twins.some(({ record }) => isDuring(record, request));
  return all.some(
    (request) =>
      unit.every(({ record }) => isDuring(record, request.record)) &&
      !hasTwin(request) &&
      all.some((other) => isAlike(other, request) && hasTwin(other)),
  );
}

/**
 * A node that both serves and works may get a job while a request is open, such as a customer's wait for the result.
 */
function isServing({ record }: Step, all: readonly Step[]): boolean {
  // The write that queues a job may end after the blocking poll which it wakes.
  const start = all.findLast(
    ({ does, record: one }) =>
      does === 'start' && one.from === record.from && (one === record || one.endedAt <= record.receivedAt),
  );
  return all.some(({ record: request, does }) => {
    if (!isDuring(record, request)) return false;
    if (start === undefined) return true;
    const isOwnPoll =
      start.record.receivedAt > request.receivedAt &&
      !start.seam.isPoll &&
      start.seam.poll === undefined &&
      start.record.purpose !== 'delivery';
    if (isOwnPoll) return true;
    return start.record.endedAt < request.receivedAt && (does !== 'read' || record.effect === 'none');
  });
}

function isHeartbeat(step: Step, all: readonly Step[]): boolean {
  const { does, name, record } = step;
  if (does !== 'write' || record.transaction !== undefined) return false;
  if (/^P?EXPIRE/.test(name)) return true;
  const isRepeated = all.some(
    (other) => isAlike(step, other) && Math.abs(other.record.receivedAt - record.receivedAt) > heartbeatNs,
  );
  // An ORM sends one statement for every change of a row, so an UPDATE must also set a time, and nothing else.
  return (
    isRepeated &&
    (/^(?:EVAL|SET )/.test(name) ||
      /\bset\s+\S*(?:at|until|time|lease|expir\w+)\W?\s*=[^=]*\bwhere\b/i.test(record.path))
  );
}

function cutIntoJobs(ofNode: readonly Step[]): readonly (readonly Step[])[] {
  const jobs: Step[][] = [[]];
  for (const step of ofNode) {
    if (step.does === 'start' && jobs.at(-1)?.some(({ does }) => does === 'write')) jobs.push([]);
    // A node may run two jobs at once, and the rest of a transaction belongs to the one that has begun it.
    const begun =
      step.does === 'start' ? undefined : jobs.findLast((steps) => unitOf(step, steps).some((one) => one !== step));
    (begun ?? jobs.at(-1))?.push(step);
  }
  // Before its start, as at the BEGIN of its claim, a node has no work in hand.
  return jobs.map((steps) => {
    const start = steps.findIndex(({ does }) => does === 'start');
    return start === -1 ? steps : steps.slice(start);
  });
}

/** The step with the others of its transaction. */
const unitOf = (step: Step, steps: readonly Step[]): readonly Step[] =>
  step.record.transaction === undefined
    ? [step]
    : steps.filter(({ record }) => record.transaction === step.record.transaction);

const writesIn = (steps: readonly Step[]): readonly Step[] => steps.filter(({ does }) => does === 'write');

/** It probably keeps the books of the queue or of a lock, and is no effect for the customer. */
function isOfQueue(step: Step, steps: readonly Step[]): boolean {
  // A broker's queue may have the name of the table that its jobs fill.
  const polled = steps.filter(({ does, to }) => does === 'start' && to === step.to).flatMap(objectsOf);
  // The functions of one library, as in `SELECT queue_fetch_job` and `SELECT queue_finish_job`.
  const [, library] = /^SELECT ([a-z]+_)/.exec(step.name) ?? [];
  if (library !== undefined && polled.some((object) => object.startsWith(library))) return true;
  if (step.record.protocol === 'redis') return !/^(?:[HZ]?INCR|DECR|[LR]PUSH|XADD)/.test(step.name);
  return (
    isStatement(step.record) && objectsOf(step).every((object) => polled.includes(object) || /lock|lease/i.test(object))
  );
}

/**
 * A call of gRPC to the service that has brought the job, as a worker of Temporal makes to report. It has only an
 * opaque token, so a takeover could never be told from another customer's job.
 */
const isOpaqueReport = ({ to, record, namesCustomer }: Step, steps: readonly Step[]): boolean =>
  record.protocol === 'http2' && !namesCustomer && steps.some((one) => one.does === 'start' && one.to === to);

/** The script or function that has returned this job is called again, and returns none. The job is done by then. */
const asksForNext = (step: Step, steps: readonly Step[]): boolean =>
  step.record.isEmpty === true &&
  !step.namesCustomer &&
  steps.slice(0, steps.indexOf(step)).some((one) => isAlike(one, step) && one.record.isEmpty !== true);

function kindsOf(step: Step, steps: readonly Step[]): readonly PointKind[] {
  const { does, record } = step;
  const unit = unitOf(step, steps);
  const writes = writesIn(unit);
  if (does === 'start' || writes.length === 0 || isOpaqueReport(step, steps) || asksForNext(step, steps)) return [];
  if (record.purpose === 'ack') return ['ack'];
  if (!isStatement(record)) return does === 'write' ? ['call'] : [];
  const hasOnlyRead = steps
    .slice(0, steps.indexOf(writes[0] ?? step))
    .every((one) => one.record.effect === 'none' && one.record.purpose !== 'delivery');
  const isClaim =
    hasOnlyRead && writes.every((one) => isOfQueue(one, steps)) && writesIn(steps).at(-1) !== writes.at(-1);
  if (isClaim) return step === writes[0] ? ['claim'] : [];
  // Redis carries out nothing before EXEC, so all points of its transaction are one.
  if (record.protocol === 'redis') return step === writes[0] ? ['write'] : [];
  if (does === 'commit') return ['commit'];
  const isBehindCheck = step === writes[0] || unit[unit.indexOf(step) - 1]?.does === 'read';
  const kinds: PointKind[] = does === 'write' && isBehindCheck ? ['write'] : [];
  // BEGIN is no seam, so the first statement behind it stands for it.
  return step === unit[0] && record.transaction !== undefined ? [...kinds, 'begin'] : kinds;
}

/** It has taken a message, or changed something. A poll that only reads leaves the job to any node. */
const takes = ({ record }: Step): boolean => record.purpose === 'delivery' || record.effect !== 'none';

const isLocking = ({ does, record: { transaction, path } }: Step): boolean =>
  does === 'start' && transaction !== undefined && /\bfor\s+(?:no\s+key\s+)?update\b|advisory_xact_lock/i.test(path);

function claimIn(steps: readonly Step[]): readonly Step[] {
  // A record has only the beginning of a long statement, and a lock is named at its end.
  const mayLock = (step: Step): boolean =>
    (isLocking(step) || (step.does === 'start' && step.record.path.length >= recordedSqlLength)) &&
    writesIn(unitOf(step, steps)).length > 0;
  const first = steps.find((step) => takes(step) || mayLock(step));
  // Without a poll, a call is no claim: nothing shows that another node could have made it.
  return first === undefined || (first.does !== 'start' && !isStatement(first.record)) ? [] : unitOf(first, steps);
}

function openingOf(step: Step, claim: readonly Step[], steps: readonly Step[]): readonly SeenSeam[] {
  const unit = unitOf(step, steps);
  const written = steps.slice(0, steps.indexOf(step)).filter((one) => takes(one) && !unit.includes(one));
  const isOpening = (one: Step): boolean =>
    claim.includes(one) || (isStatement(one.record) && objectsOf(one).every(namesLog));
  return written.every(isOpening) ? written.map(({ seam }) => seam) : [];
}

function pointsOf(steps: readonly Step[], all: readonly Step[]): readonly RankedPoint[] {
  const [first] = steps;
  if (first === undefined) return [];
  const role = first.seam.from;
  const claim = claimIn(steps);
  const job: Job = {
    role,
    requests: steps.map((step): JobRequest => {
      const { seam: _, record, ...request } = step;
      return {
        ...request,
        ...(claim.includes(step) && { isClaim: true }),
        ...(claim.includes(step) && isLocking(step) && { isLocking: true }),
        ...(record.purpose === 'ack' && { isAck: true }),
      };
    }),
    durationMs: msOf((steps.at(-1) ?? first).record.endedAt - first.record.endedAt),
    ...(first.does === 'start' && first.seam.poll && { pollMs: msOf(first.seam.poll.periodNs) }),
  };
  const isUnqueued = first.does !== 'start' && all.some(({ to }) => to === role);
  return steps.flatMap((step, at) => {
    const { seam } = step;
    const writes = writesIn(unitOf(step, steps));
    const request = job.requests[at] as JobRequest;
    const isEffect = !writes.every((one) => isOfQueue(one, steps));
    return kindsOf(step, steps).map((kind) => {
      const rank =
        ranks[kind] +
        (kind === 'write' && !writes.some(({ name }) => /insert/i.test(name)) ? penalties.noInsert : 0) +
        (isEffect ? 0 : penalties.ofQueue) +
        (isUnqueued ? penalties.unqueued : 0);
      const place = `${kind === 'begin' ? 'the BEGIN of ' : ''}${seam.request} (${role} → ${seam.to})`;
      return { job, request, kind, place, seam, rank, isUnqueued, isEffect, opening: openingOf(step, claim, steps) };
    });
  });
}
