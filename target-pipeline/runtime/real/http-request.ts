/** Reads one HTTP/1.1 request from the bytes of a connection. */
import type { Headers } from '../port.ts';
import {
  bodyLength,
  chunkedBody,
  headersIn,
  type Input,
  keepsAlive,
  noBytes,
  type Reading,
  take,
  textBefore,
} from './http-message.ts';

const requestLinePattern = /^([A-Z-]+) ([\x21-\x7e]+) HTTP\/1\.([01])$/;

export interface CompleteRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: Headers;
  readonly body: Buffer;
  /** May another request follow on this connection? */
  readonly keepsAlive: boolean;
}

/**
 * Throws if the bytes are no request. What follows the request stays in `input`. `askForBody` is called if the caller
 * waits for a "100 Continue".
 */
export function* readRequest(input: Input, askForBody: () => void): Reading<CompleteRequest> {
  const lines = (yield* textBefore('\r\n\r\n', input)).split('\r\n');
  const requestLine = requestLinePattern.exec(lines[0] ?? '');
  if (requestLine === null) throw new Error('it does not begin with a request line');
  const headers = headersIn(lines);
  const { 'transfer-encoding': encoding, 'content-length': lengthText, expect } = headers;
  // A proxy and this node could disagree on where such a request ends.
  if (encoding !== undefined && lengthText !== undefined)
    throw new Error('it has both a length and a transfer encoding');
  const length = lengthText === undefined ? 0 : bodyLength(lengthText, input.limits);
  if (expect?.toLowerCase() === '100-continue') askForBody();
  let body: Buffer = noBytes;
  if (encoding !== undefined) body = yield* chunkedBody(encoding, input);
  else if (length > 0) body = yield* take(length, input);
  return {
    method: requestLine[1] as string,
    target: requestLine[2] as string,
    headers,
    body,
    keepsAlive: keepsAlive(requestLine[3] as string, headers),
  };
}
