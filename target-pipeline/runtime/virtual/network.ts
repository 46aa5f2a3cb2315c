/**
 * The network between virtual nodes. It can delay requests and responses, lose them, deliver requests twice, and be
 * partitioned. The host name in a URL is the name of the node, as in `http://replica-2:8080/…`.
 */
import { badRequestResponse, bodyTooLargeResponse, callHandler, parseRequestTarget } from '../answer.ts';
import {
  type Headers,
  type Listener,
  type ListenOptions,
  type Logger,
  type OutgoingRequest,
  type OutgoingResponse,
  TransportError,
  type TransportErrorKind,
  type TransportResponse,
} from '../port.ts';
import { neverSettles, type VirtualProcess } from './process.ts';
import type { Timeline } from './timeline.ts';

export interface VirtualCall {
  readonly from: string;
  readonly to: string;
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  readonly atMs: number;
}

/**
 * What happens to a request.
 * - `refused`: the connection is refused.
 * - `request-dropped`, `response-dropped`: the request or the response disappears, and the caller times out.
 * - `request-broken`, `response-broken`: the connection breaks before the request or the response arrives, and the
 *   caller notices that.
 * - `duplicated`: the callee gets the request twice, and the caller gets the first response.
 */
export type Fate =
  | 'delivered'
  | 'refused'
  | 'request-dropped'
  | 'request-broken'
  | 'response-dropped'
  | 'response-broken'
  | 'duplicated';

export interface CallPlan {
  readonly requestMs?: number;
  readonly responseMs?: number;
  readonly fate?: Fate;
}

/** What the network knows about a node. */
interface Attachment {
  readonly process: VirtualProcess;
  readonly listeners: Map<number, ListenOptions>;
  readonly log: () => Logger;
}

const defaultDelayMs = 1;
const firstFreePort = 49_152;

export class VirtualNetwork {
  /**
   * Decides what happens to each request. By default, the request and the response take 1 ms each, and both are
   * delivered.
   */
  planCall: (call: VirtualCall) => CallPlan = () => ({});
  /** All requests, in the order they were sent. */
  readonly calls: VirtualCall[] = [];
  private readonly attachments = new Map<string, Attachment>();
  private readonly timeline: Timeline;
  private groupOf = new Map<string, number>();
  private nextPort = firstFreePort;

  constructor(timeline: Timeline) {
    this.timeline = timeline;
  }

  attach(process: VirtualProcess, log: () => Logger): void {
    this.attachments.set(process.name, { process, log, listeners: new Map() });
  }

  /**
   * Drops everything between nodes of different groups. A node that is in no group can reach all others. Each call
   * replaces the partition made before.
   */
  partition(groups: readonly (readonly string[])[]): void {
    this.groupOf = new Map(groups.flatMap((group, index) => group.map((name) => [name, index] as const)));
  }

  heal(): void {
    this.groupOf = new Map();
  }

  listen(process: VirtualProcess, options: ListenOptions): Listener {
    const { listeners } = this.attachment(process.name);
    const port = options.port === 0 ? this.nextPort++ : options.port;
    if (listeners.has(port)) throw new Error(`EADDRINUSE: ${process.name}:${port} is already in use`);
    listeners.set(port, options);
    const stopWatching = process.onCrash(() => listeners.delete(port));
    return {
      port,
      close: async () => {
        stopWatching();
        listeners.delete(port);
      },
    };
  }

