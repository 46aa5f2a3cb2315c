/** Producers and consumers of Kafka, over the library `kafkajs`. */
import { type Admin, type Cluster, Kafka, logLevel, Partitioners, type Producer } from 'kafkajs';
import { type ClientPlace, refused } from 'seamproof';

export interface Session {
  readonly admin: Admin;
  readonly producer: Producer;
  /** The consumers of kafkajs read as members of a group. Only this class of it reads from a given offset. */
  readonly cluster: Cluster;
  /** What it knows of the brokers has turned out to be wrong. */
  isOutdated?: true;
}

interface Fetched {
  readonly responses: readonly {
    readonly partitions: readonly {
      readonly messages: readonly { readonly offset: string; readonly value: Buffer }[];
    }[];
  }[];
}

export async function open({ host, port }: Pick<ClientPlace, 'host' | 'port'>): Promise<Session> {
  // A retry could append a record twice.
  const settings = {
    brokers: [`${host}:${port}`],
    retry: { retries: 0 },
    requestTimeout: 4000,
    connectionTimeout: 2000,
  };
  const kafka = new Kafka({ ...settings, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    allowAutoTopicCreation: false,
  });
  const { default: Brokers } = await import('kafkajs/src/cluster/index.js');
  const { default: sockets } = await import('kafkajs/src/network/socketFactory.js');
  const cluster = new Brokers({
    ...settings,
    socketFactory: sockets(),
    logger: kafka.logger(),
    allowAutoTopicCreation: false,
  });
  await Promise.all([producer.connect(), cluster.connect()]);
  return { admin: kafka.admin(), producer, cluster };
}

export async function close({ admin, producer, cluster }: Session): Promise<void> {
  await Promise.all([admin.disconnect(), producer.disconnect(), cluster.disconnect()]);
}

/** Asks the leader of the topic's only partition for records from an offset on. */
export async function fetchFrom(
  session: Session,
  topic: string,
  from: number,
): Promise<readonly (readonly [number, number])[]> {
  try {
    return await fetchFromLeader(session, topic, from);
  } catch (error) {
    // This one says that records are gone. All others say that the broker can't serve the read now.
    if (!(error instanceof Error) || ('type' in error && error.type === 'OFFSET_OUT_OF_RANGE')) throw error;
    session.isOutdated = true;
    throw refused(error.message, 'unavailable');
  }
}

async function fetchFromLeader(
  { cluster }: Session,
  topic: string,
  from: number,
): Promise<readonly (readonly [number, number])[]> {
  await cluster.addTargetTopic(topic);
  const [nodeId = ''] = Object.keys(cluster.findLeaderForPartitions(topic, [0]));
  const leader = await cluster.findBroker({ nodeId });
  const partitions = [{ partition: 0, fetchOffset: String(from), maxBytes: 8192 }];
  const { responses } = (await leader.fetch({ maxWaitTime: 0, topics: [{ topic, partitions }] })) as Fetched;
  const records = responses[0]?.partitions[0]?.messages ?? [];
  return records.map(({ offset, value }) => [Number(offset), Number(value.toString())] as const);
}

/** What is missing until all brokers know the same leaders, and every replica is in sync. */
export async function disagreementAt(url: string, topics: readonly string[]): Promise<string | undefined> {
  const { hostname, port } = new URL(url);
  const session = await open({ host: hostname, port: Number(port) });
  try {
    await session.cluster.refreshMetadata();
    const ids = session.cluster.getNodeIds();
    const views = await Promise.all(
      ids.map(async (id) => (await session.cluster.findBroker({ nodeId: String(id) })).metadata([...topics])),
    );
    const partitions = views.flatMap(({ topicMetadata }) =>
      topicMetadata.flatMap(({ topic, partitionMetadata }) => partitionMetadata.map((one) => ({ topic, ...one }))),
    );
    const behind = partitions.filter(({ isr, replicas }) => isr.length < replicas.length).length;
    const leaders = new Set(partitions.map(({ topic, leader }) => `${topic} ${leader}`)).size;
    return behind === 0 && leaders === topics.length
      ? undefined
      : `${leaders} leaders of ${topics.length} topics, ${behind} reports of a replica that is behind`;
  } finally {
    await close(session);
  }
}
