/**
 * The write queue of one direction of a connection. Bytes are written in the order in which they came, also when a
 * fault delays some of them.
 */
import type { Socket } from 'node:net';
import type { ByteAction } from '../../core/contracts/links.ts';
import type { Flow } from './flow.ts';
import { orHealed } from './healing.ts';

/** While a fault delays more than this, the proxy reads no further, so the sender has to wait. */
const delayedBytesMax = 1024 * 1024;

export interface Sending {
  /** The bytes wait for this, and so does everything behind them. */
  readonly delay?: Promise<void> | undefined;
  /** Called just before the bytes are written. */
  readonly begins?: () => void;
  /** Called when the operating system has taken the bytes. */
  readonly accepted?: () => void;
  /** Called when the bytes were written, or could not be, because the receiver has gone. */
  readonly passed?: (() => void) | undefined;
}

export class WriteQueue {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #flow: Flow;
  #last: Promise<void> | undefined;
  #delayedBytes = 0;

  constructor(from: Socket, to: Socket, flow: Flow) {
    this.#from = from;
    this.#to = to;
    this.#flow = flow;
    to.on('drain', () => from.resume());
  }

  /** Nothing is delayed, so bytes that come now are the next to be written. */
  get isEmpty(): boolean {
    return this.#last === undefined;
  }

  send(bytes: Buffer, sending: Sending = {}): void {
    const { delay } = sending;
    if (this.#last === undefined && delay === undefined) {
      this.#flow.pass(() => this.#write(bytes, sending));
      return;
    }
    this.#delayedBytes += bytes.length;
    if (this.#delayedBytes > delayedBytesMax) this.#from.pause();
    this.after(() => {
      this.#delayedBytes -= bytes.length;
      this.#from.resume();
      this.#write(bytes, sending);
    }, delay);
  }

  /** The same for bytes without a request. `wait` makes a delay of this many milliseconds. */
  sendWith(action: ByteAction | undefined, bytes: Buffer, wait: (milliseconds: number) => Promise<void>): void {
    if (action === undefined) this.send(bytes);
    else if (action.does === 'reset') {
      for (const socket of [this.#from, this.#to]) socket.resetAndDestroy();
    } else {
      const beganAt = performance.now();
      this.send(bytes, {
        delay: orHealed(wait(action.ms), action.until),
        passed: () => action.passed(performance.now() - beganAt),
      });
    }
  }

  /** Calls `then` at once if nothing is delayed. Otherwise after the delay, and after everything before it. */
  after(then: () => void, delay?: Promise<void>): void {
    if (this.#last === undefined && delay === undefined) {
      this.#flow.pass(then);
      return;
    }
    const last = Promise.all([this.#last, delay]).then(
      () =>
        new Promise<void>((resolve) => {
          // It may wait at the partition switch behind bytes that came later, and haven't been read yet. They must
          // still find it here when they are read.
          this.#flow.pass(() => {
            if (this.#last === last) this.#last = undefined;
            then();
            resolve();
          });
        }),
    );
    this.#last = last;
  }

  #write(bytes: Buffer, { begins, accepted, passed }: Sending): void {
    begins?.();
    if (this.#to.writable && bytes.length > 0) {
      const taken =
        accepted === undefined ? this.#to.write(bytes) : this.#to.write(bytes, (error) => void (error ?? accepted()));
      if (!taken) this.#from.pause();
    }
    passed?.();
  }
}
