/** What the readers of single APIs are given and return, and what they have in common. */
import type { Effect } from '../../../core/evidence/index.ts';
import type { RequestHead, ResponseSummary } from '../../messages/index.ts';
import type { RecentMap } from '../../messages/recent-map.ts';
import type { Cluster, Transaction } from './cluster.ts';
import type { Body, Partition } from './layouts.ts';

export interface Session {
  readonly cluster: Cluster;
  readonly idPrefix: string | undefined;
  /** The topics that this connection fetches, and the offsets by partition. */
  fetching?: { readonly path: string; readonly offsets: RecentMap<string, number> };
}

export interface Decoded {
  readonly body: Body;
  /** Otherwise `body` has only its first fields. */
  readonly isWhole: boolean;
}

export interface Request extends Decoded {
  readonly api: string;
  /** The node, and the id that its client gives itself. */
  readonly client: string;
}

export interface Meaning {
  /** Without a `name`, it is named by its API and `path`. */
  readonly head: Partial<RequestHead>;
  /** It is kept until the response, so it must not hold on to the bytes of the request. */
  readonly answer?: (response: Decoded) => ResponseSummary;
  /** The consumer that it speaks for. */
  readonly member?: Member;
}

export interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

export interface NamedPartition extends Partition {
  readonly topic: string | undefined;
  /** `orders/0` */
  readonly place: string;
}

export function partitionsOf({ topics = [] }: Body, cluster: Cluster): readonly NamedPartition[] {
  const named: NamedPartition[] = [];
  for (const one of topics) {
    const topic = cluster.nameOf(one);
    for (const partition of one.partitions ?? [])
      named.push(Object.assign(partition, { topic, place: `${topic ?? one.topicId}/${partition.index}` }));
  }
  return named;
}

const namesMax = 10;

/** Sorted, because clients keep them in hash tables. */
export function listOf(names: Iterable<string | undefined>): string {
  const distinct = new Set(names);
  distinct.delete(undefined);
  return [...distinct].sort().slice(0, namesMax).join(', ');
}

export const nameOf = (api: string, subject: string): string => (subject === '' ? api : `${api} ${subject}`);

export function statusOf(parts: readonly { readonly errorCode?: number }[]): ResponseSummary {
  const code = parts.find(({ errorCode = 0 }) => errorCode !== 0)?.errorCode;
  return code === undefined ? { status: 200 } : { status: 500, problem: String(code) };
}

/** Each partition of a write has its own code. `refusals`: those that a broker only sends before it writes. */
export function effectOfWrite(
  partitions: readonly Partition[],
  isWhole: boolean,
  refusals: ReadonlySet<number | undefined>,
  transaction: Transaction | undefined,
  name: string,
): Effect {
  if (!partitions.some(({ errorCode }) => errorCode === 0))
    return isWhole && partitions.every(({ errorCode }) => refusals.has(errorCode)) ? 'none' : 'unknown';
  if (transaction === undefined) return 'applied';
  if (transaction.pending.size < namesMax) transaction.pending.add(name);
  return 'pending';
}
