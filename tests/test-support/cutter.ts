/** A proxy that ends connections at a chosen moment. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

interface Cut {
  /** The connection ends after so many requests: before the next one is passed on, or when its response has come. */
  after: number;
  at: 'request' | 'response';
  requests: number;
}

export async function cutter(target: number): Promise<{ readonly cut: Cut; readonly port: number }> {
  const cut: Cut = { after: Number.POSITIVE_INFINITY, at: 'request', requests: 0 };
  const sockets = new Set<Socket>();
  const server = createServer((caller) => {
    const callee = connect(target, '127.0.0.1');
    const end = (): void => {
      caller.resetAndDestroy();
      callee.resetAndDestroy();
    };
    for (const socket of [caller, callee]) sockets.add(socket.on('error', end).on('close', end));
    caller.on('data', (request) => {
      if (cut.at === 'request' && cut.requests === cut.after) return end();
      cut.requests += 1;
      callee.write(request);
    });
    callee.on('data', (response) => {
      if (cut.at === 'response' && cut.requests > cut.after) return end();
      caller.write(response);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { cut, port: (server.address() as { port: number }).port };
}
