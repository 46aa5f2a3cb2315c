/**
 * Two libraries and a real broker, with a proxy between them. Then a careless and a careful consumer, in whole runs.
 */
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Rewrite } from '../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { createProxyPlane } from '../../../proxy/index.ts';
import { kafka } from '../../../proxy/protocols/kafka/index.ts';
import { hasPythonModule } from '../../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../../test-support/own-networks.ts';
import { freePort } from '../../test-support/postgresql.ts';
import { expectVerdicts } from '../../test-support/real-systems.ts';
import { temporaryDirectory } from '../../test-support/whole-run.ts';
import { connectTo, login, settingsOfLogin, withNode, withPython } from './clients.ts';
import { hasKafka, startKafka } from './server.ts';

describe.skipIf(!hasKafka() || !hasPythonModule('confluent_kafka', 'confluent-kafka'))('through a proxy', () => {
  const records: TrafficRecord[] = [];
  const now = (): number => Math.round(performance.now() * 1e6);
  const plane = createProxyPlane({ protocol: kafka, now, onRecord: (record) => records.push(record) });
  let port = 0;
  let topics = 0;
  beforeAll(async () => {
    const directory = temporaryDirectory();
    const broker = { host: '127.0.0.1', port: await freePort() };
    ({ port } = await plane.openEdge({ from: 'shop', to: 'broker' }, broker));
    const stop = await startKafka(broker.port, directory.path, { advertisedPort: port, settings: settingsOfLogin });
    return () => Promise.all([plane.close(), stop()]).finally(directory.remove);
  });

  /** A new topic. `does` hits the first request that offers it. */
  async function open(does?: Rewrite) {
    const topic = `orders-${++topics}`;
    const admin = connectTo(port).admin();
    onTestFinished(() => admin.disconnect());
    await admin.createTopics({ topics: [{ topic }], waitForLeaders: false });
    // Until the broker leads the partition, it refuses records, and clients would try again.
    await expect.poll(() => admin.fetchTopicOffsets(topic)).toHaveLength(1);
    records.length = 0;
    const unused = does === undefined ? [] : [{ label: 'hit', does }];
    const decide = ({ offers }: { offers?: readonly Rewrite[] }) =>
      does && offers?.includes(does) ? unused.pop() : undefined;
    onTestFinished(plane.addRule({ id: 'once', decide }));
    return { topic, stored: async () => Number((await admin.fetchTopicOffsets(topic))[0]?.high) };
  }

  const named = (name: RegExp): readonly TrafficRecord[] => records.filter((record) => name.test(record.name ?? ''));

  describe.each([
    ['KafkaJS', withNode],
    ['librdkafka', withPython],
  ])('%s', (_library, run) => {
    it('has its requests named, without its login', async () => {
      const { topic } = await open();
      await run(port, topic, 'tour');
      const done = named(/^Produce|^EndTxn/).filter(({ problem }) => problem === undefined);
      expect(done.map(({ name, key, durability, effect }) => [name, key, durability, effect])).toEqual([
        [`Produce ${topic}`, 'order-1', 'acks=all', 'applied'],
        [`Produce ${topic}`, 'order-2', 'acks=1', 'applied'],
        [`Produce ${topic}`, 'order-3', 'acks=0', 'unknown'],
        [`Produce ${topic}`, 'order-commit', 'acks=all', 'pending'],
        [`EndTxn(Produce ${topic})`, undefined, undefined, 'applied'],
        [`Produce ${topic}`, 'order-abort', 'acks=all', 'pending'],
        ['EndTxn abort', undefined, undefined, 'none'],
      ]);
      expect(JSON.stringify(records)).not.toMatch(new RegExp(`${login.username}|${login.password}`));
    });

    it.each([
      ['send', 2],
      ['send-idempotently', 1],
    ] as const)('after a time-out, %s leaves %d records', async (steps, count) => {
      const { topic, stored } = await open('fail');
      await run(port, topic, steps);
      expect(named(/^Produce/).map(({ problem, effect }) => [problem, effect])).toEqual([
        ['7', 'applied'],
        [undefined, 'applied'],
      ]);
      expect(await stored()).toBe(count);
    });
  });

  it.each([
    ['KafkaJS', 'consume', withNode],
    ['librdkafka', 'consume', withPython],
    ['librdkafka', 'consume-with-heartbeats', withPython],
  ] as const)('%s gets a message again whose commit was made to fail (%s)', async (_library, steps, run) => {
    const { topic } = await open('redeliver');
    await withNode(port, topic, 'send');
    expect(await run(port, topic, steps)).toEqual([0, 0]);
    const messages = [`${topic}-billing ${topic}/0@0`];
    expect(records.filter(({ purpose }) => purpose === 'delivery' || purpose === 'ack')).toMatchObject([
      { purpose: 'delivery', messages },
      { purpose: 'ack', messages, effect: 'none', problem: '25', faults: ['hit'] },
      { purpose: 'delivery', messages },
      { purpose: 'ack', messages, effect: 'applied' },
    ]);
  });
});

describe.skipIf(!hasKafka() || !hasOwnNetworksAnd())('a consumer that gets messages again', () => {
  const directory = temporaryDirectory();
  afterAll(directory.remove);
  const target = path.join(import.meta.dirname, 'target.ts');

  it.each([
    ['careless', 'invalid'],
    ['careful', 'valid'],
  ])('is %s and %s', async (mode, verdict) => {
    const flags = `--target ${target} --target-option mode=${mode} --workload set --time 8 --rate 20`;
    await expectVerdicts(directory.path, `${flags} --nemesis redelivery`, { verdict, set: verdict });
  });
});
