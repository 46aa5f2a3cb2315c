/**
 * Connects one caller with the callee, and follows the messages between them. Bytes pass at once, unaltered and in
 * order. If a fault delays a part of a message, everything behind it waits too, as on a slow network.
 *
 * The end of one side is passed on to the other, as a network would. Requests that a fault holds, or whose response it
 * loses, are an exception: a callee may forget a request when its caller leaves. So the proxy waits for their responses
 * before it tells the callee.
 */
import type { Socket } from 'node:net';
import type { HeaderNames } from '../../core/contracts/headers.ts';
import type { Direction } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { settled } from '../bytes/healing.ts';
import { readThrough } from '../bytes/read-through.ts';
import { WriteQueue } from '../bytes/write-queue.ts';
import { endIfEndless } from '../endless.ts';
import { LinkSocket } from '../link-socket.ts';
import type { CallerConnection, Link } from '../protocol.ts';
import { inLowerCase, viewRequest } from '../request-view.ts';
import { Timers } from '../timers.ts';
import { delayOf, type Exchange, isKeptBack, outlivesCaller, recordOf, startExchange } from './exchange.ts';
import type { MessageReader, Part, RequestHead } from './reader.ts';

/**
 * When the callee refuses the connection, the first request may still be on its way. Wait for it, so that the attempt
 * is recorded.
 */
const refusalGraceMs = 25;

/**
 * So long the proxy waits for a response whose caller has left. Some never come: a blocking command may wait for ever,
 * and so may a callee for data.
 */
const lateResponseMs = 10_000;

type Departure = 'end' | 'close' | 'reset';

export class MessageConnection implements CallerConnection {
  readonly #caller: Socket;
  readonly #callee = new LinkSocket();
  readonly #link: Link;
  readonly #headerNames: HeaderNames;
  readonly #reader: MessageReader;
  readonly #queues: Readonly<Record<Direction, WriteQueue>>;
  readonly #timers = new Timers();
  readonly #wait = (milliseconds: number): Promise<void> => this.#timers.wait(milliseconds);
  /** Requests in progress, by their ids. */
  readonly #exchanges = new Map<number, Exchange>();
  /** The reader finds no more requests. */
  #isOpaque = false;
  /** A fault keeps a request from the callee, and so everything behind it. */
  #isWithheld = false;
  /** A fault keeps a response from the caller, and so everything behind it. */
  #isLost = false;
  /** A fault has ended the way back to the caller, so it gets no more responses. */
  #isMuted = false;
  #isRefused = false;
  #isClosing = false;
  #callerLeft = false;
  /** How the caller left, once everything that it sent before has been passed on. */
  #departure: Departure | undefined;
  /** The proxy still waits for responses whose caller has left. */
  #isPatient = true;
  #openSockets = 2;

