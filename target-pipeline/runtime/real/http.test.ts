import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { IncomingRequest, Listener, Logger, OutgoingResponse, RequestHandler, Transport, TransportError } from '../port.ts';
import { problemCode } from '../problem.ts';
import { createHttpClient } from './http-client.ts';
import { listenHttp } from './http-server.ts';

const logged: string[] = [];
const log: Logger = { info: () => undefined, warn: () => undefined, error: (event) => logged.push(event) };
const cleanUps: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  logged.length = 0;
});

async function serve(handler: RequestHandler, maxBodyBytes = 1_000_000): Promise<Listener & { url: string }> {
  const listener = await listenHttp({ port: 0, host: '127.0.0.1', handler, maxBodyBytes }, log);
  cleanUps.push(() => listener.close({ graceMs: 0 }));
  return { ...listener, url: `http://127.0.0.1:${listener.port}` };
}

function client(): Pick<Transport, 'request' | 'close'> {
  const created = createHttpClient();
  cleanUps.push(() => created.close());
  return created;
}

/** A TCP server that passes each connection to `onConnection`. */
async function rawServer(onConnection: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    onConnection(socket);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanUps.push(async () => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('not listening on a port');
  return `http://127.0.0.1:${address.port}`;
}

async function sendRaw(port: number, bytes: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined);
  let received = '';
  socket.on('data', (chunk) => (received += chunk.toString()));
  socket.write(bytes);
  await once(socket, 'close');
  return received;
}

const outcomeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'completed',
    (error: TransportError) => error.kind,
  );
const ok: OutgoingResponse = { status: 200, body: 'ok' };
const deadlineMs = 5_000;

