/**
 * A listener of this machine that leads to a port of a node, past the proxies. It is open only while that port is, so
 * that a probe can take an accepted connection as a sign of life.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from '../../core/contracts/driver.ts';
import { splice } from './splice.ts';
import type { TunnelSocket } from './tunnel-socket.ts';

const askAgainMs = 100;

export class Door {
  readonly #address: NodeAddress;
  readonly #connect: () => TunnelSocket;
  #server: Server | undefined;
  #isAsking = false;
  #isClosed = false;

  constructor(address: NodeAddress, connect: () => TunnelSocket) {
    this.#address = address;
    this.#connect = connect;
    void this.doubt();
  }

  /** The port may have closed. Shuts the door until it accepts a connection. */
  async doubt(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    this.#server?.close();
    while (!this.#isClosed && !(await this.#open())) await sleep(askAgainMs, undefined, { ref: false });
    this.#isAsking = false;
  }

  close(): void {
    this.#isClosed = true;
    this.#server?.close();
  }

  async #open(): Promise<boolean> {
    const probe = this.#connect();
    try {
      await once(probe, 'connect');
      if (this.#isClosed) return false;
      this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (caller) => {
        const callee = this.#connect();
        callee.on('error', ({ code }: NodeJS.ErrnoException) => void (code === 'ECONNREFUSED' && this.doubt()));
        splice(caller, callee);
      });
      await once(this.#server.unref().listen(this.#address), 'listening');
      return true;
    } catch {
      return false;
    } finally {
      probe.destroy();
    }
  }
}
