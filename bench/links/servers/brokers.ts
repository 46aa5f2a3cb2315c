/** Each write publishes one message, and waits until the broker has confirmed it. */
import { connect as connectSocket } from 'node:net';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect as connectNats } from '@nats-io/transport-node';
import { connect as connectAmqp } from 'amqplib';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { startRabbitmq } from '../../../tests/protocols/amqp/server.ts';
import { hasKafka, startKafka } from '../../../tests/protocols/kafka/server.ts';
import { natsProgram, startNats } from '../../../tests/protocols/nats/server.ts';
import { hasProgram } from '../../../tests/test-support/needs.ts';
import { host, payload, type Server } from './server.ts';

/** Nothing consumes, so brokers drop the oldest messages. */
const keptMax = 1000;

export const rabbitmq: Server = {
  name: 'RabbitMQ',
  protocol: 'amqp',
  pipelines: true,
  isInstalled: () => hasProgram('rabbitmq-server'),
  start: async (port, stage) => stage.defer(await startRabbitmq(port, stage.directory())),
  async connect(port) {
    const connection = await connectAmqp({ hostname: host, port }, { noDelay: true });
    const channel = await connection.createConfirmChannel();
    await channel.assertQueue('orders', { maxLength: keptMax });
    const body = Buffer.from(payload);
    return {
      write: (number) =>
        new Promise<void>((resolve, reject) => {
          const confirmed = (error: unknown): void => (error instanceof Error ? reject(error) : resolve());
          channel.sendToQueue('orders', body, { messageId: `order-${number}` }, confirmed);
        }),
      close: () => connection.close(),
    };
  },
};

export const nats: Server = {
  name: 'NATS JetStream',
  protocol: 'nats',
  pipelines: true,
  isInstalled: () => hasProgram(natsProgram, 'nats-server'),
  async start(port, stage) {
    stage.defer(await startNats(port, stage.directory()));
    const connection = await connectNats({ servers: `${host}:${port}` });
    const { streams } = await jetstreamManager(connection);
    await streams.add({ name: 'ORDERS', subjects: ['orders.>'], storage: 'memory', max_msgs: keptMax });
    await connection.close();
  },
  async connect(port) {
    const connection = await connectNats({ servers: `${host}:${port}`, reconnect: false });
    const stream = jetstream(connection);
    return { write: () => stream.publish('orders.paid', payload), close: () => connection.close() };
  },
};

/** Whatever address the broker advertises, the client stays on its way. */
const kafkaAt = (port: number): Kafka =>
  new Kafka({
    brokers: [`${host}:${port}`],
    logLevel: logLevel.NOTHING,
    socketFactory: ({ onConnect }) => connectSocket({ host, port, noDelay: true }, onConnect),
  });

export const kafka: Server = {
  name: 'Kafka',
  protocol: 'kafka',
  isInstalled: hasKafka,
  async start(port, stage) {
    stage.defer(await startKafka(port, stage.directory()));
    const admin = kafkaAt(port).admin();
    await admin.createTopics({ topics: [{ topic: 'orders' }] });
    await admin.disconnect();
  },
  async connect(port) {
    const producer = kafkaAt(port).producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    return {
      write: (number) => producer.send({ topic: 'orders', messages: [{ key: `order-${number}`, value: payload }] }),
      close: () => producer.disconnect(),
    };
  },
};
