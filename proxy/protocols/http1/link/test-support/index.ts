/** Starts real servers and proxies for tests, and lets a test wait for traffic records. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import { request } from 'undici';
import { onTestFinished } from 'vitest';
import type { FaultAction } from '../../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { createProxyPlane, type ProxyPlane, type ProxyPlaneOptions } from '../../../../index.ts';
import { http1 } from '../../index.ts';

export interface TestPlane {
  readonly plane: ProxyPlane;
  readonly records: readonly TrafficRecord[];
  now(): number;
  /** Resolves once this many requests have ended. */
  recorded(count: number): Promise<readonly TrafficRecord[]>;
  /** Opens the link `caller->callee` to this port of 127.0.0.1, and returns the port of its proxy. */
  edgeTo(port: number): Promise<number>;
}

export function openPlane(options: Partial<ProxyPlaneOptions> = {}): TestPlane {
  const startedAt = process.hrtime.bigint();
  const now = (): number => Number(process.hrtime.bigint() - startedAt);
  const records: TrafficRecord[] = [];
  const waiting = new Set<() => void>();
  const plane = createProxyPlane({
    protocol: http1,
    now,
    onRecord: (record) => {
      records.push(record);
      for (const check of waiting) check();
    },
    ...options,
  });
  onTestFinished(() => plane.close());
  return {
    plane,
    records,
    now,
    recorded: (count) =>
      new Promise((resolve) => {
        const check = (): void => {
          if (records.length < count) return;
          waiting.delete(check);
          resolve(records);
        };
        waiting.add(check);
        check();
      }),
    edgeTo: async (port) => (await plane.openEdge({ from: 'caller', to: 'callee' }, { host: '127.0.0.1', port })).port,
  };
}

export interface Callee {
  readonly port: number;
  /** Connections that the callee has accepted so far. */
  readonly connections: readonly Socket[];
  readonly server: Server;
}

export async function serveHttp(handler: RequestListener): Promise<Callee> {
  const server = createServer(handler);
  const connections: Socket[] = [];
  server.on('connection', (socket: Socket) => connections.push(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port, connections, server };
}

/** Starts a callee that keeps the body of each request, and responds with the number of bodies so far: `entry 1`. */
export async function serveLedger(): Promise<Callee & { readonly bodies: readonly string[] }> {
  const bodies: string[] = [];
  const callee = await serveHttp((message, response) => {
    void readAll(message).then((body) => {
      bodies.push(body.toString());
      answer(response, `entry ${bodies.length}`);
    });
  });
  return { ...callee, bodies };
}

/** Starts a plain TCP server, for behaviour that a real HTTP server never shows. */
export async function serveTcp(
  onConnection: (socket: Socket) => void,
): Promise<{ readonly port: number; readonly connections: readonly Socket[] }> {
  const connections: Socket[] = [];
  const server = createTcpServer({ allowHalfOpen: true }, (socket) => {
    connections.push(socket);
    socket.on('error', () => undefined);
    onConnection(socket);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of connections) socket.destroy();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port, connections };
}

/** Returns a port of 127.0.0.1 on which no server listens. */
export async function deadPort(): Promise<number> {
  const server = createTcpServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

export interface TestCaller {
  readonly socket: Socket;
  /** All bytes received so far. */
  received(): Buffer;
  /** Resolves once the received bytes contain this text at least `times` times. */
  until(text: string, times?: number): Promise<void>;
  /** Resolves when the connection is closed: to `reset` after an error, otherwise to `end`. */
  readonly closed: Promise<'end' | 'reset'>;
}

export async function callTcp(port: number): Promise<TestCaller> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  const parts: Buffer[] = [];
  let failed = false;
  socket.on('error', () => {
    failed = true;
  });
  socket.on('data', (part: Buffer) => parts.push(part));
  const closed = new Promise<'end' | 'reset'>((resolve) => {
    socket.on('close', () => resolve(failed ? 'reset' : 'end'));
  });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  const received = (): Buffer => Buffer.concat(parts);
  return {
    socket,
    received,
    until: (text, times = 1) =>
      new Promise((resolve, reject) => {
        const check = (): void => {
          if (received().toString('latin1').split(text).length > times) resolve();
        };
        socket.on('data', check);
        void closed.then(() =>
          reject(new Error(`closed before ${JSON.stringify(text)} arrived; received ${received().toString('latin1')}`)),
        );
        check();
      }),
    closed,
  };
}

export async function readAll(message: IncomingMessage): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of message) parts.push(part as Buffer);
  return Buffer.concat(parts);
}

export function answer(response: ServerResponse, body: string | Buffer): void {
  response.writeHead(200, { 'content-length': Buffer.byteLength(body) });
  response.end(body);
}

/** The bytes of a POST request, as a test writes them to a socket. */
export const capture =
  'POST /capture HTTP/1.1\r\nHost: a\r\nIdempotency-Key: k1\r\nX-Attempt: 1\r\nContent-Length: 5\r\n\r\nmoney';

/** Applies the action to every POST request and to no other. Returns a function that removes the rule. */
export function toEveryPost({ plane }: TestPlane, action: FaultAction): () => void {
  return plane.addRule({ id: 'fault', decide: ({ method }) => (method === 'POST' ? action : undefined) });
}

/**
 * Gives the proxy time by sending this many requests over another link. Anything that the proxy was about to do has
 * happened by then.
 */
export async function passTime({ plane }: TestPlane, calls = 10): Promise<void> {
  const other = await serveHttp((_, response) => answer(response, 'ok'));
  const { url } = await plane.openEdge(
    { from: 'clock', to: `port ${other.port}` },
    { host: '127.0.0.1', port: other.port },
  );
  for (let call = 0; call < calls; call += 1) await (await request(url)).body.dump();
}

/** Never settles: the fault lasts until the test is over. */
export const forEver = new Promise<void>(() => undefined);

/** Makes a `delay` action. With both delays at 0, its only effect is the label in the traffic record. */
export function delay({ requestMs = 0, responseMs = 0, until = forEver }) {
  return { does: 'delay' as const, requestMs, responseMs, until };
}