  request(from: VirtualProcess, request: OutgoingRequest): Promise<TransportResponse> {
    const url = new URL(request.url);
    const body = typeof request.body === 'string' ? request.body : Buffer.from(request.body ?? []).toString('utf8');
    const call: VirtualCall = {
      from: from.name,
      to: url.hostname,
      method: request.method,
      path: url.pathname + url.search,
      headers: lowerCased(request.headers ?? {}),
      body,
      atMs: this.timeline.nowMs,
    };
    if (request.signal?.aborted === true)
      return Promise.reject(
        new TransportError('aborted', `${call.method} ${request.url}: the caller aborted the request`),
      );
    if (request.deadlineMs <= 0)
      return Promise.reject(
        new TransportError(
          'refused',
          `${call.method} ${request.url}: its deadline had already passed; the request was not sent`,
        ),
      );
    this.calls.push(call);
    const { requestMs = defaultDelayMs, responseMs = defaultDelayMs, fate = 'delivered' } = this.planCall(call);

    return new Promise((resolve, reject) => {
      let settled = false;
      const caller = new AbortController();
      const settle = (): boolean => {
        if (settled) return false;
        settled = true;
        cancelDeadline();
        stopWatchingCaller();
        request.signal?.removeEventListener('abort', onAbort);
        return true;
      };
      const tellCalleeThatCallerLeft = (): void =>
        void this.timeline.plan(requestMs, () =>
          this.attachments.get(call.to)?.process.whenRunning(() => caller.abort(new Error('the caller disconnected'))),
        );
      const fail = (kind: TransportErrorKind, reason: string): void => {
        if (!settle()) return;
        tellCalleeThatCallerLeft();
        reject(new TransportError(kind, `${call.method} ${request.url}: ${reason}`));
      };
      const onAbort = (): void => fail('aborted', 'the caller aborted the request');
      const cancelDeadline = from.plan(request.deadlineMs, () =>
        fail('timeout', `no response within ${request.deadlineMs} ms`),
      );
      const stopWatchingCaller = from.onCrash(() => {
        if (settle()) tellCalleeThatCallerLeft();
      });
      request.signal?.addEventListener('abort', onAbort, { once: true });

      const deliverToCaller = (fn: () => void): void => {
        from.plan(responseMs, () => {
          if (!this.isPartitioned(call)) fn();
        });
      };
      const respond = (response: OutgoingResponse): void => {
        if (fate === 'response-dropped') return;
        if (fate === 'response-broken')
          deliverToCaller(() => fail('lost', 'the connection broke before the response arrived'));
        else deliverToCaller(() => settle() && resolve(toTransportResponse(response)));
      };
      const deliverToCallee = (): void => {
        if (this.isPartitioned(call)) return;
        const attachment = this.attachments.get(call.to);
        const listener = attachment?.listeners.get(Number(url.port === '' ? 80 : url.port));
        if (attachment === undefined || listener === undefined || fate === 'refused') {
          deliverToCaller(() => fail('refused', 'connection refused; the request was not sent'));
          return;
        }
        if (fate === 'request-broken') {
          deliverToCaller(() => fail('lost', 'the connection broke'));
          return;
        }
        const callee = attachment.process;
        const stopWatchingCallee = callee.onCrash(() => deliverToCaller(() => fail('lost', 'the callee crashed')));
        callee.whenRunning(async () => {
          const response = await serve(listener, attachment, call, caller);
          stopWatchingCallee();
          respond(response);
        });
      };
      if (fate !== 'request-dropped') this.timeline.plan(requestMs, deliverToCallee);
      if (fate === 'duplicated') this.timeline.plan(requestMs, deliverToCallee);
    });
  }

  private isPartitioned({ from, to }: VirtualCall): boolean {
    const a = this.groupOf.get(from);
    const b = this.groupOf.get(to);
    return a !== undefined && b !== undefined && a !== b;
  }

  private attachment(name: string): Attachment {
    const attachment = this.attachments.get(name);
    if (attachment === undefined) throw new Error(`${name} is not a node of this virtual world`);
    return attachment;
  }
}

async function serve(
  listener: ListenOptions,
  { process, log }: Attachment,
  call: VirtualCall,
  caller: AbortController,
): Promise<OutgoingResponse> {
  const crashCount = process.crashCount;
  const body = Buffer.from(call.body);
  if (body.byteLength > listener.maxBodyBytes) return bodyTooLargeResponse(listener.maxBodyBytes);
  const target = parseRequestTarget(call.path);
  if (target === undefined)
    return badRequestResponse(`The request target ${call.path} is not a path with valid percent-encoding.`);
  const response = await callHandler(
    listener.handler,
    {
      method: call.method,
      ...target,
      headers: call.headers,
      body,
      // Node.js makes a signal at its first use, which is slow, and most handlers never ask for it.
      get signal(): AbortSignal {
        return caller.signal;
      },
    },
    log(),
  );
  return process.crashCount === crashCount ? response : neverSettles;
}

function lowerCased(headers: Headers): Headers {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}

function toTransportResponse({ status, headers = {}, body = '' }: OutgoingResponse): TransportResponse {
  return {
    status,
    headers: lowerCased(headers),
    body: typeof body === 'string' ? body : Buffer.from(body).toString('utf8'),
  };
}
