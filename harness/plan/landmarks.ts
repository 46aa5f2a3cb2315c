/**
 * The few seams of a journey at which a slow failure is tried, such as a deploy, in place of all that are like them.
 */

import { isRepeatable } from '../../nemesis/aimed/failures.ts';
import { clients } from '../../nemesis/index.ts';
import { pausePointsIn } from './jobs.ts';
import { bringsWork, isDurableWork, type SeenSeam } from './seams.ts';

/**
 * - `after-answer`: a service's first write after the customer saw success, unless a job has caused it.
 * - `in-work`: the last write of the journey's last step, and the first of each job.
 * - `in-job`: each point at which a node can be paused in a job that another node could take over.
 * - `stale-check`: the two most telling of those in each job, but no COMMIT, before which row locks are held.
 * - `last-lock`: the last statement of a transaction that can deadlock, when there is most to repeat.
 * - `first-to-role`: the first request of a service to that role.
 * - `first-for-call`: the first write of a service while it serves the call of another.
 * - `first-inner`: the first request of any service.
 * - `pooled`: on each link to a SQL server, the first statement, and the first write inside a transaction.
 * - `later-step`: a request of the customer behind one that has written.
 * - `after-payment`: the customer's next request behind one that has paid, and each later one that makes services
 *   write.
 */
export type Landmark =
  | 'later-step'
  | 'after-payment'
  | 'after-answer'
  | 'in-work'
  | 'in-job'
  | 'stale-check'
  | 'last-lock'
  | 'first-to-role'
  | 'first-for-call'
  | 'first-inner'
  | 'pooled';

/** The drivers of other stores give a connection back by themselves. */
const ofPools = ['postgres', 'mysql'];

/** Each takes a lease, or two horizons if no node takes over. */
const pausesOfJob = 2;

const firstOfEach = (seams: readonly SeenSeam[], keyOf: (seam: SeenSeam) => unknown): readonly SeenSeam[] => [
  ...new Map(seams.toReversed().map((seam) => [keyOf(seam), seam])).values(),
];

export function landmarksIn(
  all: readonly SeenSeam[],
  nodesOf: (role: string) => number,
): readonly (readonly [Landmark, readonly SeenSeam[]])[] {
  const inner = all.filter(({ from, view }) => nodesOf(from) > 0 && view !== undefined);
  const lastSteps = all
    .filter(({ from }) => from === clients)
    .map((step) => inner.findLast((one) => isDurableWork(one) && isDuring(step, one) && !isOfJob(one, all)));
  const jobs = firstOfEach(inner.filter(bringsWork), ({ from, name }) => `${from} ${name}`).map((claim) => {
    const writes = inner.filter((one) => isDurableWork(one) && one.from === claim.from && one.atMs >= claim.atMs);
    // What it writes to its queue is mostly the claim itself.
    return writes.find(({ to }) => to !== (claim.poll ?? claim).to) ?? writes.find((one) => one !== claim);
  });
  const locking = inner.filter(({ view }) => view?.transaction !== undefined && view.offers?.includes('deadlock'));
  const pooled = inner.filter(
    ({ view, isPoll }) => !isPoll && ofPools.includes(view?.protocol ?? '') && view?.offers?.includes('fail'),
  );
  const pending = pooled.filter(({ record }) => record?.effect === 'pending');
  const linkOf = ({ from, to }: SeenSeam): string => `${from} ${to}`;
  const steps = all.filter(({ from, view }) => from === clients && view !== undefined);
  const behind = (at: number): readonly SeenSeam[] => (at === -1 ? [] : steps.slice(at + 1));
  const writes = (step: SeenSeam): boolean => inner.some((one) => isDurableWork(one) && isDuring(step, one));
  const points = pausePointsIn(all, (role) => nodesOf(role) > 1).filter(({ isUnqueued }) => !isUnqueued);
  const telling = points.filter(({ kind }) => kind === 'call' || kind === 'write' || kind === 'begin');
  const best = telling.filter((point) => telling.filter(({ job }) => job === point.job).indexOf(point) < pausesOfJob);
  return [
    ['in-job', points.map(({ seam }) => seam)],
    ['stale-check', best.map(({ seam }) => seam)],
    ['later-step', behind(steps.findIndex(({ view }) => view?.mayWrite))],
    ['after-payment', behind(steps.findIndex(({ pays }) => pays)).filter((step, at) => at === 0 || writes(step))],
    ['pooled', [...firstOfEach(pooled, linkOf), ...firstOfEach(pending, linkOf)]],
    ['after-answer', inner.filter(({ isAfterAnswer }) => isAfterAnswer)],
    ['in-work', [lastSteps.findLast(Boolean), ...jobs].flatMap((seam) => seam ?? [])],
    ['last-lock', firstOfEach(locking.toReversed(), ({ view }) => view?.transaction)],
    ['first-to-role', firstOfEach(inner, ({ to }) => to)],
    ['first-for-call', inner.filter(isCall).flatMap((call) => firstWriteFor(call, inner) ?? [])],
    ['first-inner', inner.slice(0, 1)],
  ];
}

function isDuring({ record: step }: SeenSeam, { record }: SeenSeam): boolean {
  const at = record?.receivedAt ?? 0;
  return step !== undefined && at > (step.forwardedAt ?? step.receivedAt) && at < (step.respondedAt ?? step.endedAt);
}

/** What the callee of this request sends before it answers. */
export const seamsWhileServing = (call: SeenSeam, all: readonly SeenSeam[]): readonly SeenSeam[] =>
  all.filter((seam) => seam.from === call.to && isDuring(call, seam));

const isCall = ({ view, isPoll }: SeenSeam): boolean =>
  view !== undefined && isRepeatable(view) && view.mayWrite === true && !isPoll;

const firstWriteFor = (call: SeenSeam, all: readonly SeenSeam[]): SeenSeam | undefined =>
  seamsWhileServing(call, all).find(
    ({ record, isPoll }) => !isPoll && record !== undefined && record.effect !== 'none',
  );

/** The call of another service for which this is the first write. */
export const callAround = (write: SeenSeam, all: readonly SeenSeam[]): SeenSeam | undefined =>
  all.find((call) => call.from !== clients && isCall(call) && firstWriteFor(call, all)?.record === write.record);

const isOfJob = (seam: SeenSeam, all: readonly SeenSeam[]): boolean =>
  all.some((one) => one.from === seam.from && one.atMs <= seam.atMs && bringsWork(one));

/** No answer waits for them, and no job stands for them. */
export function unawaitedWrites(all: readonly SeenSeam[]): readonly SeenSeam[] {
  const steps = all.filter(({ from }) => from === clients);
  const isLate = (seam: SeenSeam): boolean => !steps.some((step) => isDuring(step, seam)) && !isOfJob(seam, all);
  return all.filter((seam) => seam.from !== clients && isDurableWork(seam) && isLate(seam));
}

/** The first write of each service after each answer. Only a run that pauses between its steps shows them all. */
export function writesAfterAnswers(all: readonly SeenSeam[]): readonly SeenSeam[] {
  const steps = all.filter(({ from }) => from === clients);
  return firstOfEach(
    unawaitedWrites(all),
    ({ from, atMs }) => `${from} ${steps.findLastIndex((step) => step.atMs < atMs)}`,
  );
}
