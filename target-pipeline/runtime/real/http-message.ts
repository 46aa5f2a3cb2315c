/**
 * What requests and responses of HTTP/1.1 have in common (RFC 9112): how their headers and bodies are read and written.
 */
import type { Headers } from '../port.ts';

/**
 * Yields whenever it needs more bytes, and is continued with them, or with `undefined` at the end of the connection.
 */
export type Reading<Result> = Generator<void, Result, Buffer | undefined>;

export interface Limits {
  readonly maxHeadBytes: number;
  readonly maxBodyBytes: number;
}

/** The bytes that have arrived and are not yet read. */
export interface Input {
  bytes: Buffer;
  readonly limits: Limits;
}

export class TooLargeError extends Error {
  override readonly name = 'TooLargeError';
  readonly part: 'head' | 'body';

  constructor(part: 'head' | 'body', limitBytes: number) {
    super(`the ${part} is larger than ${limitBytes} bytes`);
    this.part = part;
  }
}

export const noBytes = Buffer.alloc(0);
export const tokenPattern = /^[\w!#$%&'*+.^`|~-]+$/;
/** A line break in a value would let its text add headers, or a second message. */
const valuePattern = /^[\t\x20-\x7e\x80-\xff]*$/;

/** The whole message, so that one system call sends it. `undefined` if one of its headers can't be sent. */
export function encodeMessage(
  start: string,
  headers: Headers,
  end: string,
  body: string | Uint8Array,
): string | Buffer | undefined {
  let head = start;
  for (const name of Object.keys(headers)) {
    const value = headers[name] as string;
    if (!tokenPattern.test(name) || !valuePattern.test(value)) return undefined;
    head += `${name}: ${value}\r\n`;
  }
  head += `${end}\r\n`;
  // A socket writes text as UTF-8, and a head is Latin-1. Only ASCII is the same in both.
  if (typeof body === 'string' && Buffer.byteLength(head) === head.length) return head + body;
  return Buffer.concat([Buffer.from(head, 'latin1'), typeof body === 'string' ? Buffer.from(body) : body]);
}

/** The lines of a head after its first. */
export function headersIn(lines: readonly string[]): Record<string, string> {
  const headers: Record<string, string> = {};
  for (let at = 1; at < lines.length; at += 1) {
    const line = lines[at] as string;
    const colon = line.indexOf(':');
    const name = line.slice(0, Math.max(colon, 0)).toLowerCase();
    if (!tokenPattern.test(name)) throw new Error('a header is without a name');
    if (!valuePattern.test(line)) throw new Error(`the header ${name} contains a control character`);
    const value = line.slice(colon + 1).trim();
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  return headers;
}

/** May another request follow on this connection? */
export function keepsAlive(minorVersion: string, { connection }: Headers): boolean {
  return minorVersion === '1' && (connection === undefined || !/\bclose\b/i.test(connection));
}

/** The number in a Content-Length header. */
export function bodyLength(text: string, { maxBodyBytes }: Limits): number {
  const length = sizeIn(text, /^\d+$/, 10);
  if (length > maxBodyBytes) throw new TooLargeError('body', maxBodyBytes);
  return length;
}

function sizeIn(text: string, pattern: RegExp, radix: number): number {
  if (!pattern.test(text)) throw new Error(`${JSON.stringify(text)} is an invalid length`);
  return Number.parseInt(text, radix);
}

export function* chunkedBody(encoding: string, input: Input): Reading<Buffer> {
  if (encoding.toLowerCase() !== 'chunked')
    throw new Error(`${JSON.stringify(encoding)} is an unknown transfer encoding`);
  const { maxBodyBytes } = input.limits;
  const chunks: Buffer[] = [];
  for (let totalBytes = 0; ;) {
    const size = sizeIn(yield* textBefore('\r\n', input), /^[0-9a-f]+\s*(?:;|$)/i, 16);
    if (size === 0) break;
    totalBytes += size;
    if (totalBytes > maxBodyBytes) throw new TooLargeError('body', maxBodyBytes);
    chunks.push(yield* take(size, input));
    if ((yield* textBefore('\r\n', input)) !== '') throw new Error('a chunk is longer than it says');
  }
  // Trailers are skipped. An empty line ends them.
  while ((yield* textBefore('\r\n', input)) !== '');
  return Buffer.concat(chunks);
}

/** Reads up to and including `end`. */
export function* textBefore(end: string, input: Input): Reading<string> {
  const { maxHeadBytes } = input.limits;
  let at = input.bytes.length === 0 ? -1 : input.bytes.indexOf(end, 0, 'latin1');
  while (at === -1 && input.bytes.length <= maxHeadBytes) {
    // Such a sender waits for an answer, and never sends `end`.
    if (input.bytes.includes('\n\n', 0, 'latin1')) throw new Error('a line ends without a carriage return');
    const more = arrived(yield);
    input.bytes = input.bytes.length === 0 ? more : Buffer.concat([input.bytes, more]);
    at = input.bytes.indexOf(end, 0, 'latin1');
  }
  if (at === -1 || at > maxHeadBytes) throw new TooLargeError('head', maxHeadBytes);
  const text = input.bytes.toString('latin1', 0, at);
  input.bytes = after(input.bytes, at + end.length);
  return text;
}

export function* take(count: number, input: Input): Reading<Buffer> {
  const parts = [input.bytes];
  for (let missing = count - input.bytes.length; missing > 0;) {
    const more = arrived(yield);
    parts.push(more);
    missing -= more.length;
  }
  const all = parts.length === 1 ? input.bytes : Buffer.concat(parts);
  input.bytes = after(all, count);
  return count === all.length ? all : all.subarray(0, count);
}

const after = (bytes: Buffer, count: number): Buffer => (count === bytes.length ? noBytes : bytes.subarray(count));

function arrived(bytes: Buffer | undefined): Buffer {
  if (bytes === undefined) throw new Error('the other side closed it before the message was complete');
  return bytes;
}
