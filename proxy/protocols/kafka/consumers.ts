/**
 * Fetch delivers messages, and OffsetCommit acknowledges them. A message is named `group topic/partition@offset`,
 * because its delivery to another group is no second delivery. Both list the first messages of each partition, so a
 * commit that had no effect shares some with the Fetch that follows it.
 */
import { defined } from '../../../core/util/defined.ts';
import type { ResponseSummary } from '../../messages/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import { messagesIn } from './journeys.ts';
import {
  type Decoded,
  effectOfWrite,
  listOf,
  type Meaning,
  nameOf,
  partitionsOf,
  type Request,
  type Session,
  statusOf,
} from './meaning.ts';
import { batchesIn, Keys, listedMax } from './records.ts';

/** From version 15 on, only brokers send this tagged field of a Fetch. */
const replicaStateTag = 1;

/** A wrong generation, member or epoch (22, 25, 82, 113), too much metadata (12), and no permission (29, 30). */
const refusals: ReadonlySet<number | undefined> = new Set([12, 22, 25, 29, 30, 82, 113]);

const partitionsMax = 10_000;

const shareOf = (partitions: number): number => Math.max(1, Math.floor(listedMax / partitions));

export function readFetch({ api, body, isWhole, client }: Request, session: Session): Meaning {
  const { cluster } = session;
  // Within a fetch session, a request lists only the partitions whose offset has changed.
  const known = isWhole && (body.sessionEpoch ?? 0) > 0 ? session.fetching : undefined;
  const partitions = partitionsOf(body, cluster);
  const offsets = known?.offsets ?? new RecentMap<string, number>(partitionsMax);
  for (const { place, offset } of partitions) if (offset !== undefined) offsets.set(place, offset);
  const path = listOf([...(known?.path.match(/[^, ]+/g) ?? []), ...partitions.map(({ topic }) => topic)]);
  session.fetching = { path, offsets };
  const isReplica = (body.replicaId ?? -1) >= 0 || body.tags?.includes(replicaStateTag) === true;
  return {
    head: { path },
    answer: answerOfFetch.bind(undefined, session, offsets, api, isReplica ? undefined : client),
  };
}

/** Without a `client`, a broker replicates the records. That delivers nothing. */
function answerOfFetch(
  { cluster, idPrefix }: Session,
  fetchOffsets: RecentMap<string, number>,
  api: string,
  client: string | undefined,
  { body, isWhole }: Decoded,
): ResponseSummary {
  const partitions = partitionsOf(body, cluster);
  const status = statusOf([body, ...partitions]);
  const filled = partitions.flatMap(({ topic, place, records }) => {
    const from = fetchOffsets.get(place);
    // A broker sends whole batches, and the client skips the records before the offset that it asked for.
    const batches = batchesIn(records).filter(({ lastOffset }) => lastOffset >= (from ?? 0));
    return batches.length === 0 ? [] : [{ topic, place, from, batches }];
  });
  if (filled.length === 0) return isWhole ? { ...status, purpose: 'idle' } : status;
  const name = nameOf(api, listOf(filled.map(({ topic }) => topic)));
  if (client === undefined) return { ...status, name };
  const keys = new Keys();
  const firsts: string[] = [];
  const messages: string[] = [];
  for (const { topic = '', place, from, batches } of filled.slice(0, listedMax)) {
    for (const batch of batches) keys.add(batch, from);
    if (from === undefined) continue;
    const offsets: number[] = [];
    for (const { firstOffset, lastOffset } of batches)
      offsets.push(...range(Math.max(from, firstOffset), lastOffset + 1, shareOf(filled.length) - offsets.length));
    firsts.push(`${place}@${offsets[0]}`);
    const group = cluster.groupOf(client, topic);
    if (group !== undefined) cluster.progressAt(`${group} ${place}`).unacknowledged ??= from;
    for (const offset of offsets) messages.push(`${group ?? '?'} ${place}@${offset}`);
  }
  const answer: ResponseSummary = { ...status, name, purpose: 'delivery', ids: [...firsts, ...keys.all], messages };
  if (idPrefix === undefined || !isWhole) return answer;
  const delivered = partitions.flatMap(({ place, records }) =>
    messagesIn(records, place, idPrefix, fetchOffsets.get(place)),
  );
  return delivered.some(({ isUnread }) => isUnread)
    ? answer
    : { ...answer, journeys: delivered.flatMap(({ journeys = [] }) => journeys) };
}

const range = (from: number, end: number, countMax: number): readonly number[] =>
  Array.from({ length: Math.max(0, Math.min(end - from, countMax)) }, (_, index) => from + index);

/** OffsetCommit and TxnOffsetCommit. */
export function readCommit({ api, body, isWhole }: Request, { cluster }: Session): Meaning {
  const { groupId = '', memberId = '', transactionalId, producerId, producerEpoch } = body;
  const transaction = transactionalId === undefined ? undefined : cluster.transactionOf(producerId, producerEpoch);
  const changes = partitionsOf(body, cluster).flatMap(({ place, offset = 0 }) => {
    const progress = cluster.progressAt(`${groupId} ${place}`);
    return offset === progress.committed ? [] : [{ place, offset, progress }];
  });
  if (isWhole && changes.length === 0 && transaction === undefined)
    return {
      head: { path: groupId, purpose: 'idle' },
      answer: (response) => ({ ...statusOf(partitionsOf(response.body, cluster)), effect: 'none' }),
    };
  const messages = changes.slice(0, listedMax).flatMap(({ place, offset, progress: { unacknowledged = offset } }) => {
    // After an aborted transaction or a seek, only the last message is known to be meant.
    const from = Math.max(0, Math.min(unacknowledged, offset - 1));
    return range(from, offset, shareOf(changes.length)).map((one) => `${groupId} ${place}@${one}`);
  });
  for (const { progress } of changes) progress.committed = undefined;
  const hasMember = isWhole && memberId !== '' && messages.length > 0;
  const answer = (response: Decoded): ResponseSummary => {
    const partitions = partitionsOf(response.body, cluster);
    const done = new Set(partitions.filter(({ errorCode }) => errorCode === 0).map(({ place }) => place));
    for (const { place, offset, progress } of changes) {
      if (!done.has(place)) continue;
      progress.unacknowledged = offset;
      if (transaction === undefined) progress.committed = offset;
    }
    const effect = effectOfWrite(partitions, response.isWhole, refusals, transaction, nameOf(api, groupId));
    return { ...statusOf(partitions), effect };
  };
  const head = { path: groupId, messages, ...defined({ transaction: transaction?.id }) };
  return hasMember
    ? { head: { ...head, offers: ['redeliver'] }, answer, member: { groupId, memberId } }
    : { head, answer };
}

export function readOffsetFetch({ body, client }: Request, { cluster }: Session): Meaning {
  const groups = body.groups ?? [body];
  for (const { groupId = '', topics = [] } of groups)
    for (const topic of topics) cluster.readsFor(client, cluster.nameOf(topic) ?? '', groupId);
  return { head: { path: listOf(groups.map(({ groupId }) => groupId)) } };
}

export function readGroupHeartbeat({ body }: Request, { cluster }: Session): Meaning {
  if (body.memberId !== undefined) cluster.heartbeatingMembers.set(body.memberId, true);
  return { head: {} };
}
