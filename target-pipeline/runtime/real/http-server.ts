/**
 * The HTTP server. It reads from sockets itself, because a replica does little else. It lets requests in progress
 * finish before it closes.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Listener, ListenOptions, Logger } from '../port.ts';
import { ServedConnection, type Service } from './http-connection.ts';

const defaultMaxHeaderBytes = 16_384;
/** One timer looks after all connections. A timer for each request would take more time. */
const checkEveryMs = 1_000;

export async function listenHttp(options: ListenOptions, log: Logger): Promise<Listener> {
  const { handler, maxBodyBytes, maxHeaderBytes = defaultMaxHeaderBytes } = options;
  const service: Service = { handler, log, maxBodyBytes, maxHeadBytes: maxHeaderBytes };
  const connections = new Set<ServedConnection>();
  const server = createServer({ noDelay: true }, (socket) => {
    const connection = new ServedConnection(socket, service);
    connections.add(connection);
    socket.once('close', () => connections.delete(connection));
  });
  await once(server.listen(options.port, options.host), 'listening');
  const checking = setInterval(() => {
    const nowMs = performance.now();
    for (const connection of connections) connection.checkTime(nowMs);
  }, checkEveryMs).unref();

  return {
    port: (server.address() as AddressInfo).port,
    close: async ({ graceMs }) => {
      const closed = new Promise<void>((resolve) => {
        server.close(() => resolve());
      });
      for (const connection of connections) connection.finish();
      const closingTimer = setTimeout(() => {
        for (const connection of connections) connection.destroy();
      }, graceMs);
      await closed;
      clearTimeout(closingTimer);
      clearInterval(checking);
    },
  };
}
