/** amqplib and pika against RabbitMQ, through a proxy. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { amqp } from '../../../proxy/protocols/amqp/index.ts';
import { hasProgram, lacking } from '../../test-support/needs.ts';
import { itReadsRealClients } from '../brokers/clients.ts';
import { startRabbitmq } from './server.ts';

const amqplib = [process.execPath, path.join(import.meta.dirname, 'client.mjs')] as const;
const pika = ['/usr/bin/python3', path.join(import.meta.dirname, 'client.py')] as const;

const hasPika = (): boolean =>
  spawnSync(pika[0], ['-c', 'import pika']).status === 0 || lacking('tests with pika', 'apt-get install python3-pika');

describe.skipIf(!hasProgram('rabbitmq-server') || !hasPika())('with RabbitMQ', () => {
  const openLink = itReadsRealClients({
    protocol: amqp,
    start: startRabbitmq,
    clients: [amqplib, pika],
    tour: { seen: ['a', 'b', 'c', 'c'], applied: (queue) => [`publish ${queue}`, `commit(publish ${queue})`] },
  });

  it('large messages of several channels pass at once', async () => {
    const { records, run } = await openLink();
    expect(await run(amqplib, 'interleave')).toEqual([true, true, true]);
    const publishes = records.filter(({ kind }) => kind === 'publish');
    expect(publishes.map(({ effect, requestBytes }) => [effect, Math.round(requestBytes / 1e6)])).toEqual(
      Array(3).fill(['applied', 3]),
    );
  });
});
