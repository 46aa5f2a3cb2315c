/** Servers and clients on real sockets, for the tests of the transport. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { vi } from 'vitest';
import type { Listener, Logger, OutgoingResponse, RequestHandler, Transport, TransportError } from '../runtime/port.ts';
import { createHttpClient } from '../runtime/real/http-client.ts';
import { listenHttp } from '../runtime/real/http-server.ts';

export const logged: string[] = [];
const log: Logger = { info: () => undefined, warn: () => undefined, error: (event) => logged.push(event) };
export const cleanUps: (() => Promise<unknown>)[] = [];

export async function cleanUp(): Promise<void> {
  vi.useRealTimers();
  for (const one of cleanUps.splice(0).reverse()) await one();
  logged.length = 0;
}

export async function serve(handler: RequestHandler, maxBodyBytes = 1_000_000): Promise<Listener & { url: string }> {
  const listener = await listenHttp({ port: 0, host: '127.0.0.1', handler, maxBodyBytes }, log);
  cleanUps.push(() => listener.close({ graceMs: 0 }));
  return { ...listener, url: `http://127.0.0.1:${listener.port}` };
}

export function client(): Pick<Transport, 'request' | 'close'> {
  const created = createHttpClient();
  cleanUps.push(() => created.close());
  return created;
}

/** A TCP server that passes each connection to `onConnection`. */
export async function rawServer(onConnection: (socket: Socket) => void): Promise<string> {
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

export async function sendRaw(port: number, bytes: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined);
  let received = '';
  socket.on('data', (chunk) => {
    received += chunk.toString();
  });
  socket.write(bytes);
  await once(socket, 'close');
  return received;
}

export const outcomeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'completed',
    (error: TransportError) => error.kind,
  );
export const ok: OutgoingResponse = { status: 200, body: 'ok' };
export const deadlineMs = 5_000;

/** Until the test ends, no timer fires by itself. So what still happens has not waited for one. */
export function stopClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
}
