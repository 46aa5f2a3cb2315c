/** The connections to one origin. Each carries one request at a time, and is used again after a complete response. */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectWithTls } from 'node:tls';

/**
 * Higher than the number of requests that are open at once when a server stops responding. Further requests would wait
 * for a connection, and be sent later than their caller expects.
 */
const connectionsMax = 256;
/** Shorter than the server's timeout, for the reason given in `http-connection.ts`. */
const keepAliveTimeoutMs = 4_000;
/** Long enough for one lost SYN packet, which Linux sends again after one second. */
const connectTimeoutMs = 2_000;

/**
 * All connections read into this buffer, and copy what has arrived. That takes less time than a stream of new buffers.
 */
const readBuffer = Buffer.allocUnsafe(64 * 1024);

/** One request and its response. */
export interface Exchange {
  /** Called at most once, with a connection that is open. */
  send(connection: Connection): void;
  /**
   * Called with the bytes that arrive after `send`, and with `undefined` when the other side has ended the connection.
   */
  receive(bytes: Buffer | undefined): void;
  /** Called if no connection could be made, or if it broke. */
  fail(error: Error): void;
}

export interface Connection {
  readonly socket: Socket;
  exchange: Exchange | undefined;
  idleSinceMs: number;
}

export class Pool {
  readonly #origin: URL;
  readonly #all = new Set<Connection>();
  /** The connection that has been idle for the longest time comes first. */
  #idle: Connection[] = [];
  readonly #waiting = new Set<Exchange>();

  constructor(origin: URL) {
    this.#origin = origin;
  }

  start(exchange: Exchange): void {
    const expiredAtMs = performance.now() - keepAliveTimeoutMs;
    while (this.#idle[0] !== undefined && this.#idle[0].idleSinceMs < expiredAtMs) this.#discard(this.#idle[0]);
    const idle = this.#idle.pop();
    if (idle !== undefined) {
      idle.exchange = exchange;
      exchange.send(idle);
    } else if (this.#all.size < connectionsMax) this.#open(exchange);
    else this.#waiting.add(exchange);
  }

  /** Ends an exchange that has its complete response, and keeps its connection for the next one. */
  release(connection: Connection): void {
    connection.exchange = undefined;
    connection.idleSinceMs = performance.now();
    this.#idle.push(connection);
    this.#startWaiting();
  }

  /** Ends an exchange and closes its connection. If the exchange still waits for a connection, it is never sent. */
  cancel(exchange: Exchange): void {
    this.#waiting.delete(exchange);
    for (const connection of this.#all) if (connection.exchange === exchange) this.#discard(connection);
    this.#startWaiting();
  }

  close(): void {
    const open = [...this.#waiting, ...[...this.#all].flatMap(({ exchange }) => exchange ?? [])];
    this.#waiting.clear();
    for (const connection of this.#all) this.#discard(connection);
    for (const exchange of open) exchange.fail(new Error("this node's transport was closed"));
  }

  #startWaiting(): void {
    const [next] = this.#waiting;
    if (next === undefined || (this.#idle.length === 0 && this.#all.size >= connectionsMax)) return;
    this.#waiting.delete(next);
    this.start(next);
  }

  #open(exchange: Exchange): void {
    const usesTls = this.#origin.protocol === 'https:';
    const host = this.#origin.hostname.replace(/^\[|\]$/g, '');
    const port = Number(this.#origin.port || (usesTls ? 443 : 80));
    const onread = {
      buffer: readBuffer,
      callback: (count: number): boolean => {
        receive(Buffer.from(readBuffer.subarray(0, count)));
        return true;
      },
    };
    const options = { host, port, onread };
    const socket = usesTls
      ? connectWithTls({ ...options, ...(isIP(host) === 0 ? { servername: host } : {}) })
      : connect(options);
    const connection: Connection = { socket, exchange, idleSinceMs: 0 };
    this.#all.add(connection);
    const timer = setTimeout(
      () => socket.destroy(new Error(`not connected after ${connectTimeoutMs} ms`)),
      connectTimeoutMs,
    );
    const receive = (bytes?: Buffer): void => {
      if (connection.exchange === undefined) this.#discard(connection);
      else connection.exchange.receive(bytes);
    };
    const fail = (error: Error): void => {
      clearTimeout(timer);
      const failed = connection.exchange;
      this.#discard(connection);
      failed?.fail(error);
    };
    // The timer of a request keeps the process alive. An idle connection must not.
    socket.setNoDelay().unref();
    socket.once(usesTls ? 'secureConnect' : 'connect', () => {
      clearTimeout(timer);
      connection.exchange?.send(connection);
    });
    socket.on('end', receive).on('error', fail);
    socket.on('close', () => fail(new Error('it was closed')));
  }

  #discard(connection: Connection): void {
    connection.exchange = undefined;
    if (!this.#all.delete(connection)) return;
    this.#idle = this.#idle.filter((other) => other !== connection);
    connection.socket.destroy();
  }
}
