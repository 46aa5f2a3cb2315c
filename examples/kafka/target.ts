import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof';
import { close, disagreementAt, fetchFrom, open, type Session } from './client.ts';

const ids = [1, 2, 3];
const libraries = fileURLToPath(new URL('installed/*', import.meta.url));
/** Without the optimising compiler, a broker starts in half the time. */
const java = ['java', '-Xmx384m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-cp', libraries];

/** Keys end in something that differs from run to run: `log-1-5e3a`. */
const topicOf = (key: string): string => key.split('-', 2).join('-');

function settingsOf(
  name: string,
  host: string,
  dataDirectory: string,
  hostOf: (node: string) => string,
): readonly string[] {
  return [
    `node.id=${name.split('-')[1]}`,
    'process.roles=broker,controller',
    `controller.quorum.voters=${ids.map((id) => `${id}@${hostOf(`kafka-${id}`)}:9093`).join(',')}`,
    'controller.listener.names=CONTROLLER',
    `listeners=PLAINTEXT://${host}:9092,CONTROLLER://${host}:9093`,
    `advertised.listeners=PLAINTEXT://${hostOf(name)}:9092,CONTROLLER://${hostOf(name)}:9093`,
    `log.dirs=${dataDirectory}/log`,
    // It counts only for producers with acks=all.
    'min.insync.replicas=2',
    // With the usual 9 s until a broker is given up, little would happen within a run.
    'broker.session.timeout.ms=3000',
    'broker.heartbeat.interval.ms=500',
    'log.cleaner.dedupe.buffer.size=4000000',
    // The last broker would wait for a quorum that is gone.
    'controlled.shutdown.enable=false',
  ];
}

/**
 * Three brokers that are also the controllers. Each log of the workload is a topic with one partition, and each broker
 * leads one of them.
 */
export default defineTarget<Session>({
  name: 'kafka',
  nodes: { kafka: 3 },
  ports: { kafka: { broker: { port: 9092, protocol: 'kafka' }, controller: { port: 9093, protocol: 'kafka' } } },
  options: {
    acks: {
      default: 'all',
      values: ['1', 'all'],
      description: 'Which replicas must have a record: 1 (the leader), or all in sync',
    },
  },
  // A leader that is cut off goes on to answer polls from what it has.
  readsMayLag: true,
  prepare: ({ name }, { host, dataDirectory, hostOf }) => ({
    argv: [
      ...['sh', '-euc', 'file=$1; printf "%s\\n" "$2" > "$file"; shift 2; exec "$@" --config "$file"', 'sh'],
      ...[`${dataDirectory}/server.properties`, settingsOf(name, host, dataDirectory, hostOf).join('\n')],
      ...[...java, 'kafka.tools.StorageTool', 'format', '--cluster-id', 'c2VhbXByb29mLWthZmthMQ'],
    ],
  }),
  start: (_node, { dataDirectory }) => ({ argv: [...java, 'kafka.Kafka', `${dataDirectory}/server.properties`] }),
  readyWithinMs: 90_000,
  client: { connect: open, close, isOpen: ({ isOutdated }) => isOutdated !== true },
  setup: async ({ admin }) => {
    await admin.connect();
    const topics = ids.map((id) => ({
      topic: `log-${id}`,
      replicaAssignment: [{ partition: 0, replicas: [id, ...ids.filter((other) => other !== id)] }],
    }));
    await admin.createTopics({ topics, waitForLeaders: false });
  },
  operations: {
    append: async ({ key = '', value }, { producer }, { options }) => {
      const acks = options['acks'] === 'all' ? -1 : 1;
      const [record] = await producer.send({
        topic: topicOf(key),
        acks,
        timeout: 2000,
        messages: [{ value: String(value) }],
      });
      return Number(record?.baseOffset);
    },
    poll: ({ key = '', value: { from } }, session) => fetchFrom(session, topicOf(key), from),
  },
  unrest: (addresses) =>
    disagreementAt(
      addresses.get('kafka-1') ?? '',
      ids.map((id) => `log-${id}`),
    ),
});
