import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { cleanUp, client, deadlineMs, ok, outcomeOf, rawServer, serve, stopClock } from '../../test-support/http.ts';

afterEach(cleanUp);

describe('the client', () => {
  it('keeps large responses apart that arrive at the same time', async () => {
    const bodyFor = (path: string): string => Array.from({ length: 50_000 }, (_, at) => `${path}${at}`).join();
    const { url } = await serve(async ({ path }) => ({ status: 200, body: bodyFor(path) }));
    const { request } = client();
    const paths = ['/a', '/b', '/c'];
    const responses = await Promise.all(paths.map((path) => request({ url: url + path, method: 'GET', deadlineMs })));
    expect(responses.map(({ body }, at) => body === bodyFor(paths[at] ?? ''))).toEqual([true, true, true]);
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

  it('reports a timeout as soon as the deadline passes while the server handles the request', async () => {
    let startHandling: () => void = () => undefined;
    const handlingStarted = new Promise<void>((resolve) => (startHandling = resolve));
    const { url } = await serve(() => (startHandling(), new Promise(() => undefined)));
    stopClock();
    const outcome = outcomeOf(client().request({ url, method: 'GET', deadlineMs: 60 }));
    await handlingStarted;
    vi.advanceTimersByTime(60);
    expect(await outcome).toBe('timeout');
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
    [
      'resets the connection without a response',
      (socket: Socket) => socket.once('data', () => socket.resetAndDestroy()),
    ],
    [
      'closes the connection in the middle of the response',
      (socket: Socket) => socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\nhalf')),
    ],
    [
      'sends a response that is not HTTP',
      (socket: Socket) => socket.once('data', () => socket.end('nonsense\r\n\r\n')),
    ],
  ])('reports "lost" if the server %s', async (_case, onConnection) => {
    const url = await rawServer(onConnection);
    expect(await outcomeOf(client().request({ url, method: 'POST', deadlineMs }))).toBe('lost');
  });

  it('refuses a header with a line break, and sends nothing', async () => {
    const paths: string[] = [];
    const { url } = await serve(async ({ path }) => (paths.push(path), ok));
    const { request } = client();
    expect(
      await outcomeOf(request({ url: `${url}/bad`, method: 'GET', headers: { a: 'b\r\nc: d' }, deadlineMs })),
    ).toBe('refused');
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
    expect(await outcomeOf(request({ url: `${url}/1`, method: 'GET', deadlineMs, signal: stop.signal }))).toBe(
      'aborted',
    );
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
    for (let call = 0; call < 4; call++)
      outcomes.push(await outcomeOf(request({ url: `${url}/${call}`, method: 'GET', deadlineMs })));
    expect(outcomes).toContain('lost');
    expect(requests).toEqual(['/0', '/1', '/2', '/3']);
  });
});
