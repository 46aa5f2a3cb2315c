/**
 * The HTTP server, based on node:http. It reads complete bodies up to a size limit, tells handlers when a caller disconnects, and lets
 * requests in progress finish before it closes.
 */
import { createServer, type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { badRequestResponse, bodyTooLargeResponse, callHandler, parseRequestTarget, type RequestTarget } from '../answer.ts';
import type { Headers, IncomingRequest, Listener, ListenOptions, Logger, OutgoingResponse } from '../port.ts';
import { problemResponse } from '../problem.ts';

/**
 * Longer than the client keeps an idle connection (`http-client.ts`), so that the client always closes it first. Otherwise the client could
 * send a request on a connection that the server is closing.
 */
const keepAliveTimeoutMs = 20_000;
/** The complete request must arrive within this time. */
const requestTimeoutMs = 30_000;
/** How long the caller of a rejected request has to read the response before the connection is closed. */
const lingerMs = 1_000;
const defaultMaxHeaderBytes = 16_384;
/**
 * Node.js may report a request first, and only then that the caller had already disconnected. The second report comes within this many
 * turns of the event loop.
 */
const turnsUntilDisconnectIsKnown = 3;

interface Caller {
  readonly disconnected: boolean;
  readonly controller: AbortController;
}

/** Node.js creates a controller's signal when it is first read, and that is slow. Few handlers need it, so it is read only for them. */
class Received implements IncomingRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Headers;
  readonly body: Uint8Array;
  readonly #caller: Caller;

  constructor(method: string, { path, query }: RequestTarget, headers: Headers, body: Uint8Array, caller: Caller) {
    this.method = method;
    this.path = path;
    this.query = query;
    this.headers = headers;
    this.body = body;
    this.#caller = caller;
  }

  get signal(): AbortSignal {
    return this.#caller.controller.signal;
  }
}

