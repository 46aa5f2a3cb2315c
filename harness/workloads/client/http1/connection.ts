/**
 * A connection to a node, for one request after the other. It knows whether it has sent anything: only if it could not,
 * the request certainly did not arrive.
 */
import type { Socket } from 'node:net';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { Attempt } from '../types.ts';
import { type Failure, failure, type HttpResponse } from './answers.ts';
import { ResponseReader } from './response.ts';

/** Time limit for making a connection. If the deadline of the operation is earlier, the deadline applies. */
const connectTimeoutMs = 10_000;

const timedOut = failure('timeout', 'no response before the deadline');
const clientClosed = failure('connection-lost', 'the client was closed before the response came');

interface Exchange {
  readonly request: Buffer;
  readonly response: ResponseReader;
  readonly onEnd: (result: HttpResponse | Failure) => void;
}

export interface ConnectionEvents {
  /** The connection can carry the next request. */
  idle(connection: Connection): void;
  closed(connection: Connection): void;
}

export class Connection {
  readonly #socket: Socket;
  readonly #events: ConnectionEvents;
  #connectTimer: NodeJS.Timeout | undefined;
  #state: 'connecting' | 'open' | 'closed';
  #exchange: Exchange | undefined;
  #trustedUntil = 0;

  constructor(socket: Socket, events: ConnectionEvents) {
    this.#socket = socket;
    this.#events = events;
    this.#state = socket.connecting ? 'connecting' : 'open';
    if (socket.connecting) {
      this.#connectTimer = setTimeout(
        () => this.#end(`no connection within ${connectTimeoutMs / 1000} s`),
        connectTimeoutMs,
      );
      socket.on('connect', () => this.#onConnect());
    }
    socket.on('data', (bytes: Buffer) => this.#onData(bytes));
    socket.on('end', () => this.#onEnd());
    socket.on('error', (error) => this.#end(messageOf(error) || error.name));
    socket.on('close', () => this.#end('the connection was closed'));
  }

  /**
   * May it carry another request? A server closes idle connections, and a request that arrives at that moment is lost.
   */
  get isTrusted(): boolean {
    return this.#state === 'open' && performance.now() < this.#trustedUntil;
  }

  /** Sends one request. `onEnd` is called once, with the response or with what went wrong. */
  send(request: Buffer, method: string, onEnd: Exchange['onEnd']): Attempt {
    const exchange = { request, response: new ResponseReader(method), onEnd };
    this.#exchange = exchange;
    if (this.#state === 'open') this.#socket.write(request);
    return {
      abort: () => {
        // The connection may carry another request by now.
        if (this.#exchange === exchange) this.#close(timedOut);
      },
    };
  }

  /** A request in progress ends as `connection-lost`. */
  close(): void {
    this.#close(clientClosed);
  }

  #onConnect(): void {
    if (this.#state !== 'connecting') return;
    clearTimeout(this.#connectTimer);
    this.#state = 'open';
    if (this.#exchange !== undefined) this.#socket.write(this.#exchange.request);
  }

  #onData(bytes: Buffer): void {
    const exchange = this.#exchange;
    // A server that sends something without a request reports an error, or speaks another protocol.
    if (exchange === undefined) this.#end('the server sent something without a request');
    else {
      exchange.response.read(bytes);
      this.#settle(exchange);
    }
  }

  #onEnd(): void {
    const exchange = this.#exchange;
    exchange?.response.close();
    if (exchange !== undefined) this.#settle(exchange);
    this.#end('the server ended the connection before its response was complete');
  }

  #settle({ response, onEnd }: Exchange): void {
    switch (response.state) {
      case 'head':
      case 'body':
        return;
      case 'malformed':
        this.#close(failure('unexpected-response', 'the response is not valid HTTP/1'));
        return;
      case 'too-large':
        this.#close(failure('unexpected-response', 'the response is too large: more than 1 MB'));
        return;
      case 'complete': {
        this.#exchange = undefined;
        const keepAliveMs = response.keepAliveMs();
        // The server may have responded before it read the whole request. What it hasn't read would be taken for the
        // next request.
        if (this.#state !== 'open' || keepAliveMs === 0 || this.#socket.writableLength > 0) this.#end('');
        else {
          this.#trustedUntil = performance.now() + keepAliveMs;
          this.#events.idle(this);
        }
        onEnd(response.response());
      }
    }
  }

  #end(message: string): void {
    this.#close(failure(this.#state === 'connecting' ? 'connection-refused' : 'connection-lost', message));
  }

  #close(reason: Failure): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    clearTimeout(this.#connectTimer);
    this.#socket.destroy();
    this.#events.closed(this);
    const exchange = this.#exchange;
    this.#exchange = undefined;
    exchange?.onEnd(reason);
  }
}
