/**
 * The connections to one node. A request takes an idle one or opens another, and never waits: otherwise the harness
 * would measure its own queue as latency.
 */
import { connect as connectByNetwork, type Socket } from 'node:net';
import type { ClientOptions } from '../types.ts';
import { Connection, type ConnectionEvents } from './connection.ts';

export class Connections {
  /** As in the header of that name. */
  readonly host: string;
  readonly #dial: () => Socket | undefined;
  readonly #open = new Set<Connection>();
  /** The one that was used last is at the end. */
  #idle: Connection[] = [];
  readonly #events: ConnectionEvents = {
    idle: (connection) => void this.#idle.push(connection),
    closed: (connection) => {
      this.#open.delete(connection);
      const index = this.#idle.indexOf(connection);
      if (index !== -1) this.#idle.splice(index, 1);
    },
  };

  /** `url` is the origin of the node. */
  constructor(url: string, connect: ClientOptions['connect']) {
    const { protocol, host, hostname, port } = new URL(url);
    if (protocol !== 'http:') throw new Error(`expected the URL of a node to begin with http://, got ${url}`);
    this.host = host;
    // The brackets of an IPv6 address belong to the URL, not to the address.
    const address = { host: hostname.replace(/^\[|\]$/g, ''), port: port === '' ? 80 : Number(port), noDelay: true };
    this.#dial = () => (connect === undefined ? connectByNetwork(address) : connect(url));
  }

  /** Returns `undefined` if the node refuses connections, as far as that is known at once. */
  take(): Connection | undefined {
    for (;;) {
      const connection = this.#idle.pop();
      if (connection === undefined) return this.#connect();
      if (connection.isTrusted) return connection;
      connection.close();
    }
  }

  /** Requests in progress end as `connection-lost`. */
  close(): void {
    for (const connection of [...this.#open]) connection.close();
  }

  #connect(): Connection | undefined {
    const socket = this.#dial();
    if (socket === undefined) return undefined;
    const connection = new Connection(socket, this.#events);
    this.#open.add(connection);
    return connection;
  }
}
