/** One connection in a tunnel. It ends, resets and stops reading as a half-open socket of a network does. */
import { Socket } from 'node:net';
import { bodyBytesMax, type FrameType } from './frames.ts';

/** So many bytes may be on their way or unread. A reader that stalls then holds up no other connection. */
const windowBytes = 1024 * 1024;

type Callback = (error?: Error | null) => void;

export class TunnelSocket extends Socket {
  readonly #send: (type: FrameType, body?: Buffer | string) => void;
  #state: 'new' | 'opening' | 'open' | 'gone';
  /** A write or the end, which waits until the connection is open or the other side reads on. */
  #waiting: (() => void) | undefined;
  #credit = windowBytes;
  #uncredited = 0;
  #received = 0;
  #sent = 0;
  #resetReason: string | undefined;
  /** A reset that is reported once the bytes before it have been read. */
  #reset: Error | undefined;

  /** `state` is `open` on the side that was asked for the connection. */
  constructor(send: (type: FrameType, body?: Buffer | string) => void, state: 'new' | 'open') {
    super({ allowHalfOpen: true });
    this.#send = send;
    this.#state = state;
    // The accessors of `Socket` ask the operating system.
    Object.defineProperties(this, {
      bytesRead: { get: () => this.#received },
      bytesWritten: { get: () => this.#sent },
      pending: { get: () => this.#state === 'new' || this.#state === 'opening' },
    });
  }

  /** Asks the other side for a connection. Emits `connect` once it has one. */
  open(wish: object): this {
    if (this.destroyed) return this;
    this.#state = 'opening';
    this.#send('open', JSON.stringify(wish));
    return this;
  }

  /** Tells the side that asked for the connection that it is there. */
  confirm(): void {
    if (this.#state === 'open') this.#send('opened');
  }

  /** The other side gets an error with this code, and this side gets `error`. */
  fail(reason: string, error?: Error): this {
    this.#resetReason ??= reason;
    return this.destroy(error);
  }

  override resetAndDestroy(): this {
    return this.fail('ECONNRESET');
  }

  receive(type: FrameType, body: Buffer): void {
    if (type === 'data') {
      this.#received += body.length;
      this.#uncredited += body.length;
      if (this.push(body)) this._read();
    } else if (type === 'end') this.push(null);
    else if (type === 'reset') this.#break(body.toString());
    else if (type === 'close') this.#hangUp();
    else {
      if (type === 'credit') this.#credit += Number(body.toString());
      else this.#state = 'open';
      this.#goOn();
      if (type === 'opened') this.emit('connect');
    }
  }

  override read(size?: number): unknown {
    const bytes: unknown = super.read(size);
    if (#reset in this && this.#reset !== undefined && this.readableLength === 0) this.destroy(this.#reset);
    return bytes;
  }

  override _read(): void {
    if (!(#uncredited in this) || this.#uncredited < windowBytes / 4 || this.#state !== 'open') return;
    this.#send('credit', String(this.#uncredited));
    this.#uncredited = 0;
  }

  override _write(chunk: Buffer | string, encoding: BufferEncoding, done: Callback): void {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
    if (this.#state === 'gone') done(bytes.length > 0 && this.#reset === undefined ? errorOf('EPIPE') : undefined);
    else if (this.pending || this.#credit <= 0) this.#waiting = () => this._write(bytes, encoding, done);
    else {
      for (let at = 0; at < bytes.length; at += bodyBytesMax) this.#send('data', bytes.subarray(at, at + bodyBytesMax));
      this.#credit -= bytes.length;
      this.#sent += bytes.length;
      done();
    }
  }

  override _writev(chunks: readonly { chunk: Buffer | string; encoding: BufferEncoding }[], done: Callback): void {
    const parts = chunks.map(({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
    );
    this._write(Buffer.concat(parts), 'utf8', done);
  }

  override _final(done: Callback): void {
    if (this.pending) this.#waiting = () => this._final(done);
    else {
      if (this.#state === 'open') this.#send('end');
      done();
    }
  }

  /** As on a network, closing is an orderly end, unless bytes are lost by it. */
  override _destroy(error: Error | null, done: Callback): void {
    const reason = this.#resetReason ?? (this.readableLength > 0 || this.pending ? 'ECONNRESET' : undefined);
    if (this.#state === 'opening' || this.#state === 'open') {
      if (reason !== undefined) this.#send('reset', reason);
      else if (!(this.readableEnded && this.writableFinished)) this.#send('close');
    }
    this.#state = 'gone';
    super._destroy(error, done);
  }

  #goOn(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.();
  }

  /** The other side has closed its socket: what it sent can still be read, and the next write fails. */
  #hangUp(): void {
    this.#state = 'gone';
    this.push(null);
    this.#goOn();
  }

  #break(code: string): void {
    this.#state = 'gone';
    this.#reset = errorOf(code);
    // A reader that has stopped would never learn of it.
    if (this.readableLength === 0 || this.readableFlowing === false) this.destroy(this.#reset);
  }
}

function errorOf(code: string): Error {
  return Object.assign(new Error(code), { code });
}
