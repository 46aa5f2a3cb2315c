/**
 * Sends exactly one HTTP request for each operation: no retries, no redirects, no pipelining. A retry would hide the
 * failures that a run looks for, and the history would not show the second delivery.
 *
 *     const http = createHttpClient(endpoints);
 *     const outcome = await http.call({ endpoint, method: 'GET', path: '/registers/r-1', pure: true, accept: valueOf }, signal);
 */

import type { ErrorCode } from '../../../../core/history/index.ts';
import type { Attempt, ClientOptions, Endpoint, Outcome } from '../types.ts';
import { withSignal } from '../with-signal.ts';
import { failure, outcomeOf, type ResponseHeaders } from './answers.ts';
import { Connections } from './connections.ts';
import { type HttpRequest, requestBytes } from './request-bytes.ts';

export interface HttpCall extends HttpRequest {
  readonly endpoint: Endpoint;
  /** `true`: the request changes nothing. So if anything goes wrong, the operation certainly did not happen. */
  readonly pure: boolean;
  /**
   * What a status means, for an API that doesn't explain it in a problem document. `ok`: the response is read like a
   * 2xx response. An error code: the operation ends with this error. Only a definite error code says that nothing
   * happened.
   */
  readonly statuses?: Readonly<Record<number, 'ok' | ErrorCode>>;
  /** Returns the result from the JSON of a successful response. Throws if the JSON isn't what the API promises. */
  readonly accept: (body: unknown, status: number, headers: ResponseHeaders) => unknown;
}

export interface HttpClient {
  /** Everything that can go wrong on the way is an outcome. Throws only if the request itself is impossible. */
  begin(call: HttpCall, onOutcome: (outcome: Outcome) => void): Attempt;
  /** The same, with a promise. */
  call(call: HttpCall, signal: AbortSignal): Promise<Outcome>;
  /** Aborts all requests in progress. */
  close(): Promise<void>;
}

const refused = failure('connection-refused', 'the node refuses connections');

export function createHttpClient(endpoints: readonly Endpoint[], connect?: ClientOptions['connect']): HttpClient {
  const nodes = new Map(endpoints.map(({ url }) => [url, new Connections(url, connect)]));
  const begin: HttpClient['begin'] = (call, onOutcome) => {
    const connections = nodes.get(call.endpoint.url);
    if (connections === undefined)
      throw new Error(`${call.endpoint.url} is not among the endpoints this client was made for`);
    const bytes = requestBytes(call, connections.host);
    const connection = connections.take();
    if (connection === undefined) {
      onOutcome(outcomeOf(call, refused));
      return { abort: () => undefined };
    }
    return connection.send(bytes, call.method, (result) => onOutcome(outcomeOf(call, result)));
  };
  return {
    begin,
    call: (call, signal) => withSignal(signal, (onOutcome) => begin(call, onOutcome)),
    close: async () => {
      for (const connections of nodes.values()) connections.close();
    },
  };
}
