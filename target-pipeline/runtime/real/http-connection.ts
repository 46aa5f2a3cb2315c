/**
 * One connection of the HTTP server. It reads a whole request, has it handled, responds, and only then reads the next
 * one.
 */
import type { Socket } from 'node:net';
import {
  badRequestResponse,
  bodyTooLargeResponse,
  callHandler,
  parseRequestTarget,
  type RequestTarget,
} from '../answer.ts';
import type { Headers, IncomingRequest, Logger, OutgoingResponse, RequestHandler } from '../port.ts';
import { problemResponse } from '../problem.ts';
import { type Input, type Limits, noBytes, type Reading, TooLargeError } from './http-message.ts';
import { type CompleteRequest, readRequest } from './http-request.ts';
import { encodeResponse } from './http-response.ts';

/**
 * Longer than the client keeps an idle connection (`http-pool.ts`), so that the client always closes it first.
 * Otherwise the client could send a request on a connection that the server is closing.
 */
const keepAliveTimeoutMs = 20_000;
/** The complete request must arrive within this time. */
const requestTimeoutMs = 30_000;
/** How long the caller has to read the last response before the connection is closed. */
const lingerMs = 1_000;
const staysOpen = `keep-alive: timeout=${keepAliveTimeoutMs / 1000}`;
const closes = 'connection: close';

export interface Service extends Limits {
  readonly handler: RequestHandler;
  readonly log: Logger;
}

class Received implements IncomingRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  readonly body: Uint8Array;
  readonly query: URLSearchParams;
  #controller: AbortController | undefined;

  constructor({ method, headers, body }: CompleteRequest, { path, query }: RequestTarget) {
    this.method = method;
    this.path = path;
    this.headers = headers;
    this.body = body;
    this.query = query;
  }

  /** Creating a signal is slow, and few handlers need one. */
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  abort(): void {
    this.#controller ??= new AbortController();
    this.#controller.abort(new Error('the caller disconnected'));
  }
}

export class ServedConnection {
  readonly #socket: Socket;
  readonly #service: Service;
  readonly #input: Input;
  #state: 'idle' | 'reading' | 'handling' | 'ended' = 'idle';
  #sinceMs = performance.now();
  #reading: Reading<CompleteRequest> | undefined;
  #handled: Received | undefined;
  #endsAfterResponse = false;

  constructor(socket: Socket, service: Service) {
    this.#socket = socket;
    this.#service = service;
    this.#input = { bytes: noBytes, limits: service };
    const onDisconnect = (): void => this.#abandon();
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    socket.on('end', onDisconnect).on('error', onDisconnect).on('close', onDisconnect);
  }

