/** Many connections in one stream of bytes. The harness and a relay each hold one end. */
import { type FrameType, frameReader, headOf } from './frames.ts';
import { TunnelSocket } from './tunnel-socket.ts';

export interface TunnelOptions {
  readonly write: (bytes: Buffer) => void;
  /** The two ends number their connections apart. */
  readonly side: 'harness' | 'relay';
  /** The other end has opened a connection, and says in `wish` what for. */
  readonly accept: (wish: unknown, socket: TunnelSocket) => void;
}

export class Tunnel {
  /** Takes what the other end has written. Throws if that is no frame. */
  readonly feed = frameReader((type, id, body) => this.#receive(type, id, body));
  readonly #options: TunnelOptions;
  readonly #sockets = new Map<number, TunnelSocket>();
  #queue: Buffer[] = [];
  #lastId: number;
  #isClosed = false;

  constructor(options: TunnelOptions) {
    this.#options = options;
    this.#lastId = options.side === 'harness' ? 1 : 0;
  }

  /** A socket that is still to be opened. */
  socket(): TunnelSocket {
    this.#lastId += 2;
    return this.#add(this.#lastId, 'new');
  }

  /** Resets all connections, and those that are opened later. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) socket.receive('reset', Buffer.from('ECONNRESET'));
  }

  #add(id: number, state: 'new' | 'open'): TunnelSocket {
    const socket = new TunnelSocket((type, body) => this.#send(type, id, body), state);
    this.#sockets.set(id, socket);
    return socket.on('close', () => this.#sockets.delete(id)).on('error', () => undefined);
  }

  /** All frames of one turn of the event loop leave in one write, since each write costs the engine much more. */
  #send(type: FrameType, id: number, body: Buffer | string = ''): void {
    if (this.#isClosed) {
      process.nextTick(() => this.close());
      return;
    }
    const bytes = typeof body === 'string' ? Buffer.from(body) : body;
    if (this.#queue.push(headOf(type, id, bytes.length), bytes) > 2) return;
    setImmediate(() => {
      const frames = Buffer.concat(this.#queue);
      this.#queue = [];
      if (!this.#isClosed) this.#options.write(frames);
    });
  }

  #receive(type: FrameType, id: number, body: Buffer): void {
    const socket = this.#sockets.get(id);
    if (type === 'open') {
      const accepted = this.#add(id, 'open');
      this.#options.accept(JSON.parse(body.toString()), accepted);
    } else if (socket?.destroyed === false) socket.receive(type, body);
  }
}