describe('the real transport', () => {
  it('passes method, decoded path, query, headers and body to the handler, and returns status, headers and body', async () => {
    const requests: IncomingRequest[] = [];
    const { url } = await serve(async (request) => {
      requests.push(request);
      return { status: 201, headers: { 'X-Answer': 'yes' }, body: JSON.stringify({ größe: 1 }) };
    });
    const response = await client().request({
      url: `${url}/a%20b/%E2%82%AC?q=1&q=2`,
      method: 'PUT',
      headers: { 'X-Ask': 'why' },
      body: '€',
      deadlineMs,
    });
    expect(response).toMatchObject({ status: 201, headers: { 'x-answer': 'yes' }, body: '{"größe":1}' });
    expect(requests[0]).toMatchObject({ method: 'PUT', path: '/a b/€', headers: { 'x-ask': 'why' } });
    expect(requests[0]?.query.getAll('q')).toEqual(['1', '2']);
    expect(Buffer.from(requests[0]?.body ?? []).toString()).toBe('€');
  });

  it('reuses its connections for later requests', async () => {
    let connections = 0;
    const { port } = await serve(async () => ok);
    const relay = await rawServer((socket) => {
      connections += 1;
      socket.pipe(connect(port, '127.0.0.1')).pipe(socket);
    });
    const { request } = client();
    for (let call = 0; call < 20; call++) await request({ url: relay, method: 'POST', body: 'x', deadlineMs });
    // The second connection is allowed because a response can arrive a moment before its connection is free again.
    expect(connections).toBeLessThanOrEqual(2);
  });

  it('rejects a 10 MB body with a 413 problem that the caller receives, and does not call the handler', async () => {
    let handledRequests = 0;
    const { url } = await serve(async () => ((handledRequests += 1), ok), 100_000);
    const body = new Uint8Array(10 * 1024 * 1024);
    const { request } = client();
    for (let call = 0; call < 5; call++) {
      const response = await request({ url, method: 'POST', body, deadlineMs });
      expect([response.status, problemCode(response.body)]).toEqual([413, 'invalid-request']);
    }
    expect(handledRequests).toBe(0);
  });

  it('rejects a chunked body that exceeds the limit, stops reading it, and gives the caller time to read the response', async () => {
    const { port } = await serve(async () => ok, 1_000);
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    cleanUps.push(async () => socket.destroy());
    socket.write('POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n');
    const chunk = `10000\r\n${'x'.repeat(0x10000)}\r\n`;
    while (socket.write(chunk));
    const [response] = (await once(socket, 'data')) as [Buffer];
    const respondedAtMs = performance.now();
    expect(response.toString()).toMatch(/^HTTP\/1\.1 413 .*connection: close/s);
    // The server reads no more, so most of these bytes stay in the socket's buffer.
    for (let more = 0; more < 1_024; more++) socket.write(chunk);
    await new Promise((resolve) => socket.once('close', resolve));
    expect(performance.now() - respondedAtMs).toBeGreaterThan(500);
    expect(socket.bytesWritten - socket.writableLength).toBeLessThan(16 * 1024 * 1024);
  });

  it('sends "100 Continue" only for a body that it would accept', async () => {
    const { port } = await serve(async () => ok, 1_000);
    const head = (length: number) =>
      `POST / HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\ncontent-length: ${length}\r\nconnection: close\r\n\r\n`;
    expect(await sendRaw(port, head(1_001))).toMatch(/^HTTP\/1\.1 413/);
    expect(await sendRaw(port, `${head(2)}hi`)).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200/);
  });

  it.each([
    ['is not HTTP', 'hello\r\n\r\n', 400],
    ['has a target with broken percent-encoding', 'GET /%zz HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n', 400],
    ['has a target that is not a path', 'OPTIONS * HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n', 400],
    ['has a body with broken chunks', 'POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n', 400],
    ['has headers beyond the limit', `GET / HTTP/1.1\r\nhost: x\r\nx: ${'y'.repeat(20_000)}\r\n\r\n`, 431],
  ])('responds with a problem document if a request %s', async (_case, bytes, status) => {
    let handledRequests = 0;
    const { port } = await serve(async () => ((handledRequests += 1), ok));
    const response = await sendRaw(port, bytes);
    expect(response).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
    expect(response).toContain('urn:seamproof:problem:invalid-request');
    expect(handledRequests).toBe(0);
  });

  it.each([
    ['garbage', 'garbage\r\n\r\n'],
    ['a body over the limit', `POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 2000000\r\n\r\n`],
  ])('sends no error response to %s while an earlier request on the connection has no response', async (_case, bytes) => {
    const { port } = await serve(() => new Promise(() => undefined));
    expect(await sendRaw(port, `POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n${bytes}`)).toBe('');
  });

  it('responds with status 500 and logs an error if the handler throws or returns an invalid response', async () => {
    const { url } = await serve(async ({ path }) => {
      if (path === '/throws') throw new Error('oops');
      return { status: 200, headers: { bad: 'line\nbreak' } };
    });
    const { request } = client();
    for (const path of ['/throws', '/unsendable']) {
      const response = await request({ url: url + path, method: 'GET', deadlineMs });
      expect([response.status, problemCode(response.body)]).toEqual([500, 'server-error']);
    }
    expect(logged).toEqual(['http.handler-failed', 'http.unsendable-answer']);
  });

  it('tells the handler and the caller that the caller aborted the request', async () => {
    const stop = new AbortController();
    let startHandling: () => void = () => undefined;
    const handlingStarted = new Promise<void>((resolve) => (startHandling = resolve));
    const callerDisconnected = new Promise<void>((resolve) => {
      void serve(async ({ signal }) => {
        signal.addEventListener('abort', () => resolve());
        startHandling();
        return new Promise(() => undefined);
      }).then(async ({ url }) => {
        const outcome = outcomeOf(client().request({ url, method: 'GET', deadlineMs, signal: stop.signal }));
        await handlingStarted;
        stop.abort();
        expect(await outcome).toBe('aborted');
      });
    });
    await callerDisconnected;
  });

  it('does not handle a request whose caller had disconnected before the server read it', async () => {
    const handledPaths: string[] = [];
    const { port } = await serve(async ({ path }) => {
      handledPaths.push(path);
      return { status: 200 };
    });
    const sockets = Array.from({ length: 50 }, () => connect(port, '127.0.0.1'));
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    // All requests are sent and closed in one turn of the event loop. So the server sees each request together with the end of its
    // connection, as after a pause of its process.
    for (const socket of sockets) {
      socket.write('POST /late HTTP/1.1\r\nhost: a\r\ncontent-length: 2\r\n\r\n{}');
      socket.destroy();
    }
    expect(await sendRaw(port, 'GET /next HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n')).toContain('200 OK');
    expect(handledPaths).toEqual(['/next']);
  });

  it('does not abort the signal of a handler whose caller got the whole response', async () => {
    let signal: AbortSignal | undefined;
    const listener = await serve(async (request) => ((signal = request.signal), ok));
    const { request, close } = client();
    await request({ url: listener.url, method: 'GET', deadlineMs });
    await close();
    await listener.close({ graceMs: 1_000 });
    expect(signal?.aborted).toBe(false);
  });

  it('reports a timeout as soon as the deadline passes while the server handles the request', async () => {
    const { url } = await serve(() => new Promise(() => undefined));
    const start = performance.now();
    expect(await outcomeOf(client().request({ url, method: 'GET', deadlineMs: 60 }))).toBe('timeout');
    expect(performance.now() - start).toBeLessThan(2_000);
  });

  it('reports "refused" if no server listens, if the deadline has already passed, and after the client was closed', async () => {
    const listener = await serve(async () => ok);
    await listener.close({ graceMs: 0 });
    const { request, close } = client();
    expect(await outcomeOf(request({ url: listener.url, method: 'GET', deadlineMs }))).toBe('refused');
    expect(await outcomeOf(request({ url: listener.url, method: 'GET', deadlineMs: 0 }))).toBe('refused');
    await close();
    expect(await outcomeOf(request({ url: listener.url, method: 'GET', deadlineMs }))).toBe('refused');
  });

  it('reports "refused" for a request that got no connection before its deadline, and never sends it', async () => {
    let handledRequests = 0;
    const finishHandlers: (() => void)[] = [];
    let reachLimit: () => void = () => undefined;
    const limitReached = new Promise<void>((resolve) => (reachLimit = resolve));
    const { url } = await serve(async () => {
      handledRequests += 1;
      if (handledRequests === 256) reachLimit();
      if (handledRequests <= 256) await new Promise<void>((resolve) => finishHandlers.push(resolve));
      return ok;
    });
    const { request } = client();
    const busy = Array.from({ length: 256 }, () => request({ url, method: 'POST', deadlineMs }));
    await limitReached;
    expect(await outcomeOf(request({ url, method: 'POST', deadlineMs: 30 }))).toBe('refused');
    for (const finish of finishHandlers) finish();
    await Promise.all(busy);
    expect((await request({ url, method: 'GET', deadlineMs })).status).toBe(200);
    expect(handledRequests).toBe(257);
  });

  it.each([
    ['closes the connection without a response', (socket: Socket) => socket.once('data', () => socket.end())],
    ['resets the connection without a response', (socket: Socket) => socket.once('data', () => socket.resetAndDestroy())],
    [
      'closes the connection in the middle of the response',
      (socket: Socket) => socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\nhalf')),
    ],
    ['sends a response that is not HTTP', (socket: Socket) => socket.once('data', () => socket.end('nonsense\r\n\r\n'))],
  ])('reports "lost" if the server %s', async (_case, onConnection) => {
    const url = await rawServer(onConnection);
    expect(await outcomeOf(client().request({ url, method: 'POST', deadlineMs }))).toBe('lost');
  });

  it('refuses a header with a line break, and sends nothing', async () => {
    const paths: string[] = [];
    const { url } = await serve(async ({ path }) => (paths.push(path), ok));
    const { request } = client();
    expect(await outcomeOf(request({ url: `${url}/bad`, method: 'GET', headers: { a: 'b\r\nc: d' }, deadlineMs }))).toBe('refused');
    await request({ url: `${url}/good`, method: 'GET', deadlineMs });
    expect(paths).toEqual(['/good']);
  });

  it('never takes the late response to one request for the response to the next', async () => {
    const stop = new AbortController();
    const url = await rawServer((socket) => {
      const paths: string[] = [];
      socket.on('data', (chunk) => {
        paths.push(chunk.toString().split(' ')[1] ?? '');
        if (stop.signal.aborted) socket.write(`HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n${paths[0]}`);
        stop.abort();
      });
    });
    const { request } = client();
    expect(await outcomeOf(request({ url: `${url}/1`, method: 'GET', deadlineMs, signal: stop.signal }))).toBe('aborted');
    expect((await request({ url: `${url}/2`, method: 'GET', deadlineMs })).body).toBe('/2');
  });

  it('opens a new connection after the server has closed an idle one', async () => {
    const sockets: Socket[] = [];
    const url = await rawServer((socket) => {
      sockets.push(socket);
      socket.on('data', () => socket.write('HTTP/1.1 204 No Content\r\n\r\n'));
    });
    const { request } = client();
    await request({ url, method: 'GET', deadlineMs });
    await Promise.all(sockets.map((socket) => once(socket.end(), 'close')));
    expect((await request({ url, method: 'GET', deadlineMs })).status).toBe(204);
  });

  it('sends a waiting request once a connection is closed', async () => {
    const { url } = await serve(async ({ path }) => (path === '/waits' ? ok : new Promise(() => undefined)));
    const { request } = client();
    const stop = new AbortController();
    for (let count = 0; count < 255; count++) void outcomeOf(request({ url, method: 'GET', deadlineMs }));
    void outcomeOf(request({ url, method: 'GET', deadlineMs, signal: stop.signal }));
    const waiting = request({ url: `${url}/waits`, method: 'GET', deadlineMs });
    stop.abort();
    expect((await waiting).status).toBe(200);
  });

  it('reports "lost", and does not repeat the request, if a kept-alive connection breaks during a later request', async () => {
    const requests: string[] = [];
    const url = await rawServer((socket) => {
      let onThisConnection = 0;
      socket.on('data', (chunk) => {
        requests.push(chunk.toString().split(' ')[1] ?? '');
        onThisConnection += 1;
        if (onThisConnection === 1) socket.write('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n');
        else socket.destroy();
      });
    });
    const { request } = client();
    const outcomes: string[] = [];
    for (let call = 0; call < 4; call++) outcomes.push(await outcomeOf(request({ url: `${url}/${call}`, method: 'GET', deadlineMs })));
    expect(outcomes).toContain('lost');
    expect(requests).toEqual(['/0', '/1', '/2', '/3']);
  });
});

