/**
 * Carries connections in both directions through one SSH connection. The harness reaches nodes that listen only on
 * their host's 127.0.0.1, and nodes reach the harness's proxies. Between the machines, only the port for SSH must be
 * open.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Client, ClientChannel } from 'ssh2';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface Tunnels {
  /** Opens a port on this machine. Connections to it arrive at the given port of the host. */
  toHost(port: number): Promise<Endpoint>;
  /**
   * Opens a port on the host. Connections to it arrive at the given endpoint of this machine. Resolves with the port.
   */
  fromHost(endpoint: Endpoint): Promise<number>;
  close(): Promise<void>;
}

const loopback = '127.0.0.1';

export function openTunnels(client: Client): Tunnels {
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  const endpointByHostPort = new Map<number, Endpoint>();

  const track = (socket: Socket): void => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  };

  client.on('tcp connection', ({ destPort }, accept, reject) => {
    const endpoint = endpointByHostPort.get(destPort);
    if (endpoint === undefined) return reject();
    const socket = connect({ ...endpoint, noDelay: true, allowHalfOpen: true });
    track(socket);
    join(socket, accept());
  });

  return {
    async toHost(port) {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        track(socket);
        // The socket may fail before `join` listens for errors. Without a listener, the error would end the harness.
        socket.on('error', () => undefined);
        try {
          client.forwardOut(loopback, socket.remotePort ?? 0, loopback, port, (error, channel) => {
            // An error means that nothing listens on the host's port. The connection is then reset, as a direct one
            // would be.
            if (error === undefined) join(socket, channel);
            else socket.resetAndDestroy();
          });
        } catch {
          // The SSH connection is lost. Clients still call until the run has ended because of that.
          socket.resetAndDestroy();
        }
      });
      servers.push(server);
      server.listen(0, loopback);
      await once(server, 'listening');
      return { host: loopback, port: (server.address() as AddressInfo).port };
    },

    fromHost(endpoint) {
      return new Promise((resolve, reject) => {
        client.forwardIn(loopback, 0, (error, port) => {
          if (error !== undefined) return reject(error);
          endpointByHostPort.set(port, endpoint);
          resolve(port);
        });
      });
    },

    async close() {
      for (const socket of sockets) socket.destroy();
      await Promise.all(
        servers.map((server) => {
          const closed = once(server, 'close');
          server.close();
          return closed;
        }),
      );
    },
  };
}

/** Copies data between the two in both directions. When one side ends or breaks, the other side does too. */
function join(socket: Socket, channel: ClientChannel): void {
  let failed = false;
  socket.on('error', () => {
    failed = true;
  });
  channel.on('error', () => {
    failed = true;
  });
  socket.on('close', () => channel.close());
  channel.on('close', () => {
    if (failed) socket.resetAndDestroy();
    else socket.destroySoon();
  });
  socket.pipe(channel);
  channel.pipe(socket);
}
