/** The proxy between one caller and one port of a callee, and the listeners that lead into it. */
import type { Socket } from 'node:net';
import type { Direction, EdgeName } from '../core/contracts/links.ts';
import { ConnectionRecorder, type ConnectionRecorderOptions } from './connection-recorder.ts';
import { LinkListener } from './listener.ts';
import { PartitionSwitch } from './partition-switch.ts';
import type { Presence } from './presence.ts';

/** One direction of a route, while a fault cuts it. */
export interface ShutDirection {
  /** `from->to`. */
  readonly name: string;
  /** Has the cut held anything up that matters? */
  isHolding(): boolean;
  open(): void;
}

export class Route {
  /** `from->to`. A node with several ports has as many routes with this name. */
  readonly name: string;
  readonly edge: EdgeName;
  readonly callee: Presence;
  readonly recorder: ConnectionRecorder;
  readonly #switches = { request: new PartitionSwitch(), response: new PartitionSwitch() };
  readonly #listeners: LinkListener[] = [];
  /** Never listens. It takes the callers that have connected elsewhere. */
  readonly #entrance: LinkListener;
  #wasUsed = false;

  constructor(callee: Presence, options: Omit<ConnectionRecorderOptions, 'switches'>) {
    this.edge = options.link.edge;
    this.name = `${this.edge.from}->${this.edge.to}`;
    this.callee = callee;
    this.recorder = new ConnectionRecorder({ ...options, switches: this.#switches });
    this.#entrance = this.addListener('', undefined);
  }

  get isCut(): boolean {
    return this.#switches.request.isShut;
  }

  /** Has a caller connected so far? */
  get wasUsed(): boolean {
    return this.#wasUsed;
  }

  /** Its caller has ended, so the next process of that node has not connected yet. */
  forgetUse(): void {
    this.#wasUsed = false;
  }

  admit(caller: Socket): void {
    this.#entrance.admit(caller);
  }

  /** The listener is still to be opened. */
  addListener(host: string, port: number | undefined, onCaller?: () => unknown): LinkListener {
    const listener = new LinkListener({
      host,
      port,
      requests: this.#switches.request,
      callee: this.callee,
      accept: (caller) => {
        this.#wasUsed = true;
        onCaller?.();
        this.recorder.accept(caller);
      },
    });
    this.#listeners.push(listener);
    return listener;
  }

  shut(direction: Direction): ShutDirection {
    const partitionSwitch = this.#switches[direction];
    this.recorder.cut();
    const open = partitionSwitch.shut();
    this.#regulate();
    return {
      name: this.name,
      // A silent caller counts on a link that is in use, because it may be waiting for the callee's greeting.
      isHolding: () =>
        partitionSwitch.isHolding &&
        (partitionSwitch.hasHeldBytes ||
          this.#listeners.some(({ hasPendingBytes }) => hasPendingBytes) ||
          this.recorder.hasCarriedBytes),
      open: () => {
        open();
        this.#regulate();
      },
    };
  }

  close(): void {
    for (const listener of this.#listeners) listener.close();
  }

  #regulate(): void {
    for (const listener of this.#listeners) listener.regulate();
  }
}