  constructor(caller: Socket, link: Link, reader: MessageReader) {
    const callee = this.#callee;
    this.#caller = caller;
    this.#link = link;
    this.#headerNames = inLowerCase(link.headerNames);
    this.#reader = reader;
    const { request, response } = link.directions;
    this.#queues = {
      request: new WriteQueue(caller, callee, request),
      response: new WriteQueue(callee, caller, response),
    };
    this.#watchCaller();
    this.#watchCallee();
    callee.connect(link.target);
  }

  abort(): void {
    this.#close('dropped', (socket) => socket.destroy());
  }

  reset(): void {
    if (!this.#isOpaque) for (const direction of ['request', 'response'] as const) this.#passRest(direction);
    this.#close('callee-closed', (socket) => socket.resetAndDestroy());
  }

  end(direction: Direction): void {
    if (!this.#isOpaque) this.#passRest(direction);
    if (direction === 'response') this.#isMuted = true;
    this.#queues[direction].after(() => void (direction === 'request' ? this.#callee : this.#caller).end());
  }

  #close(outcome: TrafficRecord['outcome'], closeSocket: (socket: Socket) => void): void {
    this.#isClosing = true;
    this.#finishAll(outcome);
    this.#timers.clear();
    closeSocket(this.#caller);
    closeSocket(this.#callee);
    this.#link.closed(this);
  }

  // --- From the caller to the callee
  // ---------------------------------------------------------------------------------------------

  #watchCaller(): void {
    const caller = this.#caller;
    const { request } = this.#link.directions;
    let failed = false;
    readThrough(caller, request, (bytes) => {
      this.#callee.cork();
      for (const part of this.#partsOf('request', bytes)) this.#passRequest(part);
      this.#allowMore();
      this.#callee.uncork();
    });
    caller.on('error', () => {
      failed = true;
    });
    caller.on('end', () => request.pass(() => this.#onCallerLeft('end')));
    caller.on('close', () => {
      // It may have waited until the caller reads on.
      this.#callee.resume();
      request.pass(() => {
        this.#onCallerLeft(failed ? 'reset' : 'close');
        this.#onSocketClosed();
      });
    });
  }

  #passRequest(part: Part): void {
    if (this.#isClosing) return;
    const { id, request, bytes, isLast, cancels } = part;
    if (id !== undefined && request !== undefined) this.#begin(id, request);
    const exchange = id === undefined ? undefined : this.#exchanges.get(id);
    if (exchange !== undefined) exchange.requestBytes += bytes.length;
    if (this.#isWithheld) {
      if (id !== undefined && cancels !== undefined) this.#cancel(id);
      return;
    }
    if (id === undefined || exchange === undefined) {
      this.#passBytes('request', bytes);
      return;
    }
    const { action } = exchange;
    const delay = delayOf(
      action,
      { direction: 'request', isFirst: request !== undefined, bytes: bytes.length },
      this.#wait,
    );
    if (isLast === undefined && cancels === undefined) {
      this.#queues.request.send(bytes, { delay });
      return;
    }
    this.#queues.request.send(bytes, {
      delay,
      // Read the clock before the write, so that everything the callee does with the complete request is later than
      // this time.
      begins: () => {
        exchange.writtenAt = this.#link.now();
      },
      accepted: () => {
        exchange.forwardedAt = exchange.writtenAt;
      },
      passed: cancels === undefined ? undefined : () => this.#cancel(id),
    });
  }

  /**
   * If a fault has kept back this request or its response, nothing more can pass on the connection. The caller's next
   * requests need another one.
   */
  #cancel(id: number): void {
    const exchange = this.#exchanges.get(id);
    this.#finish(id, 'caller-closed');
    if (exchange !== undefined && isKeptBack(exchange) && ![...this.#exchanges.values()].some(isKeptBack))
      this.#breakOff('dropped');
  }

  #begin(id: number, head: RequestHead): void {
    const { edge, classify, now, decide } = this.#link;
    const request = viewRequest(edge, head, now(), this.#headerNames, classify, head.command ?? head.method);
    const action = this.#isWithheld ? undefined : decide(request);
    this.#exchanges.set(id, startExchange(request, action));
    if (this.#isRefused) this.#breakOff('callee-refused');
    else if (action?.does === 'refuse')
      this.#withhold(action.afterMs === undefined ? Promise.resolve() : this.#wait(action.afterMs));
    else if (action?.does === 'silence') this.#withhold(settled(action.until));
  }

  #withhold(until: Promise<void>): void {
    this.#isWithheld = true;
    void until.then(() => this.#breakOff('dropped'));
  }

  #onCallerLeft(how: Departure): void {
    if (how === 'end' && !this.#isOpaque) this.#passRest('request');
    this.#callerLeft = true;
    if (this.#isWithheld) this.#breakOff('caller-closed');
    this.#queues.request.after(() => {
      this.#departure = how;
      this.#allowMore();
      this.#passDeparture();
      this.#timers.after(lateResponseMs, () => {
        this.#isPatient = false;
        this.#passDeparture();
      });
    });
  }

  #passDeparture(): void {
    if (this.#departure === undefined) return;
    if (this.#isPatient && !this.#isOpaque && [...this.#exchanges.values()].some(outlivesCaller)) return;
    if (this.#departure === 'end') this.#callee.end();
    else if (this.#departure === 'reset') this.#callee.resetAndDestroy();
    else this.#callee.destroySoon();
  }

  // --- From the callee to the caller
  // ---------------------------------------------------------------------------------------------

  #watchCallee(): void {
    const callee = this.#callee;
    const { response } = this.#link.directions;
    let isConnected = false;
    let failed = false;
    callee.on('connect', () => {
      isConnected = true;
    });
    readThrough(callee, response, (bytes) => {
      const at = this.#link.now();
      this.#caller.cork();
      for (const part of this.#partsOf('response', bytes)) this.#passResponse(part, at);
      this.#allowMore();
      this.#caller.uncork();
    });
    callee.on('error', (error: NodeJS.ErrnoException) => {
      failed = true;
      if (error.code === 'ECONNREFUSED') this.#link.refused();
    });
    callee.on('end', () =>
      response.pass(() => {
        if (!this.#isOpaque) this.#passRest('response');
        this.#queues.response.after(() => this.#onCalleeLeft('end'));
      }),
    );
    callee.on('close', () =>
      response.pass(() =>
        this.#queues.response.after(() => {
          if (isConnected) this.#onCalleeLeft(failed ? 'reset' : 'close');
          else this.#onRefused();
          this.#onSocketClosed();
        }),
      ),
    );
  }

  #passResponse(part: Part, at: number): void {
    if (this.#isClosing) return;
    const { id, bytes, isLast, answer, isUpkeep } = part;
    const exchange = id === undefined ? undefined : this.#exchanges.get(id);
    if (id === undefined || exchange === undefined) {
      if (!this.#isLost || isUpkeep !== undefined) this.#passBytes('response', bytes);
      return;
    }
    const isFirst = !exchange.hasResponse;
    if (isFirst && exchange.action?.does === 'lose-response' && exchange.action.isHealed?.() === true)
      exchange.action = undefined;
    const { action } = exchange;
    exchange.hasResponse = true;
    exchange.responseBytes += bytes.length;
    if (isLast !== undefined) {
      exchange.respondedAt = at;
      exchange.answer = answer;
    }
    if (isUpkeep !== undefined) exchange.writtenAt = undefined;
    else if (action?.does === 'lose-response') this.#lose(id, exchange);
    if (!this.#isLost || isUpkeep !== undefined) {
      const delay = delayOf(action, { direction: 'response', isFirst, bytes: bytes.length }, this.#wait);
      this.#queues.response.send(bytes, {
        delay,
        passed: isLast === undefined ? undefined : () => this.#finish(id, 'completed'),
      });
    } else if (isLast !== undefined) {
      this.#queues.response.after(() => {
        this.#finish(id, 'dropped');
        if (action?.does === 'lose-response') this.#breakOff('dropped');
      });
    }
  }

  #lose(id: number, exchange: Exchange): void {
    if (this.#isLost) return;
    this.#isLost = true;
    endIfEndless(
      () => (this.#exchanges.get(id) === exchange ? exchange.responseBytes : undefined),
      this.#wait,
      () => this.#breakOff('dropped'),
    );
  }

  #onCalleeLeft(how: Departure): void {
    // A caller that gets silence must not learn that the callee has left.
    if (this.#isWithheld || this.#isClosing) return;
    this.#finishAll('callee-closed');
    if (how === 'end') this.#caller.end();
    else if (how === 'reset') this.#caller.resetAndDestroy();
    else this.#caller.destroySoon();
  }

  #onRefused(): void {
    this.#isRefused = true;
    if (this.#exchanges.size > 0) this.#breakOff('callee-refused');
    else this.#timers.after(refusalGraceMs, () => this.#breakOff('callee-refused'));
  }

  /** Stands in for a caller that doesn't get the responses. Otherwise it would allow the callee to send more. */
  #allowMore(): void {
    if (!(this.#isLost || this.#caller.destroyed) || this.#isOpaque || this.#isClosing) return;
    const bytes = this.#reader.allowMore?.();
    if (bytes !== undefined && bytes.length > 0) this.#queues.request.send(bytes);
  }

  // --- Both ways
  // -----------------------------------------------------------------------------------------------------------------

  #partsOf(direction: Direction, bytes: Buffer): readonly Part[] {
    if (this.#isOpaque) return [{ bytes }];
    const parts = direction === 'request' ? this.#reader.fromCaller(bytes) : this.#reader.fromCallee(bytes);
    if (parts !== undefined && parts.at(-1)?.isOpaque === undefined) return parts;
    // Where a response to lose ends can't be found any more.
    if (this.#isLost) this.#breakOff('dropped');
    this.#isOpaque = true;
    this.#passRest(direction === 'request' ? 'response' : 'request');
    this.#passDeparture();
    return parts ?? [{ bytes: this.#rest(direction) }, { bytes }];
  }

  /** Passes on what the reader has kept back of a message that never became complete. */
  #passRest(direction: Direction): void {
    const isKeptBack = direction === 'request' ? this.#isWithheld : this.#isLost;
    if (!isKeptBack) this.#passBytes(direction, this.#rest(direction));
  }

  #rest(direction: Direction): Buffer {
    const { fromCaller, fromCallee } = this.#reader.rest();
    return direction === 'request' ? fromCaller : fromCallee;
  }

  #passBytes(direction: Direction, bytes: Buffer): void {
    if (bytes.length === 0 || this.#isClosing) return;
    this.#queues[direction].sendWith(
      this.#link.decideBytes(direction, bytes.length, !this.#isOpaque),
      bytes,
      this.#wait,
    );
  }

  /** Ends the requests in progress because of a fault or a refusal, and resets the caller's connection. */
  #breakOff(outcome: TrafficRecord['outcome']): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#finishAll(outcome);
    this.#callee.destroySoon();
    this.#link.directions.response.pass(() => {
      // Responses before this one may still wait for the rest of their chunk.
      this.#caller.uncork();
      this.#caller.resetAndDestroy();
    });
  }

  #finishAll(outcome: TrafficRecord['outcome']): void {
    for (const id of [...this.#exchanges.keys()]) this.#finish(id, outcome);
  }

  #finish(id: number, outcome: TrafficRecord['outcome']): void {
    const exchange = this.#exchanges.get(id);
    if (exchange === undefined) return;
    this.#exchanges.delete(id);
    const seen = this.#callerLeft ? 'caller-closed' : outcome === 'completed' && this.#isMuted ? 'dropped' : outcome;
    this.#link.record(recordOf(exchange, seen, this.#link.now()));
    this.#passDeparture();
  }

  #onSocketClosed(): void {
    this.#openSockets -= 1;
    if (this.#openSockets > 0) return;
    this.#finishAll('callee-closed');
    this.#timers.clear();
    this.#link.closed(this);
  }
}
