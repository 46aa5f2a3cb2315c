/**
 * The first bytes of a connection, until a protocol takes it over. Bytes that decide nothing must pass meanwhile,
 * because their sender may be waiting for a response. The protocol still reads them all, in their order.
 */
import type { Socket } from 'node:net';
import type { Direction } from '../../core/contracts/links.ts';
import type { FirstBytes } from '../protocol.ts';

const nothing = Buffer.alloc(0);

export class Transcript {
  readonly #chunks: { readonly direction: Direction; readonly bytes: Buffer }[] = [];
  readonly #all: Record<Direction, Buffer> = { request: nothing, response: nothing };
  readonly #passed = { request: 0, response: 0 };

  /** `greeting`: what the caller has got from the callee already. */
  constructor(greeting: Buffer = nothing) {
    if (greeting.length > 0) this.add('response', greeting);
    this.#passed.response = greeting.length;
  }

  get first(): FirstBytes {
    return { fromCaller: this.#all.request, fromCallee: this.#all.response };
  }

  add(direction: Direction, bytes: Buffer): void {
    const before = this.#all[direction];
    this.#chunks.push({ direction, bytes });
    this.#all[direction] = before.length === 0 ? bytes : Buffer.concat([before, bytes]);
  }

  /** Writes what has not passed yet, up to the position `end`. */
  pass(direction: Direction, to: Socket, end?: number): void {
    const bytes = this.#all[direction].subarray(this.#passed[direction], end);
    if (bytes.length === 0 || !to.writable) return;
    this.#passed[direction] += bytes.length;
    to.write(bytes);
  }

  /** Lets the sockets receive everything once more, for the protocol that now listens. No byte is sent twice. */
  replay(caller: Socket, callee: Socket | undefined): void {
    if (callee !== undefined) skip(callee, this.#all.request.subarray(0, this.#passed.request));
    skip(caller, this.#all.response.subarray(0, this.#passed.response));
    for (const { direction, bytes } of this.#chunks) (direction === 'request' ? caller : callee)?.emit('data', bytes);
  }
}

/** Leaves these bytes out of the next writes. */
function skip(socket: Socket, passed: Buffer): void {
  if (passed.length === 0) return;
  const write = socket.write.bind(socket);
  let left = passed;
  const skipping = (bytes: Buffer, done?: (error?: Error | null) => void): boolean => {
    const length = Math.min(left.length, bytes.length);
    // A fault has replaced the message whose beginning has passed. The two must not be joined.
    if (left.compare(bytes, 0, length, 0, length) !== 0) socket.resetAndDestroy();
    left = left.subarray(length);
    if (left.length === 0) Reflect.deleteProperty(socket, 'write');
    return write(bytes.subarray(length), done);
  };
  Object.assign(socket, { write: skipping });
}
