/**
 * Has another node taken over? Under load the others work all the time, so it must be the very work that the paused
 * node has in hand. A node that is resumed too early writes before its successor checks, and its bug stays hidden.
 */
import {
  bringsWork,
  does,
  endsTransaction,
  hasEffect,
  isBegin,
  type Sent,
  transactionOf,
  withItsTransaction,
} from './watch.ts';
import type { JobRequest, PausePoint } from './work.ts';

export interface Scene {
  readonly sent: readonly Sent[];
  readonly held: Sent;
  readonly point: PausePoint;
  /** There is only one customer. */
  readonly isAlone: boolean;
  /** Now, or the end of the pause. What the other nodes do later doesn't count. */
  readonly until: number;
  /** The same write of another node, which is held too, so that the stale one comes first. */
  readonly rival?: Sent | undefined;
}

export interface Succession {
  readonly by: Sent;
  readonly how: 'took over' | 'blocked';
  /** It has come as far as the paused node, for the same customer. Otherwise the pause should go on for a while. */
  readonly isCertain: boolean;
}

/** A statement that has had no response for so long waits for a lock. */
const blockedNs = 1e9;
/** With fewer jobs than this, values may differ by chance. */
const distinctValuesMin = 3;

const customersOf = (some: readonly Sent[]): readonly string[] => [...new Set(some.flatMap((one) => one.customers))];

const isOfJob = ({ like }: Sent, { job }: PausePoint): boolean => like.some((known) => job.requests.includes(known));

/** The write that shows that a node has come as far as this point: the next one, or else the last before it. */
function goalOf({ point: { job, request }, isAlone }: Scene): JobRequest | undefined {
  const isTelling = (one: JobRequest): boolean => one.does === 'write' && (isAlone || one.namesCustomer);
  const at = job.requests.indexOf(request);
  const last = job.requests.slice(0, at).findLast(isTelling);
  return request.does === 'commit' ? last : (job.requests.slice(at).find(isTelling) ?? last);
}

/**
 * Whose work is held? If neither the request nor its transaction tells, as with a bare BEGIN, it may be that of any
 * customer whom the node has read and nobody has finished. After the pause, the rest of the transaction tells.
 */
export function customersInHand(scene: Scene): readonly string[] {
  const { sent, held, point } = scene;
  const named = held.customers.length > 0 ? held.customers : customersOf(withItsTransaction(held, sent));
  if (named.length > 0) return named;
  const before = sent.slice(0, sent.indexOf(held)).filter((one) => isOfJob(one, point));
  const own = before.filter(({ from, customers }) => from === held.from && customers.length > 0);
  const goal = goalOf(scene);
  const { requests } = point.job;
  if (goal === undefined || requests.indexOf(goal) < requests.indexOf(point.request)) return customersOf(own.slice(-1));
  const finished = customersOf(before.filter(({ like }) => like.includes(goal)));
  return customersOf(own).filter((customer) => !finished.includes(customer));
}

export function successionIn(scene: Scene): Succession | undefined {
  const { sent, held, point, isAlone, until } = scene;
  if (scene.rival !== undefined) return { by: scene.rival, how: 'took over', isCertain: true };
  const customers = customersInHand(scene);
  const meanwhile = sent.filter(
    ({ from, head, record }) =>
      from !== held.from && head.receivedAt < until && (record?.endedAt ?? until) > held.head.receivedAt,
  );
  const others = isAlone ? withoutEarlierWork(meanwhile, customers, sent) : meanwhile;
  const done = others.filter((one) => isOfJob(one, point) && hasEffect(one) && hasEnded(one, until));
  /** The request with which these have covered every customer in hand. */
  const completing = (some: readonly Sent[]): Sent | undefined => {
    if (isAlone) return some[0];
    const firsts = customers.map((customer) => some.find((one) => one.customers.includes(customer)));
    return firsts.includes(undefined) ? undefined : some.findLast((one) => firsts.includes(one));
  };

  const goal = goalOf(scene);
  const atGoal = goal && completing(done.filter(({ like }) => like.includes(goal)));
  if (atGoal !== undefined && isFinished(atGoal, scene)) return { by: atGoal, how: 'took over', isCertain: true };

  const waiting = others.filter((one) => waitsForLock(one, scene) && !pollsBehindClaim(one, scene));
  const namedBy = (one: Sent): readonly string[] => customersOf(withItsTransaction(one, sent));
  const blocked = waiting.find((one) =>
    isAlone ? does(one, 'write') : namedBy(one).some((customer) => customers.includes(customer)),
  );
  if (blocked !== undefined) return { by: blocked, how: 'blocked', isCertain: true };

  // A successor that finds the work half done may claim it, and then skip the write.
  const byValue = held.customers.length > 0 ? undefined : withSameValue(done, scene);
  const by = byValue ?? completing(done) ?? withSameMessage(done, scene);
  if (by !== undefined) return { by, how: 'took over', isCertain: false };

  // A new leader may wait to raise the token. But another job that waits for a shared counter is no successor.
  const candidate =
    waiting.find((one) => !does(one, 'write') && namedBy(one).length === 0) ?? withSameValue(waiting, scene);
  return candidate && { by: candidate, how: 'blocked', isCertain: false };
}

