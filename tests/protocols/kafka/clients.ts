/** The same steps with two libraries. `client.py` has those for librdkafka, which speaks much newer versions. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { CompressionTypes, Kafka, logLevel, Partitioners, type ProducerConfig } from 'kafkajs';

export type Steps = 'tour' | 'send' | 'send-idempotently' | 'consume' | 'consume-with-heartbeats';

/** The broker asks for a login, so that faults are tried on connections that need one. */
export const login = { mechanism: 'plain', username: 'shop-user', password: 'shop-secret' } as const;

export const settingsOfLogin = [
  'listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms=PLAIN',
  'listener.name.client.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required ' +
    `user_${login.username}="${login.password}";`,
];

export const connectTo = (port: number): Kafka =>
  new Kafka({ brokers: [`127.0.0.1:${port}`], clientId: 'shop', sasl: login, logLevel: logLevel.NOTHING });

/** Returns the offsets that a consumer was given, until it has committed the record at offset 0. */
export async function withNode(port: number, topic: string, steps: Steps): Promise<readonly number[]> {
  const kafka = connectTo(port);
  if (steps === 'consume') return consume(kafka, topic);
  const open = async (config: ProducerConfig) => {
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config });
    await producer.connect();
    return producer;
  };
  const record = (key: string) => ({ topic, messages: [{ key, value: 'paid'.repeat(50) }] });
  const producer = await open({ idempotent: steps === 'send-idempotently' });
  await producer.send(record('order-1'));
  if (steps === 'tour') {
    await producer.send({ ...record('order-2'), acks: 1, compression: CompressionTypes.GZIP });
    await producer.send({ ...record('order-3'), acks: 0 });
    const transactional = await open({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
    for (const end of ['commit', 'abort'] as const) {
      const transaction = await transactional.transaction();
      await transaction.send(record(`order-${end}`));
      await transaction[end]();
    }
    await transactional.disconnect();
  }
  await producer.disconnect();
  return [];
}

async function consume(kafka: Kafka, topic: string): Promise<readonly number[]> {
  const consumer = kafka.consumer({ groupId: `${topic}-billing`, maxWaitTimeInMs: 100 });
  const offsets: number[] = [];
  const committed = new Promise((resolve) => consumer.on(consumer.events.COMMIT_OFFSETS, resolve));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void offsets.push(Number(message.offset)) });
  await committed;
  await consumer.disconnect();
  return offsets;
}

export async function withPython(port: number, topic: string, steps: Steps): Promise<readonly number[]> {
  const given = [path.join(import.meta.dirname, 'client.py'), String(port), topic, steps];
  return JSON.parse((await promisify(execFile)('python3', given)).stdout) as number[];
}
