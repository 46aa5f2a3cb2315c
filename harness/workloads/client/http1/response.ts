/** Reads one response, in whatever pieces it arrives. Interim responses (1xx) are skipped. */
import { createBodyReader } from '../../../../proxy/protocols/http1/link/framing/body.ts';
import type { BodyReader } from '../../../../proxy/protocols/http1/link/framing/body-reader.ts';
import { type ResponseHead, readResponseHead } from '../../../../proxy/protocols/http1/link/framing/head.ts';
import type { HttpResponse } from './answers.ts';

/** Responses are small. The limit keeps an endless response from filling the memory. */
const largestBodyBytes = 1024 * 1024;
const byteOrderMark = 0xfeff;
const versionIndex = 'HTTP/1.'.length;
const one = 0x31;

/** `malformed`, `too-large` and `complete` are final. */
type ResponseState = 'head' | 'body' | 'complete' | 'malformed' | 'too-large';

export class ResponseReader {
  readonly #method: string;
  #state: ResponseState = 'head';
  #partialHead: Buffer | undefined;
  #head: ResponseHead | undefined;
  #isVersion11 = false;
  #body: BodyReader | undefined;
  #payload: Buffer[] = [];
  #payloadBytes = 0;
  #hasSurplus = false;

  /** `method` is the method of the request. */
  constructor(method: string) {
    this.#method = method;
  }

  get state(): ResponseState {
    return this.#state;
  }

  read(bytes: Buffer): void {
    const rest = this.#state === 'head' ? this.#readHeads(bytes) : bytes;
    if (this.#state === 'body') this.#readBody(rest);
  }

  /**
   * Must be called when the sender has ended the connection in an orderly way. This completes a response without a
   * length.
   */
  close(): void {
    if (this.#state !== 'body' || this.#body === undefined) return;
    this.#body.close();
    if (this.#body.state === 'complete') this.#state = 'complete';
  }

  /** The response, once it is complete. */
  response(): HttpResponse {
    const [first] = this.#payload;
    const text =
      this.#payload.length <= 1 ? (first?.toString('utf8') ?? '') : Buffer.concat(this.#payload).toString('utf8');
    return {
      status: this.#head?.status ?? 0,
      headers: this.#head?.headers ?? {},
      text: text.charCodeAt(0) === byteOrderMark ? text.slice(1) : text,
    };
  }

  /** For how long the connection can wait for another request, in milliseconds. 0: it can't carry another one. */
  keepAliveMs(): number {
    const { headers, status } = this.#head ?? { headers: {} as ResponseHead['headers'], status: 0 };
    const connection = headers['connection']?.toLowerCase() ?? '';
    const staysOpen = this.#isVersion11 ? !/\bclose\b/.test(connection) : /\bkeep-alive\b/.test(connection);
    if (this.#state !== 'complete' || this.#hasSurplus || !staysOpen || status === 101) return 0;
    const announced = headers['keep-alive'];
    if (announced === undefined) return usualKeepAliveMs;
    const seconds = /\btimeout=(\d+)/i.exec(announced)?.[1];
    return seconds === undefined ? usualKeepAliveMs : Math.max(0, Number(seconds) * 1000 - keepAliveMarginMs);
  }

  /** Returns the bytes after the final head. */
  #readHeads(bytes: Buffer): Buffer {
    let rest = this.#partialHead === undefined ? bytes : Buffer.concat([this.#partialHead, bytes]);
    this.#partialHead = undefined;
    for (;;) {
      const read = readResponseHead(rest, this.#method);
      if (read.state === 'incomplete') this.#partialHead = rest;
      else if (read.state === 'malformed') this.#state = 'malformed';
      if (read.state !== 'complete') return rest;
      const { head, end } = read;
      const isVersion11 = rest[versionIndex] === one;
      rest = rest.subarray(end);
      // 101 is final: the server now speaks another protocol, although the request didn't ask for it.
      if (head.status >= 200 || head.status === 101) {
        this.#head = head;
        this.#isVersion11 = isVersion11;
        this.#body = createBodyReader(head.body);
        this.#state = 'body';
        return rest;
      }
    }
  }

  #readBody(bytes: Buffer): void {
    const body = this.#body;
    if (body === undefined) return;
    const end = body.read(bytes, 0, (part) => {
      this.#payloadBytes += part.length;
      if (this.#payloadBytes <= largestBodyBytes) this.#payload.push(part);
    });
    if (this.#payloadBytes > largestBodyBytes) {
      this.#payload = [];
      this.#state = 'too-large';
    } else if (body.state !== 'open') this.#state = body.state;
    this.#hasSurplus = end < bytes.length;
  }
}

/** When the server doesn't say how long it keeps an idle connection. */
const usualKeepAliveMs = 4_000;
/** A request must not arrive just when the server closes the connection. */
const keepAliveMarginMs = 1_000;
