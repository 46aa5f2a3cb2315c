/**
 * Delivers a request a second time, over a new connection. The proxy reads and records the response, but the caller
 * doesn't get it. The delivery goes on even if the caller has gone, or if the first delivery got no response.
 */

import type { Delivered, FaultAction, RequestView } from '../core/contracts/links.ts';
import type { ObjectEvent } from '../core/contracts/objects.ts';
import { copyLabel, type TrafficRecord } from '../core/evidence/index.ts';
import { type CalleeEvents, CalleeLink } from './callee-link.ts';
import type { Link, UnnumberedRecord } from './protocol.ts';
import { Timers } from './timers.ts';

/** What only the protocol knows of a second delivery. */
export interface Copy {
  readonly call: { readonly request: RequestView; forwardedAt: number | undefined; respondedAt: number | undefined };
  /** All that is sent on the new connection. */
  readonly bytes: Buffer;
  /** Returns how far the response is. `end`: the callee has closed the connection in an orderly way. */
  read(received: Buffer | 'end'): 'open' | 'complete' | 'malformed';
  recordOf(outcome: TrafficRecord['outcome'], endedAt: number): UnnumberedRecord;
  beginning?(): string;
  objectEvents?(): readonly ObjectEvent[] | undefined;
}

/**
 * Time for the whole delivery, including the response. After that the proxy stops waiting and records it as `dropped`.
 */
const answerTimeoutMs = 30_000;

export function deliverAgain(copy: Copy | undefined, link: Link): Promise<Delivered> {
  return new Promise((resolve) => {
    if (copy !== undefined && link.isOpen()) link.opened(new SecondDelivery(copy, link, resolve));
    else resolve({});
  });
}

/** Gives the fault that has captured a request its two copies. Each is made when it is sent. */
export function handOver(
  action: FaultAction | undefined,
  copyOf: (number: 0 | 1) => Copy | undefined,
  link: Link,
): void {
  if (action?.does === 'capture')
    action.take([() => deliverAgain(copyOf(0), link), () => deliverAgain(copyOf(1), link)]);
}

class SecondDelivery {
  readonly #copy: Copy;
  readonly #link: Link;
  readonly #callee: CalleeLink;
  readonly #timers = new Timers();
  readonly #onEnd: (delivered: Delivered) => void;
  #ended = false;

  constructor(copy: Copy, link: Link, onEnd: (delivered: Delivered) => void) {
    this.#onEnd = onEnd;
    this.#copy = copy;
    this.#link = link;
    const events: CalleeEvents = {
      opened: () => this.#send(),
      refused: () => this.#end('callee-refused'),
      data: (answer) => this.#read(answer),
      drained: () => undefined,
      left: (how) => {
        if (how === 'end') this.#read('end');
        this.#end(copy.call.respondedAt === undefined ? 'callee-closed' : 'completed');
      },
    };
    const { request, response } = link.directions;
    this.#callee = new CalleeLink(link.dial, events, { request: request.another(), response: response.another() });
    this.#timers.after(answerTimeoutMs, () => this.#end('dropped'));
  }

  /** Ends the delivery at once, and records what has happened so far. */
  abort(): void {
    this.#end('dropped');
  }

  inFlight(): readonly RequestView[] {
    return [this.#copy.call.request];
  }

  #send(): void {
    const writtenAt = this.#link.now();
    this.#callee.socket.write(this.#copy.bytes, (error) => {
      if (error !== null && error !== undefined) return;
      this.#copy.call.forwardedAt = writtenAt;
      this.#settle();
    });
  }

  #read(received: Buffer | 'end'): void {
    const at = this.#link.now();
    const state = this.#copy.read(received);
    if (state === 'complete') this.#copy.call.respondedAt ??= at;
    if (state === 'malformed') this.#end('callee-closed');
    else this.#settle();
  }

  #settle(): void {
    const { forwardedAt, respondedAt } = this.#copy.call;
    if (respondedAt !== undefined && forwardedAt !== undefined) this.#end('completed');
  }

  #end(outcome: TrafficRecord['outcome']): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#timers.clear();
    this.#callee.discard();
    const record = this.#copy.recordOf(outcome, this.#link.now());
    this.#link.record({ ...record, faults: [...record.faults, copyLabel] }, undefined, this.#copy.objectEvents?.());
    this.#link.closed(this);
    this.#onEnd({ ...record, beginning: this.#copy.beginning?.() ?? '' });
  }
}
