/**
 * Connects one caller with the callee. Bytes pass unaltered, and every HTTP/1.x request among them is recorded.
 *
 * Requests are handled one at a time, in order. The bytes of the next request wait until the current one has ended,
 * which keeps pipelined requests and their responses apart. A request streams unless a fault delays it. Bytes that are
 * not clearly HTTP pass unread.
 *
 * If the caller closes its connection, the proxy closes the one to the callee, as a network would. Requests that a
 * fault has touched are an exception: if such a request has arrived in full, it is still delivered, and its response is
 * awaited and recorded.
 */
import type { Socket } from 'node:net';
import type { ByteAction, Delivered, Direction, FaultAction, RequestView } from '../../../../core/contracts/links.ts';
import type { ObjectEvent } from '../../../../core/contracts/objects.ts';
import type { Darkness, TrafficRecord } from '../../../../core/evidence/index.ts';
import type { QueueCall } from '../../../aws/index.ts';
import { settled } from '../../../bytes/healing.ts';
import { joinBytes } from '../../../bytes/join.ts';
import { type CalleeEvents, CalleeLink, type Departure } from '../../../callee-link.ts';
import { lossOf } from '../../../choice.ts';
import type { Dial } from '../../../dial.ts';
import { JourneySearch } from '../../../journey-search.ts';
import type { CallerConnection, Directions, UnnumberedRecord } from '../../../protocol.ts';
import { Timers } from '../../../timers.ts';
import {
  continueBytes,
  inTurn,
  isRepeated,
  lastResponseBytes,
  type Passage,
  requestBarrier,
  responseBytes,
  takesBody,
  withholdsRequest,
  withholdsResponse,
} from './actions/index.ts';
import { isAnswered, objectEventsOf, type ProxiedCall, readPart, recordOf, startCall } from './call.ts';
import { CallerLink } from './caller-link.ts';
import { withCopies } from './copy.ts';
import { endingOf } from './ending.ts';
import { regulate } from './flow.ts';
import { forwardRequest } from './forward.ts';
import type { RequestHead } from './framing/head.ts';
import { Intake } from './intake.ts';
import type { Operation } from './operation.ts';
import { RequestCopy } from './request-copy.ts';
import { ReturnPath } from './return-path.ts';

export interface ConnectionContext {
  readonly dial: Dial;
  readonly directions: Directions;
  readonly idPrefix: string | undefined;
  /** Nanoseconds since the run began. */
  now(): number;
  view(head: RequestHead, receivedAt: number, operation: Operation): { request: RequestView; queue?: QueueCall };
  decide(request: RequestView, isAnswered?: boolean, firstBytes?: Buffer, ofBody?: Buffer): FaultAction | undefined;
  decideBytes(direction: Direction, bytes: number): ByteAction | undefined;
  record(record: UnnumberedRecord, objects: readonly ObjectEvent[] | undefined): void;
  /** The callee refused the connection. */
  refused(): void;
  wentDark(why: Darkness): void;
  /** Delivers the request of this call a second time; that delivery lives on when the connection is closed. */
  deliverAgain(call: ProxiedCall, copy: RequestCopy): void;
  /** The same at any time, and whatever a fault has done to the call. */
  sendCopy(call: ProxiedCall, copy: RequestCopy): Promise<Delivered>;
  /** Both sockets are closed and nothing is pending. */
  closed(connection: Connection): void;
}

/**
 * A callee may close an idle connection (Node.js: after 5 s), and a request written at that moment is lost. This can
 * also happen without a proxy, but here the proxy itself made the request wait. So it opens a new connection for a
 * request that was held, or that waited longer than this.
 */
const trustIdleNs = 1_000_000_000;
/**
 * When the callee refuses the connection, the first request may still be on its way. Wait for it, so that the attempt
 * is recorded.
 */
const refusalGraceMs = 25;
/**
 * A body that may name its request and takes longer than this is a stream, whose caller may be waiting for the callee.
 */
const bodyWaitMs = 500;

export class Connection implements CallerConnection {
  readonly #caller: CallerLink;
  readonly #context: ConnectionContext;
  readonly #returnPath: ReturnPath;
  readonly #timers = new Timers();
  #link: CalleeLink;
  #call: ProxiedCall | undefined;
  readonly #unread: Intake;
  /** Runs while the next request waits for its body. */
  #bodyWait: NodeJS.Timeout | undefined;
  /** A rule has deferred the next request. */
  #isDeferring = false;
  #resumedAt = 0;
  #mode: 'calls' | 'raw' | 'closing' | 'disposed' = 'calls';
  /** Directions that a fault has ended. What is sent there gets lost. */
  readonly #ended = new Set<Direction>();
  #endRaw: ((direction: Direction) => void) | undefined;

