/** The way of responses back to the caller. A fault may delay them, keep them back, or let their parts flow slowly. */
import type { SeenResponse } from '../../../../core/contracts/links.ts';
import { orHealed } from '../../../bytes/healing.ts';
import { choose, isUndecided } from '../../../choice.ts';
import { endIfEndless } from '../../../endless.ts';
import { effectOfHttp } from '../../../http-meaning.ts';
import { responseDelay, type Wait, withholdsResponse } from './actions/index.ts';
import { type ProxiedCall, toldOf } from './call.ts';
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
      else this.#watch(call);
    }
    const delayed = responseDelay(call.action, this.#wait);
    if (delayed === undefined) return;
    call.responseReleased = false;
    void delayed.then(() => {
      call.responseReleased = true;
      this.#write(call, () => call.inbound.take());
    });
  }

  #watch(call: ProxiedCall): void {
    const { action } = call;
    const isWatched = (): boolean => this.#events.isCurrent(call) && call.action === action && !call.isChoosing;
    endIfEndless(
      () => (isWatched() ? call.responseBytes : undefined),
      this.#wait,
      () => (isUndecided(action) ? this.#choose(call, undefined) : this.#events.endless(call)),
    );
  }

  #choose(call: ProxiedCall, seen: SeenResponse | undefined): void {
    if (!isUndecided(call.action) || call.isChoosing) return;
    call.isChoosing = true;
    choose(call.action, seen, (action, isAtOnce) => {
      call.action = action;
      call.isChoosing = false;
      const waiting = call.inbound.take();
      if (withholdsResponse(action)) this.#watch(call);
      else if (this.#events.isCurrent(call)) for (const part of waiting) this.#caller.write(part);
      // Otherwise the connection is in the middle of reading the response, and goes on by itself.
      if (!isAtOnce || seen === undefined) this.#write(call, () => []);
    });
  }

  send(call: ProxiedCall, bytes: Buffer): void {
    if (isUndecided(call.action)) {
      const { status } = call.response;
      // An interim response may be what the caller waits for before it sends its body.
      if (call.requestBody.state !== 'complete' && status === undefined) this.#caller.write(bytes);
      else call.inbound.push(bytes);
      // Only its body tells whether a poll has found work.
      if (status === undefined || (call.request.isPoll && call.response.state === 'body')) return;
      this.#choose(call, { status, effect: effectOfHttp(call.request, status), ...toldOf(call) });
      return;
    }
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
