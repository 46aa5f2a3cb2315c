/** Responses that never reach their caller, though a callee sends only as much as the caller allows. */
import { once } from 'node:events';
import { connect, constants, createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { expect, onTestFinished, test } from 'vitest';
import { openPlane, passTime, type TestPlane } from '../http1/link/test-support/index.ts';
import { http2 } from './index.ts';
import { connectPayments, servePayments } from './test-support/payments.ts';
import { listen } from './test-support/recorded-talk.ts';

const megabyte = 1_000_000;

/** Loses the response to the next request with this path. */
function loseNext({ plane }: TestPlane, wanted: string): void {
  const remove = plane.addRule({
    id: 'lost',
    decide: ({ path }) => {
      if (path !== wanted) return undefined;
      remove();
      return { label: 'lost', does: 'lose-response' };
    },
  });
}

async function connectTo(plane: TestPlane, server: Http2Server) {
  const session = connect(`http://127.0.0.1:${await plane.edgeTo(await listen(server))}`);
  session.on('error', () => undefined);
  onTestFinished(() => session.destroy());
  return session;
}

test('a long stream of gRPC messages is lost to its end', async () => {
  const plane = openPlane({ protocol: http2 });
  const client = connectPayments(await plane.edgeTo((await servePayments()).port));
  loseNext(plane, '/shop.Payments/List');
  const stream = client.list({ order: 200, note: 'n'.repeat(5000) });
  stream.resume();
  await expect(once(stream, 'end')).rejects.toMatchObject({ code: status.UNAVAILABLE });
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({ outcome: 'dropped', status: 200, faults: ['lost'] });
  expect(record?.responseBytes).toBeGreaterThan(megabyte);
});

test('a response is lost to its end while the request is still being sent', async () => {
  const plane = openPlane({ protocol: http2 });
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.respond();
    stream.on('error', () => undefined);
    stream.pipe(stream);
  });
  const session = await connectTo(plane, server);
  loseNext(plane, '/echo');
  const stream = session.request({ ':method': 'POST', ':path': '/echo' });
  stream.on('error', () => undefined);
  stream.end(Buffer.alloc(3 * megabyte));
  // The fault ends with a reset. Newer versions of Node.js report that as an error of the stream, which would make
  // `once` throw.
  await new Promise((resolve) => stream.once('close', resolve));
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({ outcome: 'dropped', status: 200 });
  expect(Math.min(record?.requestBytes ?? 0, record?.responseBytes ?? 0)).toBeGreaterThan(3 * megabyte);
});

test('a call that is cancelled while its response is being lost ends the connection, so that later calls use another', async () => {
  const plane = openPlane({ protocol: http2 });
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    stream.respond();
    stream.write('one');
  });
  const session = await connectTo(plane, server);
  loseNext(plane, '/watch');
  const watch = session.request({ ':path': '/watch' });
  watch.on('error', () => undefined);
  await once(server, 'stream');
  // By then, the response has begun.
  await passTime(openPlane());
  watch.close(constants.NGHTTP2_CANCEL);
  await expect(once(session, 'close')).rejects.toMatchObject({ code: 'ECONNRESET' });
  expect(await plane.recorded(1)).toMatchObject([{ path: '/watch', outcome: 'caller-closed', faults: ['lost'] }]);
});

test('a response that never ends is lost too, and the caller learns that', async () => {
  const plane = openPlane({ protocol: http2 });
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    stream.respond();
    stream.write('one');
  });
  const session = await connectTo(plane, server);
  loseNext(plane, '/watch');
  const watch = session.request({ ':path': '/watch' });
  watch.on('error', () => undefined);
  await expect(once(session, 'close')).rejects.toMatchObject({ code: 'ECONNRESET' });
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({ path: '/watch', outcome: 'dropped', faults: ['lost'] });
  expect(record?.responseBytes).toBeGreaterThan(0);
});

test('a held request whose caller has left gets all of its response', async () => {
  const plane = openPlane({ protocol: http2 });
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    stream.respond();
    stream.end(Buffer.alloc(megabyte));
  });
  const released = Promise.withResolvers<void>();
  plane.plane.addRule({ id: 'held', decide: () => ({ label: 'held', does: 'hold', until: released.promise }) });
  const session = await connectTo(plane, server);
  const stream = session.request({ ':path': '/' });
  stream.on('error', () => undefined);
  await passTime(openPlane());
  session.destroy();
  await once(session, 'close');
  await passTime(openPlane());
  released.resolve();
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({ outcome: 'caller-closed', status: 200, faults: ['held'] });
  expect(record?.responseBytes).toBeGreaterThan(megabyte);
});