  constructor(caller: Socket, context: ConnectionContext) {
    this.#context = context;
    this.#unread = new Intake(() => context.now());
    this.#link = this.#connect();
    const events = {
      data: (bytes: Buffer) => this.#onCallerData(bytes),
      drained: () => this.#regulate(),
      ended: () => this.#onCallerEnd(),
      closed: () => this.#onCallerClose(),
    };
    this.#caller = new CallerLink(caller, events, context.directions);
    this.#returnPath = new ReturnPath(this.#caller, (milliseconds) => this.#timers.wait(milliseconds), {
      isCurrent: (call) => this.#call === call && this.#mode === 'calls',
      passed: (call) => {
        this.#settle(call);
        this.#regulate();
      },
      endless: (call) => this.#breakOff(call, call.forwardedAt === undefined ? 'callee-closed' : 'dropped'),
    });
  }

  /** Closes both sides at once. A request in progress is recorded with what has happened so far. */
  abort(): void {
    if (this.#mode === 'disposed') return;
    const call = this.#call;
    if (call !== undefined) this.#finish(call, call.callerLeft ? 'caller-closed' : 'dropped');
    this.#dispose();
  }

  inFlight(): readonly RequestView[] {
    return this.#call === undefined ? [] : [this.#call.request];
  }

  isBusy(): boolean {
    return this.#mode === 'calls' ? this.#call !== undefined || this.#unread.bytes > 0 : this.#mode !== 'raw';
  }

  reset(): void {
    const call = this.#call;
    if (this.#mode === 'disposed') return;
    if (call !== undefined) this.#finish(call, 'callee-closed');
    for (const socket of [this.#caller.socket, this.#link.socket]) socket.resetAndDestroy();
    this.#dispose();
  }

  end(direction: Direction): void {
    this.#ended.add(direction);
    if (this.#endRaw !== undefined) this.#endRaw(direction);
    else (direction === 'request' ? this.#link : this.#caller).socket.end();
  }

  // --- From the caller
  // -----------------------------------------------------------------------------------------------------------

  #onCallerData(bytes: Buffer): void {
    if (this.#mode === 'raw') this.#link.socket.write(bytes);
    if (this.#mode !== 'calls') return;
    const call = this.#call;
    if (call !== undefined && call.requestBody.state !== 'complete') this.#readRequest(call, bytes, 0);
    else {
      this.#unread.push(bytes);
      if (call === undefined) this.#nextCall();
    }
    this.#regulate();
  }

  #nextCall(mayWait = !this.#caller.ended): void {
    if (this.#isDeferring) return;
    const next = this.#unread.next(mayWait);
    if (next.state === 'undecided') this.#bodyWait ??= setTimeout(() => this.#stopWaiting(), bodyWaitMs);
    if (next.state === 'malformed') this.#becomeRaw();
    if (next.state !== 'complete') return;
    clearTimeout(this.#bodyWait);
    this.#bodyWait = undefined;
    const { head, operation, bytes, end, receivedAt } = next;
    const { request, queue } = this.#context.view(head, Math.max(receivedAt, this.#resumedAt), operation);
    const ofBody = queue || head.body.kind === 'none' ? undefined : bytes.subarray(end);
    const action = this.#context.decide(request, false, queue ? bytes : bytes.subarray(0, end), ofBody);
    if (action?.does === 'hold' && action.isDeferred) {
      this.#unread.giveBack(bytes);
      void this.#defer(action.until);
      return;
    }
    const { idPrefix } = this.#context;
    const journeys = idPrefix === undefined ? undefined : new JourneySearch(idPrefix).addHead(request);
    const call = startCall(request, head.body, action, journeys, operation.graphql, queue);
    this.#call = call;
    if (isRepeated(action) || request.copies) call.copy = new RequestCopy(bytes.subarray(0, end));
    const barrier = requestBarrier(
      call.action,
      (milliseconds) => this.#timers.wait(milliseconds),
      call.requestArrival.bytes,
    );
    const delayed = withCopies(call, inTurn(request, barrier), this.#context.sendCopy);
    if (delayed !== undefined) {
      call.requestReleased = false;
      void delayed.then((passage) => this.#releaseRequest(call, passage));
    }
    this.#readRequest(call, bytes, end);
    const waitsForConsent =
      call.requestBody.state !== 'complete' && request.headers['expect']?.toLowerCase() === '100-continue';
    if (waitsForConsent && takesBody(call.action)) this.#caller.write(continueBytes);
    if (this.#caller.ended && this.#call === call) this.#onCallerLeft(call);
  }

  async #defer(until: Promise<void>): Promise<void> {
    this.#isDeferring = true;
    // The callee may close its idle connection meanwhile, which would close the caller's.
    this.#link.discard();
    await settled(until);
    this.#isDeferring = false;
    if (this.#mode !== 'calls') return;
    this.#resumedAt = this.#context.now();
    this.#link = this.#connect();
    this.#continue();
    this.#regulate();
  }

  #stopWaiting(): void {
    if (this.#mode === 'calls') this.#nextCall(false);
  }

  /** `bytes` begins with bytes of this request. `from` is the index after its head, or 0 if the head came earlier. */
  #readRequest(call: ProxiedCall, bytes: Buffer, from: number): void {
    const end = call.requestBody.read(bytes, from, (part) => readPart(call, part));
    call.requestBytes += end;
    call.requestArrival.received(call.requestBytes, call.requestBody.state === 'complete');
    if (this.#ended.has('request')) call.begun = true;
    else if (!withholdsRequest(call.action)) call.outbound.push(end === bytes.length ? bytes : bytes.subarray(0, end));
    if (end < bytes.length) this.#unread[from === 0 ? 'push' : 'giveBack'](bytes.subarray(end));
    this.#forwardRequest(call);
    this.#sendInjected(call);
  }

  #onCallerEnd(): void {
    if (this.#mode === 'disposed' || this.#mode === 'raw') return;
    if (this.#mode === 'calls' && this.#bodyWait !== undefined) this.#stopWaiting();
    else if (this.#mode === 'closing' || this.#call === undefined) this.#closeBoth();
    else this.#onCallerLeft(this.#call);
  }

  /** The caller will send nothing more, but a response can still reach it. */
  #onCallerLeft(call: ProxiedCall): void {
    call.callerLeft = !isAnswered(call);
    if (call.action !== undefined && (call.requestBody.state !== 'complete' || withholdsRequest(call.action))) {
      // If the proxy had a response of its own ready, it never sent it. The record must not show that response's
      // status.
      call.injected = undefined;
      this.#finish(call, call.callerLeft ? 'caller-closed' : 'completed');
      this.#closeBoth();
    } else {
      this.#forwardRequest(call);
      this.#settle(call);
    }
  }

  #onCallerClose(): void {
    if (this.#mode === 'raw' || this.#mode === 'disposed') return;
    this.#regulate();
    if (this.#call === undefined) this.#dispose();
  }

  // --- To the callee
  // -------------------------------------------------------------------------------------------------------------

  #connect(): CalleeLink {
    const events: CalleeEvents = {
      opened: () => {
        if (this.#call !== undefined) this.#forwardRequest(this.#call);
        this.#regulate();
      },
      refused: () => this.#onRefused(),
      data: (bytes) => this.#onCalleeData(bytes),
      drained: () => this.#regulate(),
      left: (how) => this.#onCalleeLeft(how),
    };
    return new CalleeLink(this.#context.dial, events, this.#context.directions);
  }

  #releaseRequest(call: ProxiedCall, passage: Passage): void {
    if (this.#call !== call || this.#mode !== 'calls') return;
    if (passage === 'reset' || passage === 'end') {
      this.#breakOff(call, 'dropped', passage);
      return;
    }
    if (passage !== 'pass') {
      call.injected = passage;
      this.#sendInjected(call);
      return;
    }
    call.requestReleased = true;
    const waitedNs = this.#context.now() - call.request.receivedAt;
    if (this.#link.state === 'closed' || call.action?.does === 'hold' || waitedNs > trustIdleNs) {
      this.#link.discard();
      this.#link = this.#connect();
    }
    this.#forwardRequest(call);
    this.#regulate();
  }

  #forwardRequest(call: ProxiedCall): void {
    if (!call.requestReleased) return;
    if (this.#link.state === 'closed') {
      // The link is closed although nothing of this request was sent, so the callee must have refused the connection.
      if (!call.begun) this.#refuse(call);
      return;
    }
    if (this.#link.state === 'connecting') return;
    const { request } = this.#context.directions;
    if (request.isShut) {
      // Another fault has held this request, and releases it during a cut.
      request.pass(() => {
        if (this.#call === call && this.#mode === 'calls') this.#forwardRequest(call);
      });
      return;
    }
    const { socket } = this.#link;
    forwardRequest(call, socket, this.#context.now, (writtenAt) => this.#onForwarded(call, writtenAt));
    const nothingFollows = this.#caller.ended && this.#unread.bytes === 0;
    if (nothingFollows && call.action === undefined && !socket.writableEnded) socket.end();
  }

  #onForwarded(call: ProxiedCall, writtenAt: number): void {
    call.forwardedAt = writtenAt;
    if (call.action?.does === 'repeat' && call.action.when === 'meanwhile') this.#deliverAgain(call);
    this.#settle(call);
  }

  #onRefused(): void {
    this.#context.refused();
    const call = this.#call;
    if (call?.requestReleased === true) this.#refuse(call);
    // A request that a fault still holds gets a new connection when it is released.
    if (call !== undefined) return;
    this.#timers.after(refusalGraceMs, () => {
      if (this.#call === undefined) this.#closeCaller('reset');
    });
  }

  #refuse(call: ProxiedCall): void {
    this.#finish(call, 'callee-refused');
    this.#closeCaller('reset');
  }

  // --- From the callee to the caller
  // ---------------------------------------------------------------------------------------------

  #onCalleeData(bytes: Buffer): void {
    if (this.#mode === 'raw') {
      this.#caller.write(bytes);
      return;
    }
    const at = this.#context.now();
    const call = this.#call;
    if (call === undefined) {
      // The callee sent bytes without a request. It speaks another protocol, or reports an error before it closes.
      this.#becomeRaw(bytes.toString('latin1', 0, 5) !== 'HTTP/');
      this.#caller.write(bytes);
    } else if (call.begun) this.#readResponse(call, bytes, at);
    // The callee gave up on a connection that was idle while the request was held. These bytes are no response to that
    // request.
    else this.#link.discard();
  }

  #readResponse(call: ProxiedCall, bytes: Buffer, at: number): void {
    if (call.responseBytes === 0 && call.request.isPoll) call.action ??= this.#context.decide(call.request, true);
    if (call.responseBytes === 0) this.#returnPath.begin(call);
    const end = call.response.read(bytes);
    const { state } = call.response;
    call.responseBytes += end;
    call.request.readResponse?.(bytes.subarray(0, end));
    this.#returnPath.send(call, end === bytes.length ? bytes : bytes.subarray(0, end));
    if (state === 'complete') call.respondedAt ??= at;
    // The caller gets no part of this response, so it must not get the bytes that follow either.
    if (withholdsResponse(call.action)) this.#settle(call);
    else if (state === 'malformed') this.#becomeRaw();
    else if (end < bytes.length || call.response.switchesProtocol) {
      // The bytes that follow belong to no HTTP request: the callee switched protocols, or sent more than its response.
      const rest = bytes.subarray(end);
      this.#finish(call, call.callerLeft ? 'caller-closed' : 'completed');
      for (const part of call.inbound.take()) this.#caller.write(part);
      this.#becomeRaw(!call.response.switchesProtocol);
      this.#caller.write(rest);
    } else {
      this.#settle(call);
      this.#regulate();
    }
  }

  #onCalleeLeft(how: Departure): void {
    const call = this.#call;
    if (call === undefined) {
      this.#closeCaller(how);
      return;
    }
    if (how === 'end') call.response.close();
    if (call.response.state === 'complete') call.respondedAt ??= this.#context.now();
    this.#settle(call, how);
  }

  // --- Ends
  // ----------------------------------------------------------------------------------------------------------------------

  /** Ends the request if nothing more can happen to it. */
  #settle(call: ProxiedCall, how: Departure = 'end'): void {
    if (call !== this.#call || this.#mode !== 'calls') return;
    const ending = endingOf(call, this.#link.state === 'closed' ? how : undefined);
    if (ending === undefined) return;
    this.#finish(call, ending.outcome);
    if (ending.closeCaller === undefined) this.#continue();
    else if (ending.outcome === 'dropped') this.#endAfterLoss(call);
    else this.#closeCaller(ending.closeCaller);
  }

  /**
   * Sends the fault's own response to the caller, once the request has arrived in full and the fault's delay is over.
   */
  #sendInjected(call: ProxiedCall): void {
    if (call.injected === undefined || call.requestBody.state !== 'complete') return;
    this.#caller.write(responseBytes(call.injected, call.request.method));
    this.#finish(call, 'completed');
    // The callee may have closed its idle connection meanwhile. The next request then needs a new one.
    if (this.#link.state === 'closed') this.#link = this.#connect();
    this.#continue();
  }

  /** Ends the request because of a fault, and the caller's connection with it. */
  #breakOff(call: ProxiedCall, outcome: TrafficRecord['outcome'] = 'dropped', how?: Departure): void {
    if (this.#call !== call || this.#mode !== 'calls') return;
    this.#finish(call, call.callerLeft ? 'caller-closed' : outcome);
    if (how === undefined) this.#endAfterLoss(call);
    else this.#closeCaller(how);
  }

  #endAfterLoss({ action, request }: ProxiedCall): void {
    const loss = lossOf(action);
    if (loss.how === 'answer') this.#caller.write(lastResponseBytes(loss.response, request.method));
    if (loss.how === 'close' || loss.how === 'answer') this.#closeCaller('end');
    else if (loss.how !== 'silence' || this.#caller.ended) this.#closeCaller('reset');
    else {
      this.#mode = 'closing';
      this.#link.discard();
      void settled(loss.until).then(() => this.#caller.reset());
    }
  }

  /** Continues with the next request, or closes both sides if there is none and the caller has ended. */
  #continue(): void {
    if (this.#unread.bytes > 0) this.#nextCall();
    if (this.#call === undefined && this.#caller.ended) this.#closeBoth();
  }

  #finish(call: ProxiedCall, outcome: TrafficRecord['outcome']): void {
    this.#call = undefined;
    const isLost = outcome === 'completed' && this.#ended.has('response');
    this.#context.record(recordOf(call, isLost ? 'dropped' : outcome, this.#context.now()), objectEventsOf(call));
    if (call.forwardedAt !== undefined || call.action?.does === 'capture') this.#deliverAgain(call);
  }

  /** Delivers the request a second time if a fault asks for it. Later calls do nothing. */
  #deliverAgain(call: ProxiedCall): void {
    const { copy } = call;
    call.copy = undefined;
    if (copy !== undefined) this.#context.deliverAgain(call, copy);
  }

  /** `mayHideRequests` is false where HTTP itself has ended the requests, as an upgrade to a WebSocket does. */
  #becomeRaw(mayHideRequests = true): void {
    if (this.#link.state === 'closed') {
      this.#closeCaller('reset');
      return;
    }
    this.#mode = 'raw';
    if (mayHideRequests) this.#context.wentDark('unknown');
    this.#timers.clear();
    const call = this.#call;
    const callee = this.#link.detach();
    for (const part of call?.inbound.take() ?? []) this.#caller.write(part);
    for (const part of this.#unread.takeAll()) callee.write(part);
    this.#endRaw = joinBytes(this.#caller.detach(), callee, this.#context, (first) => {
      if (this.#mode === 'disposed') return;
      if (call !== undefined && call === this.#call)
        this.#finish(call, first === 'caller' ? 'caller-closed' : 'callee-closed');
      this.#dispose();
    });
  }

  /** Closes the caller's connection the way the callee's was closed: with an orderly end or a reset. */
  #closeCaller(how: Departure): void {
    this.#mode = 'closing';
    if (this.#caller.gone) this.#dispose();
    else if (how === 'reset') this.#caller.reset();
    else if (this.#caller.ended) this.#closeBoth();
    else this.#caller.end();
  }

  /** Closes both sides after the caller has ended. The caller still gets the bytes that were already written to it. */
  #closeBoth(): void {
    this.#mode = 'closing';
    if (this.#caller.hasReset && this.#link.state === 'open') this.#link.socket.resetAndDestroy();
    this.#link.discard();
    if (this.#caller.gone) this.#dispose();
    else this.#caller.end();
  }

  #dispose(): void {
    if (this.#mode === 'disposed') return;
    this.#mode = 'disposed';
    clearTimeout(this.#bodyWait);
    this.#timers.clear();
    this.#link.discard();
    this.#link.socket.destroy();
    this.#caller.destroy();
    this.#context.closed(this);
  }

  #regulate(): void {
    if (this.#mode === 'calls') regulate(this.#caller.socket, this.#link.socket, this.#call, this.#unread.bytes);
  }
}
