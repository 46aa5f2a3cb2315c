/**
 * The write queue of one direction of a connection. Bytes are written in the order in which they came, also when a
 * fault delays some of them.
 */
import type { Socket } from 'node:net';
import type { ByteAction, Loss } from '../../core/contracts/links.ts';
import type { Flow } from './flow.ts';
import { orHealed, settled } from './healing.ts';

/** While a fault delays more than this, the proxy reads no further, so the sender has to wait. */
const delayedBytesMax = 1024 * 1024;

/** The sender of lost bytes counts as finished after such a pause, or after so many waits for one. */
const quietMs = 50;
const quietWaitsMax = 40;

export interface Sending {
  /** The bytes pass even while others are lost. */
  readonly isUpkeep?: boolean;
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
  #isLosing = false;
  #lostBytes = 0;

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

  get isLosing(): boolean {
    return this.#isLosing;
  }

  /** What is written from now on is lost, also if it has been waiting. */
  lose(): void {
    this.#isLosing = true;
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
    if (this.#lostBytes > 0) this.#lostBytes += bytes.length;
    else if (action === undefined) this.send(bytes);
    else if (action.does === 'lose') this.#loseRest(bytes, action.loss, wait);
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

  /** A callee whose connection ended in the middle of a long response might undo what it has done. So it is drained. */
  #loseRest(bytes: Buffer, loss: Loss, wait: (milliseconds: number) => Promise<void>): void {
    const to = this.#to;
    this.#lostBytes = bytes.length;
    const drained = async (): Promise<void> => {
      for (let waits = 0, before = 0; before < this.#lostBytes && waits < quietWaitsMax; waits += 1) {
        before = this.#lostBytes;
        await wait(quietMs);
      }
    };
    const hungUp = new Promise<void>((resolve) => void to.once('end', resolve).once('close', resolve));
    const ending = loss.how === 'silence' ? Promise.race([settled(loss.until), hungUp]) : drained();
    this.after(() => {
      if (loss.how === 'close') to.destroySoon();
      else to.resetAndDestroy();
      this.#from.destroySoon();
    }, ending);
  }

  #write(bytes: Buffer, { begins, accepted, passed, isUpkeep }: Sending): void {
    begins?.();
    if (this.#to.writable && bytes.length > 0 && (!this.#isLosing || isUpkeep === true)) {
      const taken =
        accepted === undefined ? this.#to.write(bytes) : this.#to.write(bytes, (error) => void (error ?? accepted()));
      if (!taken) this.#from.pause();
    }
    passed?.();
  }
}
