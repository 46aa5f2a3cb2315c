/**
 * Connects one caller with the callee, and follows the messages between them. Bytes pass at once, unaltered and in
 * order. If a fault delays a part of a message, everything behind it waits too, as on a slow network.
 *
 * The end of one side is passed on to the other, as a network would. Requests that a fault holds, or whose response it
 * loses, are an exception: a callee may forget a request when its caller leaves. So the proxy waits for their responses
 * before it tells the callee.
 */
import type { Socket } from 'node:net';
import type { Direction, Loss, RequestView } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { settled } from '../bytes/healing.ts';
import { readThrough } from '../bytes/read-through.ts';
import { WriteQueue } from '../bytes/write-queue.ts';
import { lossOf } from '../choice.ts';
import type { CallerConnection, Link } from '../protocol.ts';
import { type Viewpoint, viewpointOf, viewRequest } from '../request-view.ts';
import { deliverAgain } from '../second-delivery.ts';
import { Timers } from '../timers.ts';
import { capture, keepForCopy, takeCopy } from './copy.ts';
import { delayOf, type Exchange, isKeptBack, outlivesCaller, recordOf, startExchange } from './exchange.ts';
import { intercept } from './intercept.ts';
import { ExchangeJourneys } from './journeys.ts';
import type { MessageReader, Part, RequestHead } from './reader.ts';
import { rewriteRequest, rewriteResponse } from './rewrite.ts';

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
  readonly #callee: Socket;
  readonly #link: Link;
  readonly #viewpoint: Viewpoint;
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

  constructor(caller: Socket, link: Link, protocol: string, reader: MessageReader) {
    const { socket: callee, connect } = link.dial();
    this.#callee = callee;
    this.#caller = caller;
    this.#link = link;
    this.#viewpoint = viewpointOf(link, protocol);
    this.#reader = reader;
    const { request, response } = link.directions;
    this.#queues = {
      request: new WriteQueue(caller, callee, request),
      response: new WriteQueue(callee, caller, response),
    };
    this.#watchCaller();
    this.#watchCallee();
    connect();
  }

  abort(): void {
    this.#close('dropped', (socket) => socket.destroy());
  }

  inFlight(): readonly RequestView[] {
    return Array.from(this.#exchanges.values(), ({ request }) => request);
  }

  isBusy(): boolean {
    if (this.#isOpaque) return false;
    return this.#exchanges.size > 0 || this.#rest('request').length > 0 || this.#reader.isInTransaction?.() === true;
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
      this.#passOwnResponses();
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
    const { id, request, bytes, cancels } = part;
    if (id !== undefined && request !== undefined) this.#begin(id, request, 'request', bytes);
    const exchange = id === undefined ? undefined : this.#exchanges.get(id);
    if (exchange !== undefined) exchange.requestBytes += bytes.length;
    exchange?.journeys?.addRequest(bytes);
    if (this.#isWithheld) {
      if (id !== undefined && cancels !== undefined) this.#cancel(id);
      return;
    }
    if (this.#reader.failing?.swallows(part) === true) return;
    if (id === undefined || exchange === undefined) this.#passBytes('request', bytes);
    else if (exchange.action?.does === 'capture') {
      if (capture(this.#reader, id, exchange, part, this.#link)) this.#breakOff('dropped');
    } else if (!this.#fail(id, exchange, part)) this.#forward('request', id, exchange, part);
  }

  /** Returns whether the reader responds to this request itself. */
  #fail(id: number, exchange: Exchange, part: Part): boolean {
    const { failing } = this.#reader;
    if (failing === undefined || exchange.action?.does !== 'fail') return false;
    const instead = failing.begin(id, part);
    if (instead === undefined) exchange.action = undefined;
    else this.#queues.request.send(instead);
    return instead !== undefined;
  }

  #passOwnResponses(): void {
    if (this.#isOpaque) return;
    for (const part of this.#reader.failing?.takeResponses() ?? []) {
      this.#passResponse(part, this.#link.now());
      if (part.closes) this.#queues.response.after(() => this.#breakOff('dropped', 'close'));
    }
  }

  /** Passes on a part of a request, or of a one-way message of the callee. */
  #forward(direction: Direction, id: number, exchange: Exchange, part: Part): void {
    const bytes = rewriteRequest(this.#reader, id, exchange, part);
    if (bytes === undefined) return;
    keepForCopy(this.#reader, id, exchange, part);
    const { isLast, cancels } = part;
    const { isOneWay } = exchange.request;
    const piece = { direction, isFirst: !exchange.isBegun, bytes: bytes.length, isOneWay };
    const delay = delayOf(exchange.action, piece, this.#wait);
    const queue = this.#queues[direction];
    exchange.isBegun = true;
    if (isLast === undefined && cancels === undefined) {
      queue.send(bytes, { delay });
      return;
    }
    queue.send(bytes, {
      delay,
      // Read the clock before the write, so that everything the callee does with the complete request is later than
      // this time.
      begins: () => {
        if (!queue.isLosing) exchange.writtenAt = this.#link.now();
      },
      accepted: () => {
        exchange.forwardedAt = exchange.writtenAt;
        if (exchange.action?.does === 'repeat' && exchange.action.when === 'meanwhile') this.#deliverAgain(exchange);
      },
      passed: () => {
        if (cancels !== undefined) this.#cancel(id);
        else if (isOneWay === true) {
          const isSent = !queue.isLosing && (direction === 'request' ? this.#callee : this.#caller).writable;
          if (isSent) exchange.forwardedAt = exchange.writtenAt;
          this.#finish(id, isSent ? 'completed' : 'dropped');
        }
      },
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

  #begin(id: number, head: RequestHead, direction: Direction, firstBytes?: Buffer): void {
    const meaning = direction === 'request' ? head : { ...head, isOneWay: true };
    const request = viewRequest(this.#viewpoint, head, meaning, this.#link.now(), head.command ?? head.method);
    const wanted =
      this.#isWithheld || this.#queues[direction].isLosing ? undefined : this.#link.decide(request, false, firstBytes);
    // What has no response can't lose it. A delivery is what the caller hears, so it is lost like one.
    const isImpossible = wanted?.does === 'lose-response' && request.isOneWay === true && direction === 'request';
    const action = isImpossible ? undefined : wanted;
    const { idPrefix } = this.#link;
    const journeys =
      idPrefix === undefined ? undefined : new ExchangeJourneys(idPrefix, head, this.#reader, action?.does === 'fail');
    this.#exchanges.set(id, startExchange(request, action, journeys));
    if (this.#isRefused) this.#breakOff('callee-refused');
    else if (action?.does === 'refuse')
      this.#withhold(
        direction,
        action.afterMs === undefined ? Promise.resolve() : this.#wait(action.afterMs),
        action.how,
      );
    else if (action?.does === 'silence') this.#withhold(direction, settled(action.until));
    else if (action?.does === 'lose-response' && direction === 'response') this.#withhold(direction, Promise.resolve());
    else if (action?.does === 'hold' && action.isLost !== undefined)
      // This runs before the queue, which waits for the same, writes the request.
      void settled(action.until).then(() => action.isLost?.() === true && this.#loseHeld(id, direction));
  }

  #loseHeld(id: number, direction: Direction): void {
    const exchange = this.#exchanges.get(id);
    if (exchange !== undefined) exchange.isBegun = false;
    this.#queues[direction].lose();
    this.#breakOff('dropped');
  }

  #withhold(direction: Direction, until: Promise<void>, how?: 'reset' | 'close'): void {
    this.#isWithheld = true;
    const { response } = this.#queues;
    if (direction === 'response') response.after(() => response.lose());
    void until.then(() => this.#breakOff('dropped', how));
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
    const departure = this.#departure;
    if (departure === undefined) return;
    if (this.#isPatient && !this.#isOpaque && [...this.#exchanges.values()].some(outlivesCaller)) return;
    // Otherwise the end of each request would search all others again, and a publisher can leave very many.
    this.#departure = undefined;
    if (departure === 'end') this.#callee.end();
    else if (departure === 'reset') this.#callee.resetAndDestroy();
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
      this.#passOwnResponses();
      this.#allowMore();
      this.#caller.uncork();
    });
    callee.on('error', (error: NodeJS.ErrnoException) => {
      failed = true;
      if (error.code === 'ECONNREFUSED') this.#link.refused();
    });
    callee.on('end', () =>
      response.pass(() => {
        this.#chooseAll();
        if (!this.#isOpaque) this.#passRest('response');
        this.#queues.response.after(() => this.#onCalleeLeft('end'));
      }),
    );
    callee.on('close', () => response.pass(() => this.#chooseAll()));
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
    const { id, request, isLast } = part;
    const isUpkeep = part.isUpkeep === true;
    const queue = this.#queues.response;
    if (id !== undefined && request !== undefined) this.#begin(id, request, 'response');
    const exchange = id === undefined ? undefined : this.#exchanges.get(id);
    if (id === undefined || exchange === undefined) {
      if (isUpkeep && queue.isLosing) queue.send(part.bytes, { isUpkeep });
      else this.#passBytes('response', part.bytes);
      return;
    }
    if (exchange.request.isOneWay === true) {
      exchange.requestBytes += part.bytes.length;
      exchange.journeys?.addRequest(part.bytes);
      this.#forward('response', id, exchange, part);
      return;
    }
    exchange.responseBytes += part.bytes.length;
    exchange.journeys?.addResponse(part.bytes);
    exchange.request.readResponse?.(part.bytes);
    const rewritten = rewriteResponse(exchange, part);
    if (rewritten === undefined) return;
    const { bytes, answer } = rewritten;
    const isFirst = !exchange.hasResponse;
    if (isFirst && exchange.action?.does === 'lose-response' && exchange.action.isHealed?.() === true)
      exchange.action = undefined;
    if (isFirst) exchange.action ??= this.#link.decide(exchange.request, true);
    exchange.hasResponse = true;
    if (isLast !== undefined) {
      exchange.respondedAt = at;
      exchange.answer = answer;
    }
    if (isUpkeep) exchange.writtenAt = undefined;
    else if (exchange.action?.does === 'lose-response' && !exchange.isIntercepted) this.#intercept(id, exchange);
    const delay = delayOf(exchange.action, { direction: 'response', isFirst, bytes: bytes.length }, this.#wait);
    queue.send(bytes, {
      delay,
      isUpkeep,
      passed: isLast === undefined ? undefined : () => this.#onResponsePassed(id, exchange),
    });
    if (isLast !== undefined) exchange.choose?.();
  }

  #intercept(id: number, exchange: Exchange): void {
    intercept(exchange, {
      queue: this.#queues.response,
      wait: this.#wait,
      isCurrent: () => this.#exchanges.get(id) === exchange,
      losing: () => this.#allowMore(),
      endless: () => this.#endAfterLoss(lossOf(exchange.action)),
    });
  }

  #onResponsePassed(id: number, { action }: Exchange): void {
    const { isLosing } = this.#queues.response;
    this.#finish(id, isLosing ? 'dropped' : 'completed');
    if (isLosing && action?.does === 'lose-response') this.#endAfterLoss(lossOf(action));
  }

  #endAfterLoss(loss: Loss): void {
    if (loss.how !== 'silence') this.#breakOff('dropped', loss.how === 'close' ? 'close' : 'reset');
    else if (this.#callerLeft) this.#breakOff('dropped');
    else this.#withhold('response', settled(loss.until));
  }

  /** The end of a response that waits for a fault's choice won't come. */
  #chooseAll(): void {
    for (const exchange of this.#exchanges.values()) exchange.choose?.();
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
    if (!(this.#queues.response.isLosing || this.#caller.destroyed) || this.#isOpaque || this.#isClosing) return;
    const bytes = this.#reader.allowMore?.();
    if (bytes !== undefined && bytes.length > 0) this.#queues.request.send(bytes);
  }

  // --- Both ways
  // -----------------------------------------------------------------------------------------------------------------

  #partsOf(direction: Direction, bytes: Buffer): readonly Part[] {
    if (this.#isOpaque) return [{ bytes }];
    const parts = this.#read(direction, bytes);
    if (parts !== undefined && parts.at(-1)?.isOpaque === undefined) return parts;
    // Where a response to lose ends can't be found any more.
    if (this.#queues.response.isLosing) this.#breakOff('dropped');
    this.#chooseAll();
    this.#isOpaque = true;
    const dark = parts?.at(-1)?.dark ?? 'unknown';
    if (dark !== false) this.#link.wentDark(dark);
    this.#passRest(direction === 'request' ? 'response' : 'request');
    this.#passDeparture();
    return parts ?? [{ bytes: this.#rest(direction) }, { bytes }];
  }

  /** A defect of a reader must not end the run. What it had kept is then in doubt, so the connection ends. */
  #read(direction: Direction, bytes: Buffer): readonly Part[] | undefined {
    try {
      return direction === 'request' ? this.#reader.fromCaller(bytes) : this.#reader.fromCallee(bytes);
    } catch {
      this.#breakOff('callee-closed');
      return [{ bytes, isOpaque: true }];
    }
  }

  /** Passes on what the reader has kept back of a message that never became complete. */
  #passRest(direction: Direction): void {
    if (direction === 'response' || !this.#isWithheld) this.#passBytes(direction, this.#rest(direction));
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

  /** Ends the requests in progress because of a fault or a refusal, and the caller's connection with them. */
  #breakOff(outcome: TrafficRecord['outcome'], how: 'reset' | 'close' = 'reset'): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#finishAll(outcome);
    this.#callee.destroySoon();
    this.#link.directions.response.pass(() => {
      // Responses before this one may still wait for the rest of their chunk.
      this.#caller.uncork();
      if (how === 'close') this.#caller.destroySoon();
      else this.#caller.resetAndDestroy();
    });
  }

  #finishAll(outcome: TrafficRecord['outcome']): void {
    for (const id of [...this.#exchanges.keys()]) this.#finish(id, outcome);
  }

  #finish(id: number, outcome: TrafficRecord['outcome']): void {
    const exchange = this.#exchanges.get(id);
    if (exchange === undefined) return;
    this.#exchanges.delete(id);
    // A one-way message has passed for good, whatever its sender did next.
    const hasPassed = exchange.request.isOneWay === true && outcome === 'completed';
    const withoutCaller = outcome === 'completed' && this.#isMuted ? 'dropped' : outcome;
    const seen = hasPassed ? outcome : this.#callerLeft ? 'caller-closed' : withoutCaller;
    this.#link.record(recordOf(exchange, seen, this.#link.now()), this.#reader.takeMail?.(id));
    if (exchange.writtenAt !== undefined) this.#deliverAgain(exchange);
    this.#passDeparture();
  }

  #deliverAgain(exchange: Exchange): void {
    if (exchange.again !== undefined) void deliverAgain(takeCopy(exchange, this.#link.now()), this.#link);
  }

  #onSocketClosed(): void {
    this.#openSockets -= 1;
    if (this.#openSockets > 0) return;
    this.#finishAll('callee-closed');
    this.#timers.clear();
    this.#link.closed(this);
  }
}
