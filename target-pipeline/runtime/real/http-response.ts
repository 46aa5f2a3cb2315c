/** Reads one HTTP/1.1 response from the bytes of a connection (RFC 9112). */
import type { TransportResponse } from '../port.ts';

/** Keeps a very large response from filling this node's memory. */
const maxResponseBytes = 64 * 1024 * 1024;
const maxHeadBytes = 64 * 1024;
const statusLinePattern = /^HTTP\/1\.([01]) ([1-9]\d\d)(?: |$)/;

export interface CompleteResponse {
  readonly response: TransportResponse;
  /** May another request be sent on this connection? */
  readonly keepsAlive: boolean;
}

/** Yields whenever it needs more bytes, and is continued with them, or with `undefined` at the end of the connection. */
export type Reading<Result> = Generator<void, Result, Buffer | undefined>;

/** The bytes that have arrived and are not yet read. */
interface Input {
  bytes: Buffer;
  receivedBytes: number;
}

/** Throws if the bytes are no response, or if the connection ends too early. */
export function* readResponse(method: string): Reading<CompleteResponse> {
  const input: Input = { bytes: Buffer.alloc(0), receivedBytes: 0 };
  let head = parseHead(yield* textBefore('\r\n\r\n', input));
  // An interim response, such as "100 Continue", is followed by the real one.
  while (head.status < 200) head = parseHead(yield* textBefore('\r\n\r\n', input));
  const { status, headers } = head;
  let { keepsAlive } = head;
  const { 'transfer-encoding': encoding, 'content-length': length } = headers;
  let body: Buffer;
  if (method === 'HEAD' || status === 204 || status === 304) body = Buffer.alloc(0);
  else if (encoding !== undefined) body = yield* chunkedBody(encoding, input);
  else if (length !== undefined) body = yield* take(sizeIn(length, /^\d+$/, 10), input);
  else {
    body = yield* allUntilEnd(input);
    keepsAlive = false;
  }
  // Bytes after the response would be mistaken for the response to the next request.
  return { response: { status, headers, body: body.toString('utf8') }, keepsAlive: keepsAlive && input.bytes.length === 0 };
}

function parseHead(text: string): { status: number; headers: Record<string, string>; keepsAlive: boolean } {
  const [statusLine = '', ...lines] = text.split('\r\n');
  const [, minorVersion, status] = statusLinePattern.exec(statusLine) ?? [];
  if (status === undefined) throw new Error('the response does not begin with an HTTP/1.1 status line');
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const colon = line.indexOf(':');
    if (colon < 1) throw new Error('the response has a header without a name');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  return { status: Number(status), headers, keepsAlive: minorVersion === '1' && !/\bclose\b/i.test(headers['connection'] ?? '') };
}

function sizeIn(text: string, pattern: RegExp, radix: number): number {
  if (!pattern.test(text)) throw new Error(`the response has the invalid length ${JSON.stringify(text)}`);
  return Number.parseInt(text, radix);
}

function* chunkedBody(encoding: string, input: Input): Reading<Buffer> {
  if (encoding.toLowerCase() !== 'chunked') throw new Error(`the response has the unknown transfer encoding ${JSON.stringify(encoding)}`);
  const chunks: Buffer[] = [];
  for (;;) {
    const size = sizeIn(yield* textBefore('\r\n', input), /^[0-9a-f]+\s*(?:;|$)/i, 16);
    if (size === 0) break;
    chunks.push(yield* take(size, input));
    if ((yield* textBefore('\r\n', input)) !== '') throw new Error('the response has a chunk that is longer than it says');
  }
  // Trailers are skipped. An empty line ends them.
  while ((yield* textBefore('\r\n', input)) !== '');
  return Buffer.concat(chunks);
}

/** Reads up to and including `end`. */
function* textBefore(end: string, input: Input): Reading<string> {
  let at = input.bytes.indexOf(end);
  while (at === -1) {
    if (input.bytes.length > maxHeadBytes) throw new Error(`the response has a head or a line of more than ${maxHeadBytes} bytes`);
    const more = counted(yield, input);
    input.bytes = input.bytes.length === 0 ? more : Buffer.concat([input.bytes, more]);
    at = input.bytes.indexOf(end);
  }
  const text = input.bytes.toString('latin1', 0, at);
  input.bytes = input.bytes.subarray(at + end.length);
  return text;
}

function* take(count: number, input: Input): Reading<Buffer> {
  const parts = [input.bytes];
  for (let missing = count - input.bytes.length; missing > 0; ) {
    const more = counted(yield, input);
    parts.push(more);
    missing -= more.length;
  }
  const all = parts.length === 1 ? input.bytes : Buffer.concat(parts);
  input.bytes = all.subarray(count);
  return all.subarray(0, count);
}

function* allUntilEnd(input: Input): Reading<Buffer> {
  const parts = [input.bytes];
  for (let more = yield; more !== undefined; more = yield) parts.push(counted(more, input));
  return Buffer.concat(parts);
}

/** Returns bytes that have just arrived. Throws if the connection has ended instead, or if the response has become too large. */
function counted(bytes: Buffer | undefined, input: Input): Buffer {
  if (bytes === undefined) throw new Error('the other side closed it before the response was complete');
  input.receivedBytes += bytes.length;
  if (input.receivedBytes > maxResponseBytes) throw new Error(`the response is larger than ${maxResponseBytes} bytes`);
  return bytes;
}
