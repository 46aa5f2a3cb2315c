/** What has become of the write that a node was about to make when it was paused, and of the rest of its job. */

import type { StaleFate } from '../../core/evidence/takeover.ts';
import { isRefusal, isStatement, type TrafficRecord } from '../../core/evidence/traffic.ts';
import { customersInHand, type Scene } from './successor.ts';
import { bringsWork, does, endsTransaction, hasEffect, type Sent, transactionOf, withItsTransaction } from './watch.ts';

export interface Fate {
  readonly fate: StaleFate;
  /** The request that shows it. */
  readonly by?: Sent;
  /** The read after which its sender gave it up. */
  readonly check?: Sent;
}

/** When the woken node last worked on its job. It may also work for others meanwhile, and poll. */
export function lastWorkOf(scene: Scene, now: number): number {
  const { sent, held, until: resumedAt } = scene;
  const inHand = customersInHand(scene);
  const isOfJob = (one: Sent): boolean =>
    one.customers.length > 0
      ? one.customers.some((customer) => inHand.includes(customer))
      : one.like.length > 0 && !does(one, 'start');
  const own = sent.slice(sent.indexOf(held)).filter((one) => one.from === held.from && isOfJob(one));
  return Math.max(resumedAt, ...own.map(({ record }) => record?.endedAt ?? now));
}

/** The writes with which the woken node has finished its job, if they were applied: the first of each transaction. */
export function laterWritesOf(scene: Scene): readonly Sent[] {
  const { sent, held, until: resumedAt } = scene;
  const inHand = customersInHand(scene);
  const own = sent.slice(sent.indexOf(held) + 1).filter(({ from }) => from === held.from);
  const nextJob = own.findIndex((one) => bringsWork(one) && one.head.receivedAt > resumedAt);
  const writes = own
    .slice(0, nextJob === -1 ? undefined : nextJob)
    .filter((one) => does(one, 'write') && one.head.purpose !== 'ack' && one.head.receivedAt > resumedAt)
    .filter(({ customers }) => customers.length === 0 || customers.some((one) => inHand.includes(one)));
  const unitOf = (one: Sent): string | Sent => transactionOf(one) ?? one;
  return [...Map.groupBy(writes, unitOf)].flatMap(([unit, [first]]) =>
    first !== undefined && unit !== unitOf(held) && fateOf(first, sent)?.fate === 'applied' ? first : [],
  );
}

/** `hasChanged`: see `Aftermath`. `undefined`: the held request, or its transaction, has not ended yet. */
export function fateOf(held: Sent, sent: readonly Sent[], hasChanged?: boolean): Fate | undefined {
  const all = withItsTransaction(held, sent);
  const rest = all.slice(all.indexOf(held));
  const end = transactionOf(held) === undefined ? held : rest.find(endsTransaction);
  // The server has ended the session meanwhile, as for an idle transaction.
  if (held.record?.outcome === 'callee-closed' && held.record.forwardedAt === undefined)
    return { fate: 'shut out', by: held };
  const refused = rest.find(({ record }) => record !== undefined && isRefusal(record) && !mayHaveWorked(record));
  // After a savepoint, a transaction outlives an error.
  if (refused !== undefined && end?.record?.effect !== 'applied') return { fate: 'refused', by: refused };
  if (end?.record === undefined) return undefined;
  const writes = rest.filter((one) => does(one, 'write'));
  const [first = does(held, 'commit') ? held : undefined] = writes;
  const check = rest.findLast((one) => does(one, 'read'));
  // A bare BEGIN may turn out to be that of a poll.
  if (first === undefined) return check === undefined ? { fate: 'unknown' } : { fate: 'never sent', check };
  const empty = writes.find((one) => wasAnswered(one) && one.record?.effect === 'none' && one.record.purpose !== 'ack');
  const isApplied = hasEffect(end) || end.record.effect === 'applied';
  if (empty !== undefined && (empty === first || !isApplied)) return { fate: 'matched no row', by: empty };
  if (!wasAnswered(end) && end.record.effect !== 'applied') return { fate: 'unknown', by: first };
  // A function, a script or a `WITH … UPDATE` doesn't tell whether it has matched a row.
  const isScript = end.record.protocol === 'redis' && /^(?:EVAL|FCALL)/.test(end.record.method);
  if (isScript || (isStatement(end.record) && end.record.effect === 'unknown'))
    return { fate: hasChanged === undefined ? 'unknown' : hasChanged ? 'applied' : 'changed nothing', by: first };
  if (isApplied) return { fate: 'applied', by: first };
  if (end.record.effect !== 'none') return { fate: 'unknown', by: first };
  // Otherwise the store has declined to commit, as Redis does after WATCH.
  return { fate: /^(?:ROLLBACK|DISCARD|abort)/i.test(end.record.name ?? '') ? 'rolled back' : 'refused', by: first };
}

/** A service may fail after its commit, and a gateway may answer for it. */
const mayHaveWorked = ({ protocol = '', status = 0, effect }: TrafficRecord): boolean =>
  protocol.startsWith('http') && status >= 500 && effect !== 'none';

/**
 * The proxy still reads the response if the sender has timed out. After a closed channel none comes, which is a 499.
 */
const wasAnswered = ({ record }: Sent): boolean =>
  record?.outcome === 'completed'
    ? (record.status ?? 0) < 400
    : record?.respondedAt !== undefined && (record.status ?? 499) < 400;