export async function listenHttp(options: ListenOptions, log: Logger): Promise<Listener> {
  const { handler, maxBodyBytes, maxHeaderBytes = defaultMaxHeaderBytes } = options;
  const server = createServer({
    maxHeaderSize: maxHeaderBytes,
    keepAliveTimeout: keepAliveTimeoutMs,
    requestTimeout: requestTimeoutMs,
    noDelay: true,
  });
  /** The requests of each connection that have no complete response yet. The next response always belongs to the first of them. */
  const openRequests = new WeakMap<Socket, Set<IncomingMessage>>();
  let closing = false;

  server.on('request', receive);
  server.on('checkContinue', (request: IncomingMessage, response: ServerResponse) => {
    if (Number(request.headers['content-length']) <= maxBodyBytes) response.writeContinue();
    receive(request, response);
  });
  server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
    // An earlier request on this connection may be complete and take effect. The caller would read an error response as the response to
    // that request, so the connection is closed without one.
    const completeRequestIsOpen = [...(openRequests.get(socket) ?? [])].some((request) => request.complete);
    if (completeRequestIsOpen || !socket.writable || error.code === 'ECONNRESET') socket.destroy();
    else respondAndClose(socket, responseToClientError(error.code, maxHeaderBytes));
  });

  function receive(request: IncomingMessage, response: ServerResponse): void {
    // Ignore a connection that breaks while the body arrives: the request had no effect, and no caller is left to respond to.
    request.on('error', () => undefined);
    const { socket } = request;
    const openOnThisConnection = openRequests.get(socket) ?? new Set();
    openRequests.set(socket, openOnThisConnection.add(request));
    const caller = { disconnected: false, controller: new AbortController() };
    response.on('close', () => {
      openOnThisConnection.delete(request);
      if (response.writableFinished) return;
      caller.disconnected = true;
      caller.controller.abort(new Error('the caller disconnected'));
    });
    const chunks: Buffer[] = [];
    let receivedBytes = 0;
    const rejectBody = (): void => {
      request.pause();
      request.removeAllListeners('data');
      request.removeAllListeners('end');
      // `socket` is null while an earlier request has no response. The caller would read an error response as the response to that request.
      if (response.socket === null) socket.destroy();
      else respondAndClose(socket, bodyTooLargeResponse(maxBodyBytes));
    };
    if (Number(request.headers['content-length']) > maxBodyBytes) {
      rejectBody();
      return;
    }
    request.on('data', (chunk: Buffer) => {
      receivedBytes += chunk.byteLength;
      if (receivedBytes > maxBodyBytes) rejectBody();
      else chunks.push(chunk);
    });
    request.on('end', () => void handle(request, response, caller, chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)));
  }

  async function handle(request: IncomingMessage, response: ServerResponse, caller: Caller, body: Uint8Array): Promise<void> {
    // After a pause of the process, its sockets can contain requests whose callers have disconnected. These requests must not be handled
    // any more.
    for (let turn = 0; turn < turnsUntilDisconnectIsKnown && !caller.disconnected; turn += 1) await nextTurn();
    if (caller.disconnected) return;
    const target = parseRequestTarget(request.url ?? '');
    const method = request.method ?? '';
    const result =
      target === undefined
        ? badRequestResponse(`The request target ${request.url} is not a path with valid percent-encoding.`)
        : await callHandler(handler, new Received(method, target, flatHeaders(request.headers), body, caller), log);
    if (response.destroyed) return;
    try {
      write(response, result);
    } catch (error) {
      // The handler's response is invalid, for example because a header value contains a line break. Nothing has been sent yet.
      const detail = error instanceof Error ? error.message : String(error);
      log.error('http.unsendable-answer', { method, path: request.url, error: detail });
      write(response, problemResponse({ code: 'server-error', status: 500, detail: `The response could not be sent: ${detail}` }));
    }
  }

  function write(response: ServerResponse, { status, headers, body = '' }: OutgoingResponse): void {
    response.writeHead(status, {
      ...headers,
      'content-length': Buffer.byteLength(body),
      // A connection that is kept alive would delay the closing of the server.
      ...(closing ? { connection: 'close' } : {}),
    });
    response.end(body);
  }

  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port, options.host, () => {
      server.off('error', reject);
      resolve();
    });
  });

  return {
    port: (server.address() as AddressInfo).port,
    close: async ({ graceMs }) => {
      closing = true;
      const closed = new Promise<void>((resolve) => {
        server.close(() => resolve());
      });
      const closingTimer = setTimeout(() => server.closeAllConnections(), graceMs);
      await closed;
      clearTimeout(closingTimer);
    },
  };
}

/**
 * Sends a response and closes the connection for writing, without reading the rest of the request. The connection is fully closed a moment
 * later. If it were closed at once, the kernel would send a reset, and the caller could lose the response (RFC 9112 §9.6).
 */
function respondAndClose(socket: Socket, { status, headers = {}, body = '' }: OutgoingResponse): void {
  const lines = Object.entries({ ...headers, 'content-length': String(Buffer.byteLength(body)), connection: 'close' }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  socket.on('error', () => undefined);
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n${body}`);
  const closingTimer = setTimeout(() => socket.destroy(), lingerMs);
  socket.once('close', () => clearTimeout(closingTimer));
}

function responseToClientError(errorCode: string | undefined, maxHeaderBytes: number): OutgoingResponse {
  switch (errorCode) {
    case 'HPE_HEADER_OVERFLOW':
      return problemResponse({
        code: 'invalid-request',
        status: 431,
        detail: `The headers are larger than the limit of ${maxHeaderBytes} bytes.`,
      });
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return problemResponse({
        code: 'invalid-request',
        status: 408,
        detail: `The complete request did not arrive within ${requestTimeoutMs} ms, so it had no effect.`,
      });
    default:
      return badRequestResponse('The request is not valid HTTP/1.1, so it had no effect.');
  }
}

function flatHeaders(headers: IncomingMessage['headers']): Headers {
  const flat: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined) flat[name] = typeof value === 'string' ? value : value.join(', ');
  }
  return flat;
}
