/** Clients and Redis servers, with a proxy between them that knows what each request does. */
import { createClient } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../core/evidence/index.ts';
import { eventually } from '../drivers/test-support/index.ts';
import { createProxyPlane, type OpenEdge } from '../proxy/index.ts';
import { redis } from '../proxy/protocols/redis/index.ts';
import { freePort } from './test-support/postgresql.ts';
import { askRedis, hasRedis, serveRedis } from './test-support/redis.ts';

async function openStore() {
  const port = await freePort();
  await serveRedis(port);
  const records: TrafficRecord[] = [];
  const now = (): number => Math.round(performance.now() * 1e6);
  const plane = createProxyPlane({ protocol: redis, now, onRecord: (record) => records.push(record) });
  onTestFinished(() => plane.close());
  return {
    port,
    plane,
    records,
    link: await plane.openEdge({ from: 'shop', to: 'store' }, { host: '127.0.0.1', port }),
  };
}

async function connect({ host, port }: OpenEdge, RESP: 2 | 3) {
  const client = createClient({ RESP, socket: { host, port, reconnectStrategy: false } });
  // Without a listener, a lost connection would end the process.
  client.on('error', () => undefined);
  onTestFinished(() => {
    if (client.isOpen) client.destroy();
  });
  await client.connect();
  return client;
}

it.skipIf(!hasRedis()).each([2, 3] as const)(
  'with RESP %d, the response to an EXEC can be lost although it has happened',
  async (version) => {
    const { port, plane, records, link } = await openStore();
    const client = await connect(link, version);
    const text = 'x'.repeat(3_000_000);
    await client.set('text', text);
    expect(await client.get('text')).toBe(text);
    expect(await Promise.all([client.incr('paid'), client.incr('paid'), client.hGetAll('none')])).toMatchObject([
      1,
      2,
      {},
    ]);
    await expect(client.incr('text')).rejects.toThrow('not an integer');
    plane.addRule({
      id: 'lost',
      does: 'lose-response',
      decide: ({ kind }) => (kind === 'EXEC' ? { label: 'response-dropped', does: 'lose-response' } : undefined),
    });
    await expect(client.multi().incr('paid').set('done', 'yes').exec()).rejects.toThrow(/closed|ECONNRESET/i);
    expect(await askRedis(port, 'MGET', 'paid', 'done')).toBe('3\nyes');
    const requests = records.filter(({ key }) => key === 'paid' || key === 'text');
    expect(requests.map(({ method, key, status, problem }) => [method, key, status, problem])).toEqual([
      ['SET', 'text', 200, undefined],
      ['GET', 'text', 200, undefined],
      ['INCR', 'paid', 200, undefined],
      ['INCR', 'paid', 200, undefined],
      ['INCR', 'text', 500, 'ERR'],
      ['INCR', 'paid', 200, undefined],
    ]);
    expect(records.filter(({ method }) => method === 'EXEC')).toMatchObject([
      { outcome: 'dropped', status: 200, faults: ['response-dropped'] },
    ]);
  },
);

it.skipIf(!hasRedis())('subscriptions and replication pass, and can be cut', async () => {
  const { port, plane, records, link } = await openStore();
  const subscriber = await connect(link, 3);
  const news: string[] = [];
  await subscriber.subscribe('news', (message) => void news.push(message));
  const replica = await freePort();
  await serveRedis(replica, '--replicaof', `${link.host} ${link.port}`);
  await askRedis(port, 'SET', 'a', '1');
  await eventually(async () => (await askRedis(replica, 'GET', 'a')) === '1', 'the first value');
  await askRedis(port, 'PUBLISH', 'news', 'first');
  await eventually(() => news.length === 1, 'the first message');
  expect(records.filter(({ method }) => ['SUBSCRIBE', 'PSYNC'].includes(method))).toMatchObject([
    { status: 200 },
    { status: 200 },
  ]);

  const cut = plane.cut(() => ['request', 'response']);
  await askRedis(port, 'SET', 'a', '2');
  await askRedis(port, 'PUBLISH', 'news', 'second');
  // The replica answers questions of its own clients, so a second question shows that time has passed for it.
  expect([await askRedis(replica, 'GET', 'a'), await askRedis(replica, 'GET', 'a')]).toEqual(['1', '1']);
  expect(news).toEqual(['first']);
  cut.heal();
  await eventually(async () => (await askRedis(replica, 'GET', 'a')) === '2', 'the value that was set during the cut');
  await eventually(() => news.length === 2, 'the message of the time of the cut');
});
