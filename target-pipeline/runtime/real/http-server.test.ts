import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  cleanUp,
  cleanUps,
  client,
  deadlineMs,
  logged,
  ok,
  outcomeOf,
  sendRaw,
  serve,
  stopClock,
} from '../../test-support/http.ts';
import type { IncomingRequest } from '../port.ts';
import { problemCode } from '../problem.ts';

afterEach(cleanUp);

describe('the server', () => {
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
    [
      'has a length and chunks',
      'POST / HTTP/1.1\r\ncontent-length: 5\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n',
      400,
    ],
    ['has two lengths', 'POST / HTTP/1.1\r\ncontent-length: 1\r\ncontent-length: 2\r\n\r\nab', 400],
    ['has a space before a colon', 'POST / HTTP/1.1\r\ncontent-length : 2\r\n\r\nab', 400],
    ['has a bare line feed in a header', 'POST / HTTP/1.1\r\nx: y\ncontent-length: 2\r\n\r\nab', 400],
    ['has only bare line feeds', 'GET / HTTP/1.1\nhost: x\n\n', 400],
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
    ['garbage', 'garbage\r\n\r\n', '400'],
    ['a body over the limit', `POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 2000000\r\n\r\n`, '413'],
  ])('refuses %s only after its response to an earlier request on the connection', async (_case, bytes, status) => {
    const { port } = await serve(async () => ok);
    const received = await sendRaw(port, `POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n${bytes}`);
    expect([...received.matchAll(/HTTP\/1\.1 (\d{3}) /g)].map(([, code]) => code)).toEqual(['200', status]);
  });

  it('responds in order to requests that were sent without waiting, also to more than fit in its buffers', async () => {
    const { port } = await serve(async ({ path }) => ({ status: 200, body: `<${path}>${'x'.repeat(20_000)}` }), 10);
    const paths = Array.from({ length: 200 }, (_, at) => `/${at}`);
    const requests = paths.map((path) => `GET ${path} HTTP/1.1\r\nhost: x\r\nx: ${'y'.repeat(2_000)}\r\n\r\n`);
    const received = await sendRaw(port, `${requests.join('')}GET /last HTTP/1.0\r\n\r\n`);
    expect([...received.matchAll(/<(.*?)>/g)].map(([, path]) => path)).toEqual([...paths, '/last']);
  });

  it("serves Node.js's own client: a body in chunks, HEAD and 204", async () => {
    const { url } = await serve(async ({ path, body }) => ({
      status: Number(path.slice(1)),
      body: `${Buffer.from(body)}!`,
    }));
    const body = new Blob(['a€', 'b']).stream();
    const inChunks = await fetch(`${url}/200`, { method: 'POST', body, duplex: 'half' });
    expect(await inChunks.text()).toBe('a€b!');
    expect(Date.parse(inChunks.headers.get('date') ?? '')).toBeGreaterThan(0);
    expect(await sendRaw(Number(new URL(url).port), 'HEAD /200 HTTP/1.0\r\n\r\n')).toMatch(
      /content-length: 1\r\n.*\r\n\r\n$/s,
    );
    expect(await sendRaw(Number(new URL(url).port), 'GET /204 HTTP/1.0\r\n\r\n')).toMatch(
      /^HTTP\/1\.1 204 .*\r\n\r\n$/s,
    );
  });

  it.each([
    ['that stays idle', 'GET / HTTP/1.1\r\nhost: x\r\n\r\n', /^HTTP\/1\.1 200 .*timeout=20.*ok$/s],
    [
      'with only empty lines after its request',
      '\r\n\r\nGET / HTTP/1.1\r\nhost: x\r\n\r\n\r\n',
      /^HTTP\/1\.1 200 .*ok$/s,
    ],
    [
      'whose request never ends',
      'GET / HTTP/1.1\r\nhost: x\r\n\r\nPOST / HTTP/1.1\r\n',
      /^HTTP\/1\.1 200 .*okHTTP\/1\.1 408 /s,
    ],
  ])('ends a connection %s', async (_case, bytes, expected) => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
    cleanUps.push(async () => vi.useRealTimers());
    const { port } = await serve(async () => ok);
    const socket = connect(port, '127.0.0.1');
    let received = '';
    socket.on('data', (chunk) => (received += chunk.toString())).write(bytes);
    await once(socket, 'data');
    vi.advanceTimersByTime(32_000);
    await once(socket, 'close');
    expect(received).toMatch(expected);
  });

  it('responds with status 500 and logs an error if the handler throws or returns an invalid response', async () => {
    const { url } = await serve(async ({ path }) => {
      if (path === '/throws') throw new Error('oops');
      if (path === '/length') return { status: 200, headers: { 'Content-Length': '2' }, body: 'ok' };
      if (path === '/body') return { status: 200, body: null as never };
      return { status: 200, headers: { bad: 'line\nbreak' } };
    });
    const { request } = client();
    for (const path of ['/throws', '/unsendable', '/length', '/body']) {
      const response = await request({ url: url + path, method: 'GET', deadlineMs });
      expect([response.status, problemCode(response.body)]).toEqual([500, 'server-error']);
    }
    expect(logged).toEqual(['http.handler-failed', ...Array(3).fill('http.unsendable-answer')]);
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
    // All requests are sent and closed in one turn of the event loop. So the server sees each request together with the
    // end of its connection, as after a pause of its process.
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
});

describe('closing a listener', () => {
  it('lets a request in progress finish, and accepts no new one', async () => {
    let finish: () => void = () => undefined;
    let startHandling: () => void = () => undefined;
    const handlingStarted = new Promise<void>((resolve) => (startHandling = resolve));
    stopClock();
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
    finish();
    expect(await inProgress).toMatchObject({ status: 200, headers: { connection: 'close' } });
    await closed;
  });

  it('does not wait for idle connections', async () => {
    stopClock();
    const listener = await serve(async () => ok);
    await client().request({ url: listener.url, method: 'GET', deadlineMs });
    await expect(listener.close({ graceMs: 10_000 })).resolves.toBeUndefined();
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
