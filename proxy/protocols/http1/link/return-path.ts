/** The way of responses back to the caller. A fault may delay them, keep them back, or let their parts flow slowly. */
import { orHealed } from '../../../bytes/healing.ts';
import { endIfEndless } from '../../../endless.ts';
import { responseDelay, type Wait, withholdsResponse } from './actions/index.ts';
import type { ProxiedCall } from './call.ts';
import type { CallerLink } from './caller-link.ts';

export interface ReturnEvents {
  /** A request that is over gets nothing more. */
  isCurrent(call: ProxiedCall): boolean;
  /** The caller got something that was delayed. */
  passed(call: ProxiedCall): void;
  /** A fault loses this response, which seems to have no end. */
  endless(call: ProxiedCall): void;
}

export class ReturnPath {
  readonly #caller: CallerLink;
  readonly #wait: Wait;
  readonly #events: ReturnEvents;

  constructor(caller: CallerLink, wait: Wait, events: ReturnEvents) {
    this.#caller = caller;
    this.#wait = wait;
    this.#events = events;
  }

  /** Must be called before the first bytes of a response. */
  begin(call: ProxiedCall): void {
    if (call.action?.does === 'lose-response') {
      if (call.action.isHealed?.() === true) call.action = undefined;
      else {
        const received = (): number | undefined => (this.#events.isCurrent(call) ? call.responseBytes : undefined);
        endIfEndless(received, this.#wait, () => this.#events.endless(call));
      }
    }
    const delayed = responseDelay(call.action, this.#wait);
    if (delayed === undefined) return;
    call.responseReleased = false;
    void delayed.then(() => {
      call.responseReleased = true;
      this.#write(call, () => call.inbound.take());
    });
  }

  send(call: ProxiedCall, bytes: Buffer): void {
    if (withholdsResponse(call.action)) return;
    if (call.action?.does === 'slow') {
      call.inbound.push(bytes);
      const transfer = this.#wait(call.action.transferMs('response', bytes.length));
      void orHealed(transfer, call.action.until).then(() => this.#write(call, () => [call.inbound.takeFirst()]));
    } else if (call.responseReleased) this.#caller.write(bytes);
    else call.inbound.push(bytes);
  }

  #write(call: ProxiedCall, take: () => readonly Buffer[]): void {
    if (!this.#events.isCurrent(call)) return;
    for (const part of take()) this.#caller.write(part);
    this.#events.passed(call);
  }
}
