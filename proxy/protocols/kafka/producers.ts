/** Produce and EndTxn. */
import type { Draft } from '../../../core/util/draft.ts';
import type { RequestHead, ResponseSummary } from '../../messages/index.ts';
import type { Cluster, Transaction } from './cluster.ts';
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

/**
 * Corrupt, too large or invalid records (2, 10, 18, 87), an invalid topic or `acks` (17, 21), too few replicas before
 * the append (19), no permission (29), and a wrong sequence, epoch or transaction (45, 47, 48). The codes for a wrong
 * leader and an unknown partition are missing, because they can also follow an append.
 */
const refusals: ReadonlySet<number | undefined> = new Set([2, 10, 17, 18, 19, 21, 29, 45, 47, 48, 87]);

export function readProduce({ api, body, isWhole }: Request, { cluster, idPrefix }: Session): Meaning {
  const partitions = partitionsOf(body, cluster);
  const path = listOf(partitions.map(({ topic }) => topic));
  const { acks, transactionalId } = body;
  const head: Draft<Partial<RequestHead>> = { path };
  if (acks !== undefined) head.durability = `acks=${acks === -1 ? 'all' : acks}`;
  if (acks === 0) head.isOneWay = true;
  else if (isWhole) head.offers = ['fail'];
  const batches = partitions.map(({ records }) => batchesIn(records));
  const keys = new Keys();
  for (const batch of batches.flat()) keys.add(batch);
  const { all, common } = keys;
  if (all.length > 0) head.ids = all;
  if (isWhole && common !== undefined) head.key = common;
  if (idPrefix !== undefined) {
    const published = partitions.flatMap(({ topic = '', records }) => messagesIn(records, topic, idPrefix));
    head.published = isWhole ? published : [...published, { topic: path, isUnread: true }];
  }
  // A producer numbers the records of each partition. The first batch stands for the request.
  const first = batches[0]?.[0];
  if (first !== undefined && first.producerId >= 0)
    head.idempotencyKey = `${first.producerId}:${first.producerEpoch}:${partitions[0]?.place}:${first.sequence}`;
  const transaction =
    transactionalId === undefined ? undefined : cluster.transactionOf(first?.producerId, first?.producerEpoch);
  if (transaction !== undefined) head.transaction = transaction.id;
  return { head, answer: answerOfProduce.bind(undefined, cluster, transaction, nameOf(api, path)) };
}

function answerOfProduce(
  cluster: Cluster,
  transaction: Transaction | undefined,
  name: string,
  { body, isWhole }: Decoded,
): ResponseSummary {
  const partitions = partitionsOf(body, cluster);
  const appended = partitions.filter(({ errorCode, offset = -1 }) => errorCode === 0 && offset >= 0);
  const answer: Draft<ResponseSummary> = statusOf(partitions);
  answer.effect = effectOfWrite(partitions, isWhole, refusals, transaction, name);
  answer.ids = appended.slice(0, listedMax).map(({ place, offset }) => `${place}@${offset}`);
  return answer;
}

export function readEndTxn({ api, body, isWhole }: Request, { cluster }: Session): Meaning {
  if (!isWhole) return { head: {} };
  const { id, pending } = cluster.transactionOf(body.producerId, body.producerEpoch, true);
  if (body.committed === 0)
    return {
      head: { name: `${api} abort`, transaction: id, mayWrite: false },
      answer: (response) => statusOf([response.body]),
    };
  return {
    head: { name: pending.size === 0 ? api : `${api}(${listOf(pending)})`, transaction: id },
    answer: (response) => ({
      ...statusOf([response.body]),
      effect: response.body.errorCode === 0 && pending.size > 0 ? 'applied' : 'unknown',
    }),
  };
}
