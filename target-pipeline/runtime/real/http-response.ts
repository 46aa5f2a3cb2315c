/** Reads one HTTP/1.1 response from the bytes of a connection, and writes one. */
import { STATUS_CODES } from 'node:http';
import type { OutgoingResponse, TransportResponse } from '../port.ts';
import {
  bodyLength,
  chunkedBody,
  encodeMessage,
  headersIn,
  type Input,
  keepsAlive,
  type Limits,
  noBytes,
  type Reading,
  TooLargeError,
  take,
  textBefore,
} from './http-message.ts';

/** They keep a very large response from filling this node's memory. */
const limits: Limits = { maxHeadBytes: 64 * 1024, maxBodyBytes: 64 * 1024 * 1024 };
const statusLinePattern = /^HTTP\/1\.([01]) ([1-9]\d\d)(?: |$)/;
/** The server writes these itself. With two lengths, a caller could not tell where the response ends. */
const serverHeaderPattern = /^(?:content-length|transfer-encoding|connection|keep-alive|date)$/i;

export interface CompleteResponse {
  readonly response: TransportResponse;
  /** May another request be sent on this connection? */
  readonly keepsAlive: boolean;
}

/** Throws if the bytes are no response, or if the connection ends too early. */
export function* readResponse(method: string): Reading<CompleteResponse> {
  const input: Input = { bytes: noBytes, limits };
  let head = parseHead(yield* textBefore('\r\n\r\n', input));
  // An interim response, such as "100 Continue", is followed by the real one.
  while (head.status < 200) head = parseHead(yield* textBefore('\r\n\r\n', input));
  const { status, headers } = head;
  let { staysOpen } = head;
  const { 'transfer-encoding': encoding, 'content-length': length } = headers;
  let body: Buffer;
  if (method === 'HEAD' || status === 204 || status === 304) body = noBytes;
  else if (encoding !== undefined) body = yield* chunkedBody(encoding, input);
  else if (length !== undefined) body = yield* take(bodyLength(length, limits), input);
  else {
    body = yield* allUntilEnd(input);
    staysOpen = false;
  }
  // Bytes after the response would be mistaken for the response to the next request.
  return { response: { status, headers, body: body.toString() }, keepsAlive: staysOpen && input.bytes.length === 0 };
}

function parseHead(text: string): { status: number; headers: Record<string, string>; staysOpen: boolean } {
  const lines = text.split('\r\n');
  const statusLine = statusLinePattern.exec(lines[0] as string);
  if (statusLine === null) throw new Error('the response does not begin with an HTTP/1.1 status line');
  const headers = headersIn(lines);
  return { status: Number(statusLine[2]), headers, staysOpen: keepsAlive(statusLine[1] as string, headers) };
}

function* allUntilEnd(input: Input): Reading<Buffer> {
  const parts = [input.bytes];
  let totalBytes = input.bytes.length;
  for (let more = yield; more !== undefined; more = yield) {
    totalBytes += more.length;
    if (totalBytes >= limits.maxBodyBytes) throw new TooLargeError('body', limits.maxBodyBytes);
    parts.push(more);
  }
  return Buffer.concat(parts);
}

/** `undefined` if the response can't be sent. `connection`: the header that says what becomes of the connection. */
export function encodeResponse(
  response: OutgoingResponse,
  method: string,
  connection: string,
): string | Buffer | undefined {
  const { status, headers = {}, body = '' } = response;
  if (!Number.isInteger(status) || status < 200 || status > 999) return undefined;
  if (typeof body !== 'string' && !(body instanceof Uint8Array)) return undefined;
  if (Object.keys(headers).some((name) => serverHeaderPattern.test(name))) return undefined;
  const hasNoBody = status === 204 || status === 304;
  const end = `date: ${dateNow()}\r\n${hasNoBody ? '' : `content-length: ${Buffer.byteLength(body)}\r\n`}${connection}\r\n`;
  return encodeMessage(
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n`,
    headers,
    end,
    hasNoBody || method === 'HEAD' ? '' : body,
  );
}

let date = { second: Number.NaN, text: '' };

function dateNow(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== date.second) date = { second, text: new Date(second * 1000).toUTCString() };
  return date.text;
}