  /** Ends the connection if it has been idle for too long, or if its request takes too long to arrive. */
  checkTime(nowMs: number): void {
    const waitedMs = nowMs - this.#sinceMs;
    if (this.#state === 'idle' && waitedMs > keepAliveTimeoutMs) this.#socket.destroy();
    if (this.#state !== 'reading' || waitedMs <= requestTimeoutMs) return;
    const detail = `The complete request did not arrive within ${requestTimeoutMs} ms, so it had no effect.`;
    this.#reject(problemResponse({ code: 'invalid-request', status: 408, detail }));
  }

  /** Ends the connection now if it is idle, and otherwise after its response. */
  finish(): void {
    this.#endsAfterResponse = true;
    if (this.#state === 'idle') this.#socket.destroySoon();
  }

  destroy(): void {
    this.#abandon();
    this.#socket.destroy();
  }

  #abandon(): void {
    this.#state = 'ended';
    this.#handled?.abort();
  }

  #receive(bytes: Buffer): void {
    if (this.#state === 'reading') this.#read(bytes);
    else if (this.#state !== 'ended') {
      const input = this.#input;
      input.bytes = input.bytes.length === 0 ? bytes : Buffer.concat([input.bytes, bytes]);
      if (this.#state === 'idle') this.#beginReading();
      // While the socket is paused, the server does not notice a disconnect. Only a caller that sends far ahead gets
      // here.
      else if (input.bytes.length > this.#service.maxHeadBytes + this.#service.maxBodyBytes) this.#socket.pause();
    }
  }

  #beginReading(): void {
    const input = this.#input;
    // Some clients send an empty line after a body (RFC 9112 §2.2). It does not begin a request.
    while (input.bytes[0] === 0x0d || input.bytes[0] === 0x0a) input.bytes = input.bytes.subarray(1);
    if (input.bytes.length === 0) return;
    this.#state = 'reading';
    this.#sinceMs = performance.now();
    this.#reading = readRequest(this.#input, this.#askForBody);
    this.#read(undefined);
  }

  readonly #askForBody = (): void => void this.#socket.write('HTTP/1.1 100 Continue\r\n\r\n');

  #read(bytes: Buffer | undefined): void {
    try {
      const step = this.#reading?.next(bytes);
      if (step?.done !== true) return;
      this.#reading = undefined;
      this.#state = 'handling';
      // After a pause of the process, its sockets can contain requests whose callers have disconnected. These must not
      // be handled any more. Node.js reports the request first, and the end of the connection in the next turn of the
      // event loop.
      setImmediate(() => setImmediate(() => void this.#handle(step.value)));
    } catch (error) {
      this.#reject(responseToBadRequest(error, this.#service));
    }
  }

  async #handle(request: CompleteRequest): Promise<void> {
    if (this.#state !== 'handling') return;
    const target = parseRequestTarget(request.target);
    if (target === undefined) {
      this.#respond(
        request,
        badRequestResponse(`The request target ${request.target} is not a path with valid percent-encoding.`),
      );
      return;
    }
    this.#handled = new Received(request, target);
    const response = await callHandler(this.#service.handler, this.#handled, this.#service.log);
    this.#handled = undefined;
    if (this.#state === 'handling') this.#respond(request, response);
  }

  #respond(request: CompleteRequest, response: OutgoingResponse): void {
    const isLast = this.#endsAfterResponse || !request.keepsAlive;
    const message = encodeResponse(response, request.method, isLast ? closes : staysOpen);
    if (message === undefined) {
      const error = 'its status, its body or one of its headers is not valid';
      this.#service.log.error('http.unsendable-answer', { method: request.method, path: request.target, error });
      this.#respond(
        request,
        problemResponse({ code: 'server-error', status: 500, detail: `The response could not be sent: ${error}` }),
      );
    } else if (isLast) this.#endWith(message);
    else if (this.#socket.write(message)) this.#awaitNext();
    else this.#socket.once('drain', () => this.#awaitNext());
  }

  #awaitNext(): void {
    if (this.#state !== 'handling') return;
    this.#state = 'idle';
    this.#sinceMs = performance.now();
    if (this.#endsAfterResponse) this.finish();
    else this.#beginReading();
    if (this.#wantsBytes && this.#socket.isPaused()) this.#socket.resume();
  }

  get #wantsBytes(): boolean {
    return this.#state === 'idle' || this.#state === 'reading';
  }

  /** Responds without reading the rest of the request. */
  #reject(response: OutgoingResponse): void {
    this.#socket.pause();
    this.#endWith(encodeResponse(response, 'GET', closes) ?? '');
  }

  /**
   * If the connection were closed at once, the kernel could send a reset, and the caller could lose the response (RFC
   * 9112 §9.6).
   */
  #endWith(message: string | Buffer): void {
    const socket = this.#socket;
    this.#state = 'ended';
    socket.end(message, () => {
      if (socket.destroyed) return;
      const timer = setTimeout(() => socket.destroy(), lingerMs);
      socket.once('close', () => clearTimeout(timer));
    });
  }
}

function responseToBadRequest(error: unknown, { maxHeadBytes, maxBodyBytes }: Limits): OutgoingResponse {
  if (!(error instanceof TooLargeError))
    return badRequestResponse(
      `The request is not valid HTTP/1.1, so it had no effect: ${error instanceof Error ? error.message : error}.`,
    );
  if (error.part === 'body') return bodyTooLargeResponse(maxBodyBytes);
  return problemResponse({
    code: 'invalid-request',
    status: 431,
    detail: `The headers are larger than the limit of ${maxHeadBytes} bytes.`,
  });
}
