/**
 * Knows whether a callee accepts connections. All links to one port of a node share this, so that a node that is down
 * is asked only once.
 */
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import type { Dial } from './dial.ts';

const askAgainMs = 25;
const answerMs = 1000;

export class Presence {
  readonly #dial: Dial;
  readonly #changed: (() => void)[] = [];
  #isDown = false;
  #isAsking = false;
  #closed = false;

  constructor(dial: Dial) {
    this.#dial = dial;
  }

  get isDown(): boolean {
    return this.#isDown;
  }

  onChange(listener: () => void): void {
    this.#changed.push(listener);
  }

  /** The callee refused a connection, or its process ended. Asks it until it accepts one again. */
  async doubt(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    while (!this.#closed && (await refuses(this.#dial))) {
      this.#become(true);
      await sleep(askAgainMs, undefined, { ref: false });
    }
    this.#isAsking = false;
    this.#become(false);
  }

  /** Asks now, instead of at the next turn. */
  async refresh(): Promise<void> {
    if (!this.#isDown || (await refuses(this.#dial))) return;
    this.#become(false);
    // A server listens only a tick after it is told to.
    await setImmediate();
  }

  close(): void {
    this.#closed = true;
  }

  #become(isDown: boolean): void {
    if (this.#isDown === isDown || this.#closed) return;
    this.#isDown = isDown;
    for (const listener of this.#changed) listener();
  }
}

/** Only a refusal is one. A callee that is paused or out of reach doesn't refuse. */
function refuses(dial: Dial): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = dial().connect();
    socket.setTimeout(answerMs, () => socket.destroy());
    socket.on('connect', () => socket.destroy());
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
    socket.on('close', () => resolve(false));
  });
}
