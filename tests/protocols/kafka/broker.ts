/** The commands and settings of a single broker, for `server.ts` and the target. */
import { fileURLToPath } from 'node:url';

export const libraries = fileURLToPath(new URL('../../../examples/kafka/installed', import.meta.url));

/** Without the optimising compiler, a broker starts in half the time. */
const java = ['java', '-Xmx384m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];

export function commandsOf(file: string): Readonly<Record<'format' | 'start', readonly string[]>> {
  const withLibraries = [...java, '-cp', `${libraries}/*`];
  const format = ['kafka.tools.StorageTool', 'format', '--cluster-id', 'c2VhbXByb29mLWthZmthMQ', '--config', file];
  return { format: [...withLibraries, ...format], start: [...withLibraries, 'kafka.Kafka', file] };
}

interface Place {
  /** Where it listens, and what it advertises. */
  readonly host: string;
  readonly name: string;
  readonly dataDirectory: string;
  readonly port: number;
  readonly advertisedPort: number;
  readonly controllerPort: number;
  /** For what the broker sends to itself, such as the markers of transactions. */
  readonly internalPort: number;
}

export function settingsOf(place: Place): readonly string[] {
  const { host, name, dataDirectory, port, advertisedPort, controllerPort, internalPort } = place;
  const own = `INTERNAL://127.0.0.1:${internalPort},CONTROLLER://127.0.0.1:${controllerPort}`;
  return [
    'node.id=1',
    'process.roles=broker,controller',
    `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    'inter.broker.listener.name=INTERNAL',
    'listener.security.protocol.map=CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
    `listeners=CLIENT://${host}:${port},${own}`,
    `advertised.listeners=CLIENT://${name}:${advertisedPort},${own}`,
    `log.dirs=${dataDirectory}/log`,
    'offsets.topic.replication.factor=1',
    'offsets.topic.num.partitions=1',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'transaction.state.log.num.partitions=1',
    'group.initial.rebalance.delay.ms=0',
    'group.consumer.heartbeat.interval.ms=500',
    'group.consumer.min.heartbeat.interval.ms=500',
    'log.cleaner.dedupe.buffer.size=4000000',
    'controlled.shutdown.enable=false',
  ];
}
