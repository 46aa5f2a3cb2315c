/**
 * Knows whether a callee accepts connections. All links to one port of a node share this, so that a node that is down
 * is asked only once.
 */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../core/contracts/links.ts';

const askAgainMs = 25;
const answerMs = 1000;

export class Presence {
  readonly #target: Address;
  readonly #changed: (() => void)[] = [];
  #isDown = false;
  #isAsking = false;
  #closed = false;

  constructor(target: Address) {
    this.#target = target;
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
    while (!this.#closed && (await refuses(this.#target))) {
      this.#become(true);
      await sleep(askAgainMs, undefined, { ref: false });
    }
    this.#isAsking = false;
    this.#become(false);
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
function refuses(target: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(target);
    socket.setTimeout(answerMs, () => socket.destroy());
    socket.on('connect', () => socket.destroy());
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
    socket.on('close', () => resolve(false));
  });
}
