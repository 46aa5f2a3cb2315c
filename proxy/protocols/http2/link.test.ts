/** The client and the server of Node.js, with a proxy between them. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  connect,
  createServer,
  type Http2Server,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { request as requestHttp1 } from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { createRandom } from '../../../harness/workloads/generator/random.ts';
import { answer, forEver, openPlane, passTime, serveHttp, type TestPlane } from '../http1/link/test-support/index.ts';
import { http2 } from './index.ts';
import { listen } from './test-support/recorded-talk.ts';

/** The callee sends back what it gets. */
async function callEcho(): Promise<{
  readonly plane: TestPlane;
  readonly server: Http2Server;
  readonly session: ClientHttp2Session;
}> {
  const plane = openPlane({ protocol: http2 });
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.respond({ ':status': 200 });
    stream.on('error', () => undefined);
    stream.pipe(stream);
  });
  const session = connect(`http://127.0.0.1:${await plane.edgeTo(await listen(server))}`);
  onTestFinished(() => session.destroy());
  return { plane, server, session };
}

async function echo(
  session: ClientHttp2Session,
  path: string,
  body: Buffer,
  headers: OutgoingHttpHeaders = {},
): Promise<Buffer> {
  const stream = session.request({ ':method': 'PUT', ':path': path, ...headers });
  stream.end(body);
  const parts: Buffer[] = [];
  for await (const part of stream) parts.push(part as Buffer);
  return Buffer.concat(parts);
}

test('many requests share one connection, and each is recorded', async () => {
  const { plane, server, session } = await callEcho();
  let sessions = 0;
  server.on('session', () => {
    sessions += 1;
  });
  const random = createRandom(1, 'bodies');
  const bodies = Array.from({ length: 80 }, (_, index) => Buffer.alloc(random.int(0, 100_000), index));
  const echoes = await Promise.all(
    bodies.map((body, index) => echo(session, `/${index}`, body, { 'Idempotency-Key': `key ${index}` })),
  );
  expect(echoes.every((received, index) => bodies[index]?.equals(received))).toBe(true);
  expect(sessions).toBe(1);

  const records = await plane.recorded(bodies.length);
  expect(new Set(records.map(({ path, idempotencyKey }) => `${path} ${idempotencyKey}`))).toEqual(
    new Set(bodies.map((_, index) => `/${index} key ${index}`)),
  );
  for (const { path, status, outcome, requestBytes, responseBytes } of records) {
    const sent = bodies[Number(path.slice(1))]?.length ?? 0;
    expect({ status, outcome }).toEqual({ status: 200, outcome: 'completed' });
    expect(Math.min(requestBytes, responseBytes)).toBeGreaterThanOrEqual(sent);
  }
});

test('a delayed request arrives late, and is named in its record', async () => {
  const { plane, session } = await callEcho();
  plane.plane.addRule({
    id: 'late',
    decide: ({ path }) =>
      path === '/slow' ? { label: 'late', does: 'delay', requestMs: 150, responseMs: 0, until: forEver } : undefined,
  });
  await Promise.all([echo(session, '/quick', Buffer.from('1')), echo(session, '/slow', Buffer.from('2'))]);
  const records = await plane.recorded(2);
  expect(records.map(({ path, faults }) => ({ path, faults }))).toEqual([
    { path: '/quick', faults: [] },
    { path: '/slow', faults: ['late'] },
  ]);
  expect((records[1]?.forwardedAt ?? 0) - (records[1]?.receivedAt ?? 0)).toBeGreaterThan(149e6);
});

test('an open stream is silent while its link is cut, and then gets what was held', async () => {
  const { plane, session } = await callEcho();
  const stream = session.request({ ':method': 'POST', ':path': '/open' });
  let received = '';
  stream.on('data', (bytes: Buffer) => {
    received += bytes.toString();
  });
  stream.write('one ');
  await once(stream, 'data');
  const cut = plane.plane.cut(({ to }) => (to === 'callee' ? ['response'] : []));
  stream.end('two');
  await passTime(plane);
  expect(received).toBe('one ');
  cut.heal();
  await once(stream, 'end');
  expect(received).toBe('one two');
  expect(await plane.recorded(1)).toMatchObject([{ method: 'POST', path: '/open', status: 200, outcome: 'completed' }]);
});

test('a caller that speaks HTTP/1.1 is served all the same, without a record', async () => {
  const plane = openPlane({ protocol: http2 });
  const callee = await serveHttp((_, response) => answer(response, 'plain'));
  const response = await requestHttp1(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/`);
  expect(await response.body.text()).toBe('plain');
  expect(plane.records).toEqual([]);
});
