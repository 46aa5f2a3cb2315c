/** The requests in progress on a connection. Each has a stream, whose number is its id. */
import { effectOfHttp, meaningOfHttp } from '../../http-meaning.ts';
import type { Part, RequestHead, ResponseSummary } from '../../messages/index.ts';
import { FailedStreams } from './failed-streams.ts';
import { grpcAnswer, isGrpc, methodIn } from './grpc.ts';
import type { Field } from './hpack/tables.ts';
import { Malformed } from './malformed.ts';
import { Window } from './window.ts';

/** What bytes mean to the links. */
export type Meaning = Omit<Part, 'bytes'>;

/** What one side of the connection says of a stream. */
export interface Side {
  headers(stream: number, fields: readonly Field[], isLast: boolean): Meaning;
  /** `bytes` of the payload, padding included. */
  data(stream: number, isLast: boolean, bytes: number): Meaning;
  reset(stream: number, code: number): Meaning;
  /** The other side may send so many bytes more. 0 is the connection. */
  allows(stream: number, bytes: number): Meaning;
  /** Settings and pings. */
  readonly upkeep: Meaning;
}

interface Request {
  readonly head: RequestHead;
  readonly fields: readonly Field[];
  readonly isGrpc: boolean;
  /** Of its DATA frames. */
  sentBytes: number;
  status: number;
  grpcStatus: string | undefined;
  readonly window: Window;
}

/** RFC 9113, 7: the codes with which a stream is reset. */
const resetCodes = [
  'NO_ERROR',
  'PROTOCOL_ERROR',
  'INTERNAL_ERROR',
  'FLOW_CONTROL_ERROR',
  'SETTINGS_TIMEOUT',
  'STREAM_CLOSED',
  'FRAME_SIZE_ERROR',
  'REFUSED_STREAM',
  'CANCEL',
  'COMPRESSION_ERROR',
  'CONNECT_ERROR',
  'ENHANCE_YOUR_CALM',
  'INADEQUATE_SECURITY',
  'HTTP_1_1_REQUIRED',
];

const ofNoRequest: Meaning = {};
const upkeep: Meaning = { isUpkeep: true };
const offers = ['fail'] as const;

export class Streams {
  readonly failed = new FailedStreams();
  readonly #requests = new Map<number, Request>();
  /** What the callee may send on all streams together. */
  readonly #window = new Window();
  #newest = 0;

  readonly caller: Side = {
    headers: (stream, fields, isLast) => {
      if (this.#requests.has(stream)) return this.caller.data(stream, isLast, 0);
      // The response has ended before the request.
      if (stream <= this.#newest) return ofNoRequest;
      this.#newest = stream;
      const request = requestHead(fields);
      this.#requests.set(stream, {
        head: request,
        fields,
        sentBytes: 0,
        isGrpc: isGrpc(request.headers['content-type']),
        status: 0,
        grpcStatus: undefined,
        window: new Window(),
      });
      return { id: stream, request, ...(isLast ? { isLast } : {}) };
    },
    data: (stream, isLast, bytes) => {
      const request = this.#requests.get(stream);
      if (request !== undefined) request.sentBytes += bytes;
      else if (this.failed.has(stream)) this.failed.dropped(bytes);
      else return ofNoRequest;
      return isLast ? { id: stream, isLast } : { id: stream };
    },
    reset: (stream) =>
      this.#requests.delete(stream) || this.failed.has(stream) ? { id: stream, cancels: true } : ofNoRequest,
    allows: (stream, bytes) => {
      const window = stream === 0 ? this.#window : this.#requests.get(stream)?.window;
      // The first bit means nothing.
      window?.allowed(bytes & 0x7fff_ffff);
      return ofNoRequest;
    },
    upkeep: ofNoRequest,
  };

  readonly callee: Side = {
    headers: (stream, fields, isLast) => {
      const request = this.#requests.get(stream);
      if (request !== undefined) {
        const headers = new Map(fields);
        request.status = Number(headers.get(':status') ?? request.status);
        request.grpcStatus = headers.get('grpc-status') ?? request.grpcStatus;
      }
      return this.callee.data(stream, isLast, 0);
    },
    data: (stream, isLast, bytes) => {
      const request = this.#requests.get(stream);
      this.#window.used(bytes);
      request?.window.used(bytes);
      // The caller has cancelled it, or the callee pushes what was not asked for.
      if (request === undefined) return ofNoRequest;
      return isLast ? this.#end(stream, answerOf(request)) : { id: stream };
    },
    reset: (stream, code) => {
      if (!this.#requests.has(stream)) return ofNoRequest;
      const problem = resetCodes[code] ?? `HTTP/2 error ${code}`;
      return this.#end(stream, { status: problem === 'REFUSED_STREAM' ? 503 : 502, problem });
    },
    allows: () => upkeep,
    upkeep,
  };

  fieldsOf(stream: number): readonly Field[] | undefined {
    return this.#requests.get(stream)?.fields;
  }

  /** Returns what the callee gets of the request's first part. `undefined`: the caller has cancelled it already. */
  fail(stream: number, first: Part): Buffer | undefined {
    const request = this.#requests.get(stream);
    if (request === undefined) return undefined;
    this.#requests.delete(stream);
    this.failed.dropped(request.sentBytes);
    return this.failed.begin(stream, first);
  }

  /** Frames with which the callee may send again as much as it has sent. */
  allowMore(): Buffer {
    const frames = [this.#window.restore(0)];
    for (const [stream, { window }] of this.#requests) frames.push(window.restore(stream));
    return Buffer.concat(frames);
  }

  #end(stream: number, answer: ResponseSummary): Meaning {
    this.#requests.delete(stream);
    return { id: stream, isLast: true, answer };
  }
}

function answerOf({ head, isGrpc, status, grpcStatus }: Request): ResponseSummary {
  return grpcStatus !== undefined || (isGrpc && status === 200)
    ? { ...grpcAnswer(grpcStatus), effect: 'unknown' }
    : { status, effect: effectOfHttp(head, status) };
}

function requestHead(fields: readonly Field[]): RequestHead {
  // No prototype: `__proto__` is a legal name.
  const headers: Record<string, string> = Object.create(null) as Record<string, string>;
  const pseudo = new Map<string, string>();
  for (const [name, value] of fields) {
    const earlier = headers[name];
    if (name.startsWith(':')) pseudo.set(name, value);
    // RFC 9113, 8.2.3: a cookie may come in pieces.
    else headers[name] = earlier === undefined ? value : `${earlier}${name === 'cookie' ? '; ' : ', '}${value}`;
  }
  const method = pseudo.get(':method');
  if (method === undefined) throw new Malformed('a request has no method');
  // CONNECT has no path. HTTP/1 has the authority in its place.
  const path = pseudo.get(':path') ?? pseudo.get(':authority') ?? '';
  if (!isGrpc(headers['content-type']))
    return { method, path, headers, offers, ...meaningOfHttp({ method, path, headers }) };
  // Every call of gRPC is a POST, so nothing tells a write from a read.
  const purpose = path.startsWith('/grpc.health.') ? 'idle' : 'work';
  return { method, path, headers, command: methodIn(path), name: path.slice(1), purpose, offers };
}