describe('closing a listener', () => {
  it('lets a request in progress finish, and accepts no new one', async () => {
    let finish: () => void = () => undefined;
    let startHandling: () => void = () => undefined;
    const handlingStarted = new Promise<void>((resolve) => (startHandling = resolve));
    const listener = await serve(async () => {
      startHandling();
      await new Promise<void>((resolve) => (finish = resolve));
      return ok;
    });
    const { request } = client();
    const inProgress = request({ url: listener.url, method: 'GET', deadlineMs });
    await handlingStarted;
    const closed = listener.close({ graceMs: 5_000 });
    expect(await outcomeOf(client().request({ url: listener.url, method: 'GET', deadlineMs }))).toBe('refused');
    const start = performance.now();
    finish();
    expect(await inProgress).toMatchObject({ status: 200, headers: { connection: 'close' } });
    await closed;
    expect(performance.now() - start).toBeLessThan(2_000);
  });

  it('does not wait for idle connections', async () => {
    const listener = await serve(async () => ok);
    await client().request({ url: listener.url, method: 'GET', deadlineMs });
    const start = performance.now();
    await listener.close({ graceMs: 10_000 });
    expect(performance.now() - start).toBeLessThan(2_000);
  });

  it('closes the connections of requests that take longer than the grace period', async () => {
    let startHandling: () => void = () => undefined;
    const handlingStarted = new Promise<void>((resolve) => (startHandling = resolve));
    const listener = await serve(() => (startHandling(), new Promise(() => undefined)));
    const outcome = outcomeOf(client().request({ url: listener.url, method: 'GET', deadlineMs }));
    await handlingStarted;
    await listener.close({ graceMs: 20 });
    expect(await outcome).toBe('lost');
  });
});
