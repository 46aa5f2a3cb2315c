import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../core/evidence/index.ts';
import { JourneySearch } from './journey-search.ts';
import type { LinkProtocol } from './protocol.ts';
import { amqp } from './protocols/amqp/index.ts';
import { broker, client, deliver, opening, publish } from './protocols/amqp/test-support/frames.ts';
import {
  callTcp,
  capture,
  openPlane,
  serveLedger,
  serveTcp,
  toEveryPost,
} from './protocols/http1/link/test-support/index.ts';
import { http2 } from './protocols/http2/index.ts';
import { nats } from './protocols/nats/index.ts';
import { redis } from './protocols/redis/index.ts';

const idPrefix = 'qk3f9a2m';
const key = (journey: number): string => `${idPrefix}${String(journey).padStart(5, '0')}`;
const id = (journey: number): string => `${key(journey)}001`;

it('finds every key once, however the bytes are split', () => {
  const journeys = Array.from({ length: 300 }, (_, index) => index);
  const bytes = Buffer.from(`${idPrefix}-none ${journeys.map(id).join('')} ${id(7)} ${idPrefix}00`);
  for (let size = 1; size < 40; size += 1) {
    const search = new JourneySearch(idPrefix);
    for (let at = 0; at < bytes.length; at += size) search.addChunk(bytes.subarray(at, at + size));
    expect(search.keys).toEqual(journeys.map(key));
  }
});

it('searches the path, the headers and the chunks of HTTP/1, also for a second delivery', async () => {
  const links = openPlane({ idPrefix });
  toEveryPost(links, { does: 'repeat', when: 'meanwhile', label: 'repeated' });
  const { socket } = await callTcp(await links.edgeTo((await serveLedger()).port));
  socket.write(`POST /${id(1)} HTTP/1.1\r\nHost: a\r\nCookie: ${id(2)}\r\nTransfer-Encoding: chunked\r\n\r\n`);
  socket.write(`7\r\n${id(3).slice(0, 7)}\r\n9\r\n${id(3).slice(7)}\r\n0\r\n\r\n`);
  for (const { journeys } of await links.recorded(2)) expect(journeys).toEqual([1, 2, 3].map(key));
});

it('searches the compressed headers of HTTP/2, and across its frames, and not the response', async () => {
  const server = createServer((request, response) => request.resume().on('end', () => response.end(id(3))));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const links = openPlane({ idPrefix, protocol: http2 });
  const session = connect(`http://127.0.0.1:${await links.edgeTo((server.address() as AddressInfo).port)}`);
  onTestFinished(() => {
    session.destroy();
    server.close();
  });
  session
    .request({ ':method': 'POST', customer: id(1) })
    .end(id(2).padStart(16_384 + 8))
    .resume();
  expect((await links.recorded(1))[0]?.journeys).toEqual([key(1), key(2)]);
});

async function twoRecords(
  protocol: LinkProtocol,
  sent: string | Buffer,
  answered: string | Buffer,
  greeting = '',
): Promise<readonly TrafficRecord[]> {
  const links = openPlane({ idPrefix, protocol });
  const callee = await serveTcp((socket) => socket.once('data', () => socket.write(answered)).write(greeting));
  const caller = await callTcp(await links.edgeTo(callee.port));
  if (greeting !== '') await caller.until(greeting);
  caller.socket.write(sent);
  return links.recorded(2);
}

/** The end of the first body frame cuts the id. */
const split = (journey: number) => ({ body: id(journey).padStart(1008) });

it.each([
  [
    'AMQP',
    () =>
      twoRecords(
        amqp,
        client(opening.bytes, publish('paid', split(1))).bytes,
        broker(deliver('jobs', 1, split(2))).bytes,
      ),
  ],
  [
    'NATS',
    () => twoRecords(nats, `CONNECT {}\r\nPUB paid 16\r\n${id(1)}\r\n`, `MSG jobs 1 16\r\n${id(2)}\r\n`, 'INFO {}\r\n'),
  ],
  ['Redis', () => twoRecords(redis, `PUBLISH paid ${id(1)}\r\nRPOP jobs\r\n`, `:1\r\n$16\r\n${id(2)}\r\n`)],
])('tells whose messages are published and delivered in %s', async (_, talk) => {
  expect((await talk()).map(({ journeys, published }) => ({ journeys, published }))).toEqual([
    { journeys: [key(1)], published: [{ topic: 'paid', journeys: [key(1)] }] },
    { journeys: [key(2)] },
  ]);
});

it('tells which requests are in flight, and which callers are connected', async () => {
  const links = openPlane();
  const { plane } = links;
  const release = Promise.withResolvers<void>();
  toEveryPost(links, { does: 'hold', until: release.promise, label: 'held' });
  const { socket } = await callTcp(await links.edgeTo((await serveLedger()).port));
  socket.write(capture);
  const silent = { host: '127.0.0.1', port: (await serveTcp(() => undefined)).port };
  const { port } = await plane.openEdge({ from: 'caller', to: 'cache' }, silent, { protocol: redis });
  (await callTcp(port)).socket.write('GET a\r\n');
  const methods = (): string[] =>
    plane
      .inFlight()
      .map(({ method }) => method)
      .sort();
  await expect.poll(methods).toEqual(['GET', 'POST']);
  release.resolve();
  await links.recorded(1);
  expect([methods(), plane.isConnected(1)]).toEqual([['GET'], true]);
  socket.destroy();
  await expect.poll(() => [1, 2].map((connection) => plane.isConnected(connection))).toEqual([false, true]);
});
