/** Looks into the body of a response whose status doesn't tell the outcome. */
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import type { GraphqlAnswer } from '../../../../core/evidence/index.ts';
import { fieldsIn, trpcAnswerIn } from '../../../bodies/index.ts';
import { answerToForm } from '../../../browser.ts';
import { answerBytesMax, answerIn, type GraphqlRequest } from '../../../graphql/index.ts';

/** An operation of GraphQL, a form that a browser has sent, a batch of tRPC, or any other write of a customer. */
export type Asked = GraphqlRequest | 'form' | 'tRPC queries' | 'tRPC mutations' | 'write';

type Headers = Readonly<Record<string, string>>;

export class AnswerReader {
  readonly #asked: Asked;
  readonly #status: number;
  readonly #headers: Headers;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  /** `undefined`: the status tells it. */
  static of(asked: Asked | undefined, status: number, headers: Headers): AnswerReader | undefined {
    if (asked === undefined || status >= (typeof asked === 'string' ? 400 : 300)) return undefined;
    return new AnswerReader(asked, status, headers);
  }

  private constructor(asked: Asked, status: number, headers: Headers) {
    this.#asked = asked;
    this.#status = status;
    this.#headers = headers;
  }

  add(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes <= answerBytesMax) this.#parts.push(part);
  }

  answer(): GraphqlAnswer | undefined {
    const asked = this.#asked;
    if (asked === 'write') return undefined;
    return this.#read((body) => {
      if (typeof asked !== 'string') return answerIn(body, asked);
      if (asked === 'form') return answerToForm(this.#status, this.#headers, body.toString());
      return trpcAnswerIn(body.toString(), asked === 'tRPC mutations');
    });
  }

  fields(): readonly string[] | undefined {
    return this.#asked === 'form' ? undefined : this.#read((body) => fieldsIn(body.toString(), this.#headers));
  }

  #read<Read>(read: (body: Buffer) => Read): Read | undefined {
    if (this.#bytes > answerBytesMax) return undefined;
    const body = Buffer.concat(this.#parts);
    const encoding = this.#headers['content-encoding'] ?? '';
    const decode = encoding === 'br' ? brotliDecompressSync : /gzip|deflate/.test(encoding) && unzipSync;
    try {
      return read(decode ? decode(body, { maxOutputLength: answerBytesMax }) : body);
    } catch {
      // It is damaged, or too large once it is decompressed.
      return undefined;
    }
  }
}
