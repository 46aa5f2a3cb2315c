/** What has become of the write that a node was about to make when it was paused, and of the rest of its job. */

import type { TakeoverFacts } from '../../core/evidence/takeover.ts';
import { isStatement } from '../../core/evidence/traffic.ts';
import { customersInHand, type Scene } from './successor.ts';
import { does, endsTransaction, hasEffect, hasFailed, type Sent, transactionOf, withItsTransaction } from './watch.ts';

export interface Fate {
  readonly fate: TakeoverFacts['staleWrite']['fate'];
  /** The request that shows it. */
  readonly by?: Sent;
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

/** `hasChanged`: see `Aftermath`. `undefined`: the held request, or its transaction, has not ended yet. */
export function fateOf(held: Sent, sent: readonly Sent[], hasChanged?: boolean): Fate | undefined {
  const all = withItsTransaction(held, sent);
  const rest = all.slice(all.indexOf(held));
  const end = transactionOf(held) === undefined ? held : rest.find(endsTransaction);
  // The server has ended the session meanwhile, as for an idle transaction.
  const isShutOut = held.record?.outcome === 'callee-closed' && held.record.forwardedAt === undefined;
  const failed = isShutOut ? held : rest.find(hasFailed);
  if (failed !== undefined) return { fate: 'refused', by: failed };
  if (end?.record === undefined) return undefined;
  const writes = rest.filter((one) => does(one, 'write'));
  const [first = does(held, 'commit') ? held : undefined] = writes;
  // A bare BEGIN may turn out to be that of a poll.
  if (first === undefined) return { fate: rest.some((one) => does(one, 'read')) ? 'never sent' : 'unknown' };
  const empty = writes.find(({ record }) => record?.effect === 'none' && record.purpose !== 'ack');
  if (empty !== undefined && (empty === first || !hasEffect(end))) return { fate: 'matched no row', by: empty };
  // A function, a script or a `WITH … UPDATE` doesn't tell whether it has matched a row.
  const isScript = end.record.protocol === 'redis' && /^(?:EVAL|FCALL)/.test(end.record.method);
  if (isScript || (isStatement(end.record) && end.record.effect === 'unknown'))
    return { fate: hasChanged === undefined ? 'unknown' : hasChanged ? 'applied' : 'changed nothing', by: first };
  if (hasEffect(end) || end.record.effect === 'applied') return { fate: 'applied', by: first };
  return { fate: end.record.effect === 'none' ? 'refused' : 'unknown', by: first };
}
