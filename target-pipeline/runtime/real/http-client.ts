/**
 * The HTTP client. It has one pool of connections for each origin, and never repeats a request. It writes to sockets
 * itself, because a node spends much of its time on requests to replicas. It shares no code with the harness's client,
 * so that one mistake can't hide itself on both sides.
 */
import {
  type OutgoingRequest,
  type Transport,
  TransportError,
  type TransportErrorKind,
  type TransportResponse,
} from '../port.ts';
import { encodeMessage, tokenPattern } from './http-message.ts';
import { type Connection, type Exchange, Pool } from './http-pool.ts';
import { readResponse } from './http-response.ts';

export function createHttpClient(): Pick<Transport, 'request' | 'close'> {
  const pools = new Map<string, Pool>();
  let closed = false;

  function poolFor(url: URL): Pool {
    const { origin } = url;
    let pool = pools.get(origin);
    if (pool === undefined) {
      pool = new Pool(url);
      pools.set(origin, pool);
    }
    return pool;
  }

  return {
    request: async (request) => {
      if (closed)
        throw new TransportError('refused', `${request.method} ${request.url}: this node's transport is closed`);
      const url = new URL(request.url);
      return sendRequest(poolFor(url), url, request);
    },
    close: async () => {
      closed = true;
      for (const pool of pools.values()) pool.close();
      pools.clear();
    },
  };
}

/** `undefined` if its method or one of its headers can't be sent. */
function encodeRequest(url: URL, { method, headers = {}, body }: OutgoingRequest): string | Buffer | undefined {
  if (!tokenPattern.test(method)) return undefined;
  const length = body === undefined && method === 'GET' ? '' : `content-length: ${Buffer.byteLength(body ?? '')}\r\n`;
  return encodeMessage(
    `${method} ${url.pathname}${url.search} HTTP/1.1\r\nhost: ${url.host}\r\n`,
    headers,
    length,
    body ?? '',
  );
}

function sendRequest(pool: Pool, url: URL, request: OutgoingRequest): Promise<TransportResponse> {
  return new Promise((resolve, reject) => {
    const { method, deadlineMs, signal } = request;
    const bytes = encodeRequest(url, request);
    const reading = readResponse(method);
    /** Set just before the request is written to a socket. From then on, the request may have been sent. */
    let connection: Connection | undefined;

    const stopWaiting = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
    };
    const fail = (kind: TransportErrorKind, reason: string, cause?: unknown): void => {
      stopWaiting();
      pool.cancel(exchange);
      reject(new TransportError(kind, `${method} ${url.origin}${url.pathname}: ${reason}`, { cause }));
    };
    const onDeadline = (): void =>
      connection === undefined
        ? fail('refused', `no connection within the deadline of ${deadlineMs} ms; the request was not sent`)
        : fail('timeout', `no complete response within the deadline of ${deadlineMs} ms`);
    const onAbort = (): void => fail('aborted', 'the caller aborted the request', signal?.reason);

    const exchange: Exchange = {
      send(given) {
        connection = given;
        given.socket.write(bytes ?? '');
        reading.next();
      },
      receive(received) {
        try {
          const step = reading.next(received);
          if (step.done !== true) return;
          stopWaiting();
          // A server can respond before it has read the whole request. The rest would then be taken for the next
          // request.
          if (step.value.keepsAlive && connection?.socket.writableLength === 0) pool.release(connection);
          else pool.cancel(exchange);
          resolve(step.value.response);
        } catch (error) {
          exchange.fail(error instanceof Error ? error : new Error(String(error)));
        }
      },
      fail(error) {
        if (connection === undefined)
          fail('refused', `no connection (${error.message}); the request was not sent`, error);
        else fail('lost', `the connection broke (${error.message})`, error);
      },
    };

    const timer = setTimeout(onDeadline, Math.max(deadlineMs, 0));
    if (signal?.aborted === true) onAbort();
    else if (deadlineMs <= 0) onDeadline();
    else if (bytes === undefined)
      fail('refused', 'its method or one of its headers is not valid HTTP; the request was not sent');
    else {
      signal?.addEventListener('abort', onAbort, { once: true });
      pool.start(exchange);
    }
  });
}
