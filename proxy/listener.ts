/**
 * Where the callers of a link connect. While the callee refuses connections, the listener is closed, so that callers
 * are refused too, as they would be without a proxy. A link that is cut accepts callers whatever the callee does: they
 * get silence.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { randomPort } from '../core/util/ports.ts';
import { LinkSocket } from './link-socket.ts';
import type { PartitionSwitch } from './partition-switch.ts';
import { keepWaiting } from './pending-connection.ts';
import type { Presence } from './presence.ts';
import { socketPair } from './socket-pair.ts';

const attempts = 50;
const reopenMs = 10;

export interface LinkListenerOptions {
  readonly host: string;
  /** Absent: any free port. */
  readonly port: number | undefined;
  /** What callers send. */
  readonly requests: PartitionSwitch;
  readonly callee: Presence;
  accept(caller: Socket): void;
}

export class LinkListener {
  readonly #options: LinkListenerOptions;
  /** Callers that connected during a cut. No protocol reads them yet. */
  readonly #pendingConnections = new Set<Socket>();
  #server: Server | undefined;
  #port = 0;
  #closed = false;

  constructor(options: LinkListenerOptions) {
    this.#options = options;
    options.callee.onChange(() => this.regulate());
  }

  /** Has a caller that connected during the cut sent anything? */
  get hasPendingBytes(): boolean {
    return [...this.#pendingConnections].some(({ bytesRead }) => bytesRead > 0);
  }

  /** Resolves with the port. */
  async open(): Promise<number> {
    const { port } = this.#options;
    for (let attempt = 1; ; attempt += 1) {
      const server = this.#listen(port ?? randomPort());
      try {
        // A server that is closed in the meantime never listens.
        await Promise.race([once(server, 'listening'), once(server, 'close')]);
        this.#port = (server.address() as AddressInfo | null)?.port ?? 0;
        return this.#port;
      } catch (error) {
        if (port !== undefined || attempt === attempts) throw error;
      }
    }
  }

  /** Opens or closes the listener, as the callee and the cuts have it. */
  regulate(): void {
    if (this.#closed || this.#port === 0) return;
    const { callee, requests } = this.#options;
    const isOpen = !callee.isDown || requests.isShut;
    if (isOpen && this.#server === undefined) {
      const server = this.#listen(this.#port);
      // Another program may have the port for a moment.
      server.on('error', () => {
        if (this.#server === server) this.#server = undefined;
        setTimeout(() => this.regulate(), reopenMs).unref();
      });
    } else if (!isOpen) {
      this.#server?.close();
      this.#server = undefined;
    }
  }

  /** Connects a caller of this process. Returns `undefined` while callers are refused. */
  connect(): Socket | undefined {
    if (this.#server?.listening !== true) return undefined;
    const [caller, accepted] = socketPair();
    this.admit(accepted);
    return caller;
  }

  /** Takes over a caller that has connected, here or elsewhere. */
  admit(caller: Socket): void {
    const { requests, accept } = this.#options;
    if (!requests.isShut) {
      accept(caller);
      return;
    }
    const whenHealed = keepWaiting(caller);
    this.#pendingConnections.add(caller);
    requests.pass(() => {
      this.#pendingConnections.delete(caller);
      whenHealed(() => accept(caller));
    });
  }

  close(): void {
    this.#closed = true;
    this.#server?.close();
    for (const caller of this.#pendingConnections) caller.destroy();
  }

  #listen(port: number): Server {
    const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, (caller) =>
      this.admit(LinkSocket.takeOver(caller)),
    );
    this.#server = server;
    return server.listen(port, this.#options.host);
  }
}
