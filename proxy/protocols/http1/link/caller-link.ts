/** The caller's connection: whether the caller has ended or closed it, and the ways to close it. */
import type { Socket } from 'node:net';
import { readThrough } from '../../../bytes/read-through.ts';
import type { Directions } from '../../../protocol.ts';
import { Timers } from '../../../timers.ts';

export interface CallerEvents {
  data(bytes: Buffer): void;
  drained(): void;
  /** The caller will send nothing more, but a response can still reach it. Called at most once. */
  ended(): void;
  /** The connection is closed, so nothing can reach the caller any more. Called after `ended`. */
  closed(): void;
}

/**
 * Time that the caller has to end its side after the proxy has ended. The caller may still be sending. Closing at once
 * would then reset the connection, and the caller could lose its response.
 */
const lingerMs = 1_000;

export class CallerLink {
  readonly socket: Socket;
  readonly #events: CallerEvents;
  readonly #directions: Directions;
  readonly #timers = new Timers();
  readonly #stopReading: () => void;
  #ended = false;
  #gone = false;
  #hasReset = false;

  constructor(socket: Socket, events: CallerEvents, directions: Directions) {
    this.socket = socket;
    this.#events = events;
    this.#directions = directions;
    const { request } = directions;
    this.#stopReading = readThrough(socket, request, (bytes) => events.data(bytes));
    socket.on('drain', () => events.drained());
    socket.on('end', () => request.pass(() => this.#end()));
    // Node.js always emits `close` after an error.
    socket.on('error', () => {
      this.#hasReset = true;
    });
    socket.on('close', () =>
      request.pass(() => {
        this.#gone = true;
        this.#end();
        events.closed();
      }),
    );
  }

  /** Returns the socket for another reader. Only bytes that a cut holds at this moment still come here, as `data`. */
  detach(): Socket {
    this.#stopReading();
    return this.socket;
  }

  get ended(): boolean {
    return this.#ended;
  }

  get hasReset(): boolean {
    return this.#hasReset;
  }

  get gone(): boolean {
    return this.#gone;
  }

  write(bytes: Buffer): void {
    this.#directions.response.pass(() => {
      if (!this.#gone && this.socket.writable && bytes.length > 0) this.socket.write(bytes);
    });
  }

  reset(): void {
    const { socket } = this;
    this.#directions.response.pass(() => {
      // A reset would overtake the rest of a response that is on record as complete.
      if (socket.writable && socket.writableLength > 0) {
        socket.write(Buffer.alloc(0), () => socket.resetAndDestroy());
        this.#timers.after(lingerMs, () => socket.resetAndDestroy());
      } else socket.resetAndDestroy();
    });
  }

  /** Ends the connection in an orderly way, and gives the caller `lingerMs` to end its side too. */
  end(): void {
    this.#directions.response.pass(() => {
      if (this.#ended) {
        this.socket.destroySoon();
        return;
      }
      this.socket.resume();
      this.socket.end();
      this.#timers.after(lingerMs, () => this.destroy());
    });
  }

  destroy(): void {
    this.#timers.clear();
    this.socket.destroy();
  }

  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#events.ended();
  }
}
