/**
 * The state of brokers, from what the proxies saw: which topics got a message, and which deliveries were never
 * acknowledged, because they wait or are dead letters. That needs no login and no library, and is the same for all.
 */
import type { FaultPlane } from '../../../core/contracts/links.ts';
import { earlierCoveredBy, type TrafficRecord } from '../../../core/evidence/index.ts';
import { masked } from '../../../proxy/index.ts';
import type { StoreReader, Table } from '../../system/index.ts';
import { watchPublished } from '../../workloads/index.ts';
import { Redeliveries } from './redeliveries.ts';

export interface BrokerReader extends StoreReader {
  /** The roles that were seen to be brokers. */
  readonly brokers: ReadonlySet<string>;
  /** The topics to which background traffic publishes. Their store can't tell that from work. */
  readonly ofBackground: ReadonlySet<string>;
  /** The topics that delay their messages. */
  readonly delayedTopics: ReadonlySet<string>;
  /** What it still has after a restart, it delivers again. The rest is lost, and must not look as if it waited. */
  nodeEnded(node: string): void;
}

const replyAddress = /^(?:_INBOX|amq\.gen|amq\.rabbitmq\.reply-to)/;

export function brokerReader(
  plane: Pick<FaultPlane, 'onTraffic'>,
  roleOf: (node: string) => string,
  isBackground: (record: TrafficRecord) => boolean,
  now: () => number,
): BrokerReader {
  const work: typeof plane = {
    onTraffic: (listener) => plane.onTraffic((record) => void (isBackground(record) || listener(record))),
  };
  const ofBackground = new Set<string>();
  const delayedTopics = new Set<string>();
  const redeliveries = new Redeliveries(now);
  const queueOf = ({ from, to }: TrafficRecord): string => `${roleOf(to)}/unacknowledged-by-${roleOf(from)}`;
  plane.onTraffic((record) => {
    if (['nats', 'amqp', 'kafka'].includes(record.protocol ?? ''))
      redeliveries.add(record, roleOf(record.to), queueOf(record));
    if (record.redelivery !== undefined)
      for (const { topic } of record.published ?? []) delayedTopics.add(nameOf(record.to, topic));
    if (record.published !== undefined && isBackground(record))
      for (const { topic } of record.published) ofBackground.add(nameOf(record.to, topic));
  });
  const published = watchPublished(work);
  const waiting = new Map<string, TrafficRecord>();
  const brokers = new Set<string>();
  const acknowledging = new Set<string>();
  /** A consumer of Kafka that has lost its partitions may fetch once more what its successor has committed. */
  const committed = new Set<string>();
  work.onTraffic((record) => {
    const { purpose, messages = [], from, to, forwardedAt, status = 0, method, protocol } = record;
    if (protocol !== 'redis' && (record.published !== undefined || purpose === 'delivery')) brokers.add(roleOf(to));
    // Messages that are equal share their texts, so only the last stands for this delivery. Those of SQS have ids.
    if (purpose === 'delivery')
      for (const message of record.receipts ? messages : messages.slice(-1))
        if (!committed.has(message)) waiting.set(message, record);
    if (purpose !== 'ack' || forwardedAt === undefined || status >= 400) return;
    for (const message of earlierCoveredBy(record, waiting.keys())) waiting.delete(message);
    if (/nack|reject|term/.test(method)) return;
    acknowledging.add(roleOf(from));
    for (const message of messages) waiting.delete(message);
    if (protocol === 'kafka' && record.effect === 'applied') for (const message of messages) committed.add(message);
  });
  const nameOf = (node: string, topic: string): string =>
    `${roleOf(node)}/${masked(topic, /\./.test(topic) ? '.' : ':', '*').text.replace(/\s/g, '_')}`;
  const tablesOf = (kind: Table['kind'], rows: readonly (readonly [key: string, table: string])[]): readonly Table[] =>
    [...Map.groupBy(rows, ([, table]) => table)].map(([name, keys]) => ({
      name,
      kind,
      rows: new Map(keys.map(([key]) => [key, {}])),
    }));
  return {
    brokers,
    ofBackground,
    delayedTopics,
    held: () => Promise.resolve(redeliveries.held),
    nodeEnded(node) {
      redeliveries.nodeEnded(node);
      for (const [message, { to }] of waiting) if (to === node) waiting.delete(message);
    },
    read() {
      const topics = published.flatMap(({ to, topic }, at) =>
        replyAddress.test(topic) ? [] : [[String(at), nameOf(to, topic)] as const],
      );
      const queues = [...waiting]
        .filter(([message, { from }]) => acknowledging.has(roleOf(from)) && !redeliveries.isDropped(message))
        .map(([message, record]) => [message, queueOf(record)] as const);
      return Promise.resolve({ tables: [...tablesOf('topic', topics), ...tablesOf('queue', queues)], unread: [] });
    },
    age: () => Promise.resolve(0),
  };
}
