/** The proxy's connection to the callee. Its last event is `refused` or `left`, and nothing is reported after that. */
import type { Socket } from 'node:net';
import { readThrough } from './bytes/read-through.ts';
import type { Dial } from './dial.ts';
import type { Directions } from './protocol.ts';

/** How a connection was closed. `end`: in an orderly way. `reset`: in any other way. */
export type Departure = 'end' | 'reset';

export interface CalleeEvents {
  opened(): void;
  refused(): void;
  data(bytes: Buffer): void;
  drained(): void;
  left(how: Departure): void;
}

/**
 * After this time, a connection attempt counts as refused. Otherwise an attempt that hangs could stay open after its
 * caller has gone.
 */
const connectTimeoutMs = 30_000;

export class CalleeLink {
  readonly socket: Socket;
  readonly #events: CalleeEvents;
  #connectTimer: NodeJS.Timeout | undefined;
  #state: 'connecting' | 'open' | 'closed' = 'connecting';
  #detached = false;
  readonly #stopReading: () => void;

  constructor(dial: Dial, events: CalleeEvents, directions: Directions) {
    this.#events = events;
    const { socket, connect } = dial();
    this.socket = socket;
    this.#stopReading = this.#watch(directions);
    directions.request.pass(() => {
      if (this.#state !== 'connecting') return;
      connect();
      this.#connectTimer = setTimeout(() => this.socket.destroy(), connectTimeoutMs);
    });
  }

  get state(): 'connecting' | 'open' | 'closed' {
    return this.#state;
  }

  /** Closes the connection without reporting another event. */
  discard(): void {
    this.#state = 'closed';
    clearTimeout(this.#connectTimer);
    if (!this.#detached) this.socket.destroy();
  }

  /**
   * Returns the socket without closing it. This object then counts as closed, and reports only the bytes that a cut
   * holds at this moment.
   */
  detach(): Socket {
    this.#detached = true;
    this.#stopReading();
    this.discard();
    return this.socket;
  }

  #watch({ response }: Directions): () => void {
    const { socket } = this;
    let departure: Departure = 'end';
    socket.on('connect', () => {
      if (this.#state !== 'connecting') return;
      clearTimeout(this.#connectTimer);
      this.#state = 'open';
      this.#events.opened();
    });
    socket.on('drain', () => {
      if (this.#state === 'open') this.#events.drained();
    });
    socket.on('end', () => response.pass(() => this.#close('end')));
    socket.on('error', () => {
      departure = 'reset';
    });
    socket.on('close', () => response.pass(() => this.#close(departure)));
    return readThrough(socket, response, (bytes) => {
      if (this.#state === 'open' || this.#detached) this.#events.data(bytes);
    });
  }

  #close(how: Departure): void {
    if (this.#state === 'closed') return;
    const wasOpen = this.#state === 'open';
    this.discard();
    if (wasOpen) this.#events.left(how);
    else this.#events.refused();
  }
}
