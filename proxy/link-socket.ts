/**
 * A socket of a proxy. To its users it is an ordinary socket, but it takes less time for each read: Node.js allocates
 * 64 kB for every read of an ordinary one, and these all read into the same buffer. A server can't set `onread` for the
 * connections that it accepts, so this takes over their handles.
 */
import { readSync, writeSync } from 'node:fs';
import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';
import { Duplex } from 'node:stream';

const bufferBytes = 64 * 1024;
const shared = Buffer.allocUnsafeSlow(bufferBytes);
/**
 * From this length on, a copy takes longer than a new buffer. A socket that has read so much gets a buffer of its own
 * for the next read.
 */
const largeReadBytes = bufferBytes / 2;

/**
 * Gets the first `length` bytes of `buffer`, which the next read of any socket overwrites. So it must copy what it
 * keeps. Returns `false` if it has not taken them; they come as `data` then.
 */
export type Borrower = (buffer: Buffer, length: number) => boolean;

/**
 * Node.js doesn't document a socket's handle. Where it is missing, or has no descriptor as on Windows, the sockets work
 * in the ordinary way.
 */
interface WithHandle {
  _handle?: { readonly fd?: number } | null;
}

/** Half-open: after one side has ended, a proxy may still have to pass on the bytes of the other. */
export class LinkSocket extends Socket {
  /** Where the next read goes. An object, because `Socket` asks for it before the fields of this class exist. */
  readonly #next: { buffer: Buffer };
  #borrower: Borrower | undefined;
  #descriptor: number | undefined;
  #writtenAtOnce = 0;
  /** A reset that is reported once the bytes before it have been read. */
  #reset: Error | undefined;

  /** Without a handle, the socket is still to be connected. */
  constructor(handle?: object) {
    const next = { buffer: shared as Buffer };
    const onread: OnReadOpts = { buffer: () => next.buffer, callback: (length) => this.#onRead(length) };
    // `Socket` sets the last three itself, on a copy of the options. To add them there takes V8 longer than the rest of
    // the constructor.
    const options = {
      allowHalfOpen: true,
      noDelay: true,
      onread,
      handle,
      emitClose: false,
      autoDestroy: true,
      decodeStrings: false,
    };
    super(options as SocketConstructorOpts);
    this.#next = next;
  }

  /**
   * Takes the connection over from a socket that a server has accepted with `pauseOnConnect`. A server can't be told to
   * use a buffer.
   */
  static takeOver(accepted: Socket): Socket {
    const handle = (accepted as WithHandle)._handle;
    if (handle === undefined || handle === null) return accepted.resume();
    (accepted as WithHandle)._handle = null;
    accepted.destroy();
    return new LinkSocket(handle);
  }

  /** `bytesWritten` of any socket, with the bytes that `writeAtOnce` took. */
  static bytesWrittenTo(socket: Socket): number {
    return socket.bytesWritten + (#writtenAtOnce in socket ? socket.#writtenAtOnce : 0);
  }

  /** From now on, bytes that would come as `data` are offered to the borrower first. */
  lendTo(borrower: Borrower): void {
    this.#borrower = borrower;
  }

  /**
   * Gives the operating system as many of the first `length` bytes as it takes now, and returns their number. Unlike
   * `write`, it keeps no reference to the buffer. The caller must pass the rest to `write`, which waits and reports
   * errors.
   */
  writeAtOnce(buffer: Buffer, length: number): number {
    // The descriptor of a closed socket may belong to another one by now.
    if (!this.writable || this.pending || this.writableLength > 0) return 0;
    this.#descriptor ??= (this as WithHandle)._handle?.fd ?? -1;
    if (this.#descriptor < 0) return 0;
    try {
      const written = writeSync(this.#descriptor, buffer, 0, length);
      this.#writtenAtOnce += written;
      return written;
    } catch {
      return 0;
    }
  }

  // With `onread`, a `Socket` stops reading as soon as it is paused, and would not notice a reset meanwhile. These
  // three restore the ordinary behaviour.

  override pause(): this {
    return Duplex.prototype.pause.call(this) as this;
  }

  override resume(): this {
    return Duplex.prototype.resume.call(this) as this;
  }

  override read(size?: number): unknown {
    const bytes: unknown = Duplex.prototype.read.call(this, size);
    if (#reset in this && this.#reset !== undefined && this.readableLength === 0) this.destroy(this.#reset);
    return bytes;
  }

  /**
   * Node.js may report a reset that comes right after data as an orderly end, if libuv doesn't read again. Clients
   * treat the two differently, so one more read tells them apart.
   */
  override push(bytes: Buffer | null): boolean {
    if (bytes !== null) return super.push(bytes);
    this.#reset ??= this.#readToEnd();
    return this.#reset === undefined && super.push(null);
  }

  /** Where Node.js does report the reset, it would drop the bytes before it that haven't been read yet. */
  override destroy(error?: NodeJS.ErrnoException): this {
    const isReset = error?.code === 'ECONNRESET' && error.syscall === 'read';
    if (!isReset || this.readableLength === 0 || this.#reset !== undefined) return super.destroy(error);
    this.#reset = error;
    return this;
  }

  /** Node.js can't reset a socket whose end is still being sent: it would stay open for ever. */
  override resetAndDestroy(): this {
    return this.writableEnded && !this.writableFinished ? this.destroy() : super.resetAndDestroy();
  }

  /** Returns the error of a reset. */
  #readToEnd(): Error | undefined {
    const descriptor = (this as WithHandle)._handle?.fd ?? -1;
    if (descriptor < 0) return undefined;
    try {
      for (let length = readSync(descriptor, shared); length > 0; length = readSync(descriptor, shared))
        super.push(copyOf(shared, 0, length));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ECONNRESET') return error as Error;
    }
    return undefined;
  }

  /** Returns `false` to stop reading. */
  #onRead(length: number): boolean {
    const isNext = this.readableFlowing === true && this.readableLength === 0;
    const { buffer } = this.#next;
    if (isNext && this.#borrower?.(buffer, length) === true) return true;
    const isLarge = length >= largeReadBytes;
    const bytes = isLarge && buffer !== shared ? buffer.subarray(0, length) : copyOf(buffer, 0, length);
    this.#next.buffer = isLarge ? Buffer.allocUnsafeSlow(bufferBytes) : shared;
    // `push` would emit them too, and then schedule a tick that has nothing to do.
    return (isNext && this.emit('data', bytes)) || this.push(bytes);
  }
}

/** Makes a caller that a server has accepted with `pauseOnConnect` ready for a link. */
export const takeOver = (accepted: Socket): Socket => LinkSocket.takeOver(accepted);

export function copyOf(buffer: Buffer, from: number, to: number): Buffer {
  const copy = Buffer.allocUnsafe(to - from);
  buffer.copy(copy, 0, from, to);
  return copy;
}