/** A reaper may free a job that an earlier trial has left. Its claim names nobody, so only what follows tells. */
function withoutEarlierWork(some: readonly Sent[], own: readonly string[], sent: readonly Sent[]): readonly Sent[] {
  const isEarlier = ({ customers }: Sent): boolean =>
    customers.length > 0 && !customers.some((one) => own.includes(one));
  const last = own.length === 0 ? undefined : some.findLast(isEarlier);
  if (last === undefined) return some;
  const end = withItsTransaction(last, sent).at(-1) ?? last;
  const isOwn = (one: Sent): boolean => customersOf(withItsTransaction(one, sent)).some((id) => own.includes(id));
  return some.filter((one) => one.from !== last.from || one.head.receivedAt > end.head.receivedAt || isOwn(one));
}

const hasEnded = ({ record }: Sent, until: number): boolean => record !== undefined && record.endedAt <= until;

const isFinished = (one: Sent, { sent, until }: Scene): boolean =>
  transactionOf(one) === undefined ||
  withItsTransaction(one, sent).some((other) => endsTransaction(other) && hasEnded(other, until));

/** The paused node must be able to have a lock there: by an open transaction, or an advisory one. */
function waitsForLock(one: Sent, { sent, held, until }: Scene): boolean {
  const { protocol, receivedAt, path } = one.head;
  if (hasEnded(one, until) || until - receivedAt < blockedNs || receivedAt < held.head.receivedAt) return false;
  if ((protocol !== 'postgres' && protocol !== 'mysql') || /sleep\s*\(/i.test(path)) return false;
  const own = sent.filter((other) => other.from === held.from && other.to === one.to && hasEnded(other, until));
  const isOpen = ([transaction, statements]: [string | undefined, readonly Sent[]]): boolean =>
    transaction !== undefined && !statements.some(endsTransaction) && statements.some(({ head }) => !isBegin(head));
  return /advisory_lock|get_lock/i.test(path) || [...Map.groupBy(own, transactionOf)].some(isOpen);
}

/** Without SKIP LOCKED, every poll waits for an open claim. That says nothing about the lease which follows it. */
function pollsBehindClaim(one: Sent, { sent, held, point }: Scene): boolean {
  const actions = point.job.requests.map((known) => known.does);
  const worksAfterCommit = actions.includes('commit') && actions.indexOf('commit') < actions.lastIndexOf('write');
  return worksAfterCommit && does(one, 'start') && withItsTransaction(held, sent).some(bringsWork);
}

/** The broker has delivered the paused node's last message again. */
function withSameMessage(others: readonly Sent[], { sent, held }: Scene): Sent | undefined {
  const delivery = sent.slice(0, sent.indexOf(held)).findLast((one) => one.from === held.from && bringsWork(one));
  const messages = held.head.messages ?? delivery?.record?.messages ?? [];
  return others.find(({ record }) => record?.messages?.some((message) => messages.includes(message)));
}

/**
 * For jobs that carry only the system's own ids. A position of a request identifies the job if the other nodes never
 * repeat a value there: of `(17, 500)`, `(18, 500)` and `(19, 500)`, the first does.
 */
function withSameValue(others: readonly Sent[], { sent, held, point }: Scene): Sent | undefined {
  // Behind a BEGIN, a node that checks first finds its job done and writes nothing. Then only that read has the id.
  for (const own of withItsTransaction(held, sent).filter((one) => does(one, 'write') || does(one, 'read'))) {
    const alike = sent.filter(({ from, like }) => from !== held.from && like[0] === own.like[0]);
    const timesInJob = own.like.filter((known) => point.job.requests.includes(known)).length;
    for (const [position, value] of own.values) {
      const values = alike.flatMap((one) => one.values.get(position) ?? []);
      const groups = [...Map.groupBy(values, (one) => one).values()];
      if (groups.length < distinctValuesMin || groups.some(({ length }) => length > timesInJob)) continue;
      const same = alike.find((one) => one.values.get(position) === value);
      // A time of day is the same in two jobs of one moment.
      if (same === undefined || same.head.receivedAt - held.head.receivedAt < blockedNs) continue;
      const shown = does(own, 'write') ? [same] : withItsTransaction(same, sent).filter((one) => does(one, 'write'));
      const by = shown.find((one) => others.includes(one));
      if (by !== undefined) return by;
    }
  }
  return undefined;
}
