/** Sorts seams by what their requests do. The table of failures says which failure is tried at which. */
import type { Question } from '../../core/evidence/exploration.ts';
import { requestKinds } from '../../core/evidence/index.ts';
import { clients } from '../../nemesis/index.ts';
import type { Landmark } from './landmarks.ts';
import type { SeenSeam } from './seams.ts';

/**
 * In the order in which they are tried, which is that of the harm that they have done. `client` and `call` are
 * writes by HTTP, of the customer and between services. `quorum`: a write to several nodes. `inner`: inside a
 * transaction.
 */
export const seamKinds = [
  'call',
  'publish',
  'commit',
  'quorum',
  'ack',
  'delivery',
  'client',
  'turn',
  'read',
  'inner',
] as const;
export type SeamKind = (typeof seamKinds)[number];

/** Its kind, or a finer one. `autocommit`: outside a transaction. `for-message`: its caller has had a delivery. */
export type SeamTrait = SeamKind | Landmark | 'inner-write' | 'autocommit' | 'mail' | 'for-message';

/** The first is its kind. `all`: the seams of its journey. */
export function traitsOf(seam: SeenSeam, all: readonly SeenSeam[]): readonly [SeamKind, ...SeamTrait[]] {
  const { record, from, atMs } = seam;
  const kind = kindOf(seam, all);
  const finer: SeamTrait[] = [];
  if (kind === 'inner' && record?.effect === 'pending') finer.push('inner-write');
  if (record?.protocol === 'smtp') finer.push('mail');
  else if (kind === 'commit' && record?.transaction === undefined) finer.push('autocommit');
  const isItsDelivery = (other: SeenSeam): boolean =>
    other.from === from && other.record?.purpose === 'delivery' && other.atMs < atMs;
  if (kind === 'commit' && all.some(isItsDelivery)) finer.push('for-message');
  return [kind, ...finer];
}

/** For a link whose seams are turns. */
export function questionOnUnreadLink({ from, to }: Pick<SeenSeam, 'from' | 'to'>): Question {
  const name = `requests:${from}>${to}`;
  const text = `requests of ${from} → ${to} can't be read, so they are never lost, no node is killed at them, and their retries can't be counted; let the proxy read that link, or ignore ${name}`;
  return { name, text };
}

function kindOf(seam: SeenSeam, all: readonly SeenSeam[]): SeamKind {
  const { record, view, from, callees } = seam;
  if (record === undefined) return 'turn';
  const { purpose, effect, transaction, protocol = '', kind } = record;
  if (purpose === 'delivery' || purpose === 'ack') return purpose;
  if (transaction !== undefined && (effect === 'none' || effect === 'pending')) {
    const statements = all.filter((other) => other.record?.transaction === transaction);
    return statements[0] === seam && statements.every((other) => other.record?.effect === 'none') ? 'read' : 'inner';
  }
  const isGraphql = record.alias !== undefined;
  // Nothing tells the writes of gRPC from its reads. And a write that is refused may still be recorded.
  const isCall = protocol.startsWith('http') && (view?.mayWrite === true || (record.method === 'POST' && !isGraphql));
  if (effect === 'none' && !isCall) return 'read';
  if (from === clients) return 'client';
  if (callees.size > 1) return kind === undefined || kind === requestKinds.replicaWrite ? 'quorum' : 'read';
  return record.published !== undefined ? 'publish' : isCall ? 'call' : 'commit';
}
