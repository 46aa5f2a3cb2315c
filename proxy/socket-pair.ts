/**
 * Two sockets that are connected within this process. A client of the harness and its proxy need no others, and the
 * operating system takes longer for the bytes between them than everything else does for an operation. They end, reset
 * and stop reading like sockets of a network.
 */
import { Socket } from 'node:net';

/** The first is the caller's. The second is half-open, as proxies need it: it can send after the caller has ended. */
export function socketPair(): readonly [Socket, Socket] {
  const ends = [new End(false), new End(true)] as const;
  ends[0].join(ends[1]);
  return ends;
}

type Callback = (error?: Error | null) => void;

class End extends Socket {
  #peer: End | undefined;
  /** The peer's write, which ends when this side reads on. */
  #unread: Callback | undefined;
  #resets = false;
  #received = 0;
  #sent = 0;

  constructor(allowHalfOpen: boolean) {
    super({ allowHalfOpen });
    // The accessors of `Socket` ask the operating system.
    Object.defineProperties(this, {
      bytesRead: { get: () => this.#received },
      bytesWritten: { get: () => this.#sent },
    });
  }

  join(peer: End): void {
    this.#peer = peer;
    peer.#peer = this;
  }

  override resetAndDestroy(): this {
    this.#resets = true;
    return this.destroy();
  }

  override _read(): void {
    const taken = this.#unread;
    this.#unread = undefined;
    taken?.();
  }

  override _write(chunk: Buffer | string, encoding: BufferEncoding, callback: Callback): void {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
    const peer = this.#peer;
    if (peer === undefined || peer.destroyed) {
      callback(broken('write EPIPE', 'EPIPE', 'write'));
      return;
    }
    this.#sent += bytes.length;
    peer.#received += bytes.length;
    if (peer.push(bytes)) callback();
    else peer.#unread = callback;
  }

  override _writev(
    chunks: readonly { readonly chunk: Buffer | string; readonly encoding: BufferEncoding }[],
    callback: Callback,
  ): void {
    const parts = chunks.map(({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
    );
    this._write(Buffer.concat(parts), 'utf8', callback);
  }

  override _final(callback: Callback): void {
    if (this.#peer?.destroyed === false) this.#peer.push(null);
    callback();
  }

  override _destroy(error: Error | null, callback: Callback): void {
    const peer = this.#peer;
    // What this side has not read is lost, and the peer must learn that. A network does the same.
    const isReset = this.#resets || this.readableLength > 0;
    if (peer !== undefined && !peer.destroyed) {
      if (isReset) peer.destroy(broken('read ECONNRESET', 'ECONNRESET', 'read'));
      else if (!this.writableFinished) peer.push(null);
    }
    const unread = this.#unread;
    this.#unread = undefined;
    unread?.(isReset ? undefined : broken('write EPIPE', 'EPIPE', 'write'));
    super._destroy(error, callback);
  }
}

function broken(message: string, code: string, syscall: string): Error {
  return Object.assign(new Error(message), { code, syscall });
}
