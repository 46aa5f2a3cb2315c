/**
 * Follows one response from its first byte to its last: interim heads (100, 103), the final head, the body. It only
 * reads along. The proxy passes on the bytes even if this reader does not understand them.
 */
import type { GraphqlAnswer } from '../../../../../core/evidence/index.ts';
import { AnswerReader, type Asked } from '../answer.ts';
import { BodyDigest } from '../digest.ts';
import { ProblemReader } from '../problem.ts';
import { createBodyReader } from './body.ts';
import type { BodyReader } from './body-reader.ts';
import { readResponseHead } from './head.ts';

export type ResponseState = 'head' | 'body' | 'complete' | 'malformed';

export class ResponseReader {
  readonly #method: string;
  readonly #digest = new BodyDigest();
  #problem: ProblemReader | undefined;
  readonly asked: Asked | undefined;
  #answer: AnswerReader | undefined;
  readonly #onBody: ((part: Buffer) => void) | undefined;
  #partialHead: Buffer | undefined;
  #body: BodyReader | undefined;
  #state: ResponseState = 'head';
  #status: number | undefined;

  /** `method` is the method of the request. */
  constructor(method: string, asked?: Asked, onBody?: (part: Buffer) => void) {
    this.#onBody = onBody;
    this.asked = asked;
    this.#method = method;
  }

  get state(): ResponseState {
    return this.#state;
  }

  /** The status of the final response; `undefined` until its head is complete. */
  get status(): number | undefined {
    return this.#status;
  }

  /** Does the connection speak another protocol after this response (RFC 9110, 7.8 and 9.3.6)? */
  get switchesProtocol(): boolean {
    if (this.#status === undefined) return false;
    return this.#status === 101 || (this.#method === 'CONNECT' && this.#status >= 200 && this.#status < 300);
  }

  digest(): string | undefined {
    return this.#state === 'complete' ? this.#digest.hex() : undefined;
  }

  problem(): string | undefined {
    return this.#state === 'complete' ? this.#problem?.type() : undefined;
  }

  answer(): GraphqlAnswer | undefined {
    return this.#state === 'complete' ? this.#answer?.answer() : undefined;
  }

  fields(): readonly string[] | undefined {
    return this.#state === 'complete' ? this.#answer?.fields() : undefined;
  }

  /** Returns the index after the last byte of `bytes` that belongs to this response. */
  read(bytes: Buffer): number {
    let at = 0;
    if (this.#state === 'head') at = this.#readHeads(bytes);
    if (this.#state === 'body') at = this.#readBody(bytes, at);
    return at;
  }

  /**
   * Must be called when the callee has closed the connection in an orderly way. This completes a response without a
   * length.
   */
  close(): void {
    if (this.#state !== 'body' || this.#body === undefined) return;
    this.#body.close();
    if (this.#body.state === 'complete') this.#state = 'complete';
  }

  #readHeads(bytes: Buffer): number {
    const earlier = this.#partialHead;
    const known = earlier === undefined ? bytes : Buffer.concat([earlier, bytes]);
    const offset = known.length - bytes.length;
    let rest = known;
    for (;;) {
      const read = readResponseHead(rest, this.#method);
      if (read.state === 'malformed') {
        this.#state = 'malformed';
        return bytes.length;
      }
      if (read.state === 'incomplete') {
        this.#partialHead = rest;
        return bytes.length;
      }
      const { status, headers, body } = read.head;
      rest = rest.subarray(read.end);
      if (status >= 200 || status === 101) {
        this.#partialHead = undefined;
        this.#status = status;
        if (isProblem(headers['content-type'])) this.#problem = new ProblemReader();
        this.#answer = AnswerReader.of(this.asked, status, headers);
        this.#body = createBodyReader(body);
        this.#state = 'body';
        return known.length - rest.length - offset;
      }
    }
  }

  #readBody(bytes: Buffer, from: number): number {
    const body = this.#body;
    if (body === undefined) return from;
    const end = body.read(bytes, from, (part) => {
      this.#digest.add(part);
      this.#problem?.add(part);
      this.#answer?.add(part);
      this.#onBody?.(part);
    });
    if (body.state !== 'open') this.#state = body.state;
    return end;
  }
}

function isProblem(contentType: string | undefined): boolean {
  return contentType !== undefined && /^application\/problem\+json(?:$|[ \t;])/i.test(contentType);
}
