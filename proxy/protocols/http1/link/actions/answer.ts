/** Builds the response that the proxy sends instead of the callee. */
import { STATUS_CODES } from 'node:http';
import type { InjectedResponse } from '../../../../../core/contracts/links.ts';

/** These have no body, and no `content-length` either. */
const statusesWithoutBody: readonly number[] = [204, 304];

/** Returns the response as bytes, with a `content-length`. A response to HEAD gets no body. */
export function responseBytes({ status, headers, body }: InjectedResponse, requestMethod: string): Buffer {
  const hasBody = !statusesWithoutBody.includes(status);
  const payload = Buffer.from(body);
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Injected'}`,
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ...(hasBody ? [`content-length: ${payload.length}`] : []),
  ];
  const head = Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
  return requestMethod === 'HEAD' || !hasBody ? head : Buffer.concat([head, payload]);
}

/**
 * The same for a response after which the proxy closes the connection. A caller that was not told would send its retry
 * into the closing connection, and one fault would become two.
 */
export const lastResponseBytes = (response: InjectedResponse, requestMethod: string): Buffer =>
  responseBytes({ ...response, headers: { ...response.headers, connection: 'close' } }, requestMethod);

/**
 * The proxy's own answer to `Expect: 100-continue`. A caller that waits for it would never send its body to a fault
 * that waits for the whole request, or that keeps every response from the caller.
 */
export const continueBytes = Buffer.from('HTTP/1.1 100 Continue\r\n\r\n');
