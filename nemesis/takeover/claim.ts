/** Did the paused node own its work? It did if it had claimed the job, or if it led. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Holding } from './lease.ts';
import { customersInHand, type Scene } from './successor.ts';
import {
  bringsWork,
  endsTransaction,
  hasEffect,
  isBegin,
  type Sent,
  transactionOf,
  withItsTransaction,
} from './watch.ts';
import { isClaimed, type PausePoint } from './work.ts';

/** The node's requests that have claimed this work, as far as the watch has seen them. */
export function claimOf(held: Sent, point: PausePoint, sent: readonly Sent[]): readonly TrafficRecord[] {
  const isOfWork = ({ customers }: Sent): boolean =>
    customers.length === 0 || held.customers.length === 0 || customers.some((one) => held.customers.includes(one));
  const own = sent.slice(0, sent.indexOf(held)).filter((one) => one.from === held.from && isOfWork(one));
  const steps = isClaimed(point) ? point.job.requests.filter(({ isClaim }) => isClaim) : [];
  return steps.flatMap(
    (step) => own.findLast((one) => one.like.includes(step) && (hasEffect(one) || bringsWork(one)))?.record ?? [],
  );
}

export function holdingIn(scene: Scene): Holding {
  const { sent, held, point } = scene;
  const own = sent.slice(0, sent.indexOf(held)).filter(({ from }) => from === held.from);
  const claim = claimOf(held, point, sent);
  const isInOpen = (request: Sent | undefined): boolean => {
    // Redis carries out nothing before EXEC.
    if (request === undefined || transactionOf(request) === undefined || request.head.protocol === 'redis')
      return false;
    const statements = withItsTransaction(request, own);
    return statements.some(({ head }) => !isBegin(head)) && !statements.some(endsTransaction);
  };
  // The held request may be a call or a publish, while the transaction of the poll waits.
  const isInTransaction = isInOpen(held) || isInOpen(own.findLast(bringsWork));
  return { node: held.from, point, customers: customersInHand(scene), claim, isInTransaction };
}

/**
 * The first request of a new leader. A standby asks in vain for a lock, and does nothing of the job until it has that.
 * A node that polls all the time needs no lock for this work, whatever else it may be elected to.
 */
export function electionIn({ sent, held, point, until }: Scene): Sent | undefined {
  const isOfJob = ({ like }: Sent): boolean => like.some((known) => point.job.requests.includes(known));
  const others = sent.filter(({ from, head }) => from !== held.from && head.receivedAt < until);
  for (const node of new Set(others.map(({ from }) => from))) {
    const own = others.filter(({ from }) => from === node);
    const first = own.find(isOfJob);
    if (first === undefined || first.head.receivedAt < held.head.receivedAt) continue;
    const asked = own.slice(0, own.indexOf(first));
    const isWon = (one: Sent, at: number): boolean =>
      hasEffect(one) &&
      asked.slice(0, at).some((earlier) => earlier.head.name === one.head.name && !hasEffect(earlier));
    if (asked.some(isWon)) return first;
  }
  return undefined;
}
