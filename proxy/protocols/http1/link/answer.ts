/** Looks into the body of a response whose status doesn't tell the outcome. */
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import type { GraphqlAnswer } from '../../../../core/evidence/index.ts';
import { answerToForm } from '../../../browser.ts';
import { answerBytesMax, answerIn, type GraphqlRequest } from '../../../graphql/index.ts';

/** An operation of GraphQL, or a form that a browser has sent. */
export type Asked = GraphqlRequest | 'form';

type Headers = Readonly<Record<string, string>>;

export class AnswerReader {
  readonly #answerIn: (body: Buffer) => GraphqlAnswer | undefined;
  readonly #encoding: string;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  /** `undefined`: the status tells it. */
  static of(asked: Asked | undefined, status: number, headers: Headers): AnswerReader | undefined {
    if (asked === undefined || status >= (asked === 'form' ? 400 : 300)) return undefined;
    return new AnswerReader(headers['content-encoding'], (body) =>
      asked === 'form' ? answerToForm(status, headers, body.toString()) : answerIn(body, asked),
    );
  }

  private constructor(encoding: string | undefined, read: (body: Buffer) => GraphqlAnswer | undefined) {
    this.#encoding = encoding ?? '';
    this.#answerIn = read;
  }

  add(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes <= answerBytesMax) this.#parts.push(part);
  }

  answer(): GraphqlAnswer | undefined {
    if (this.#bytes > answerBytesMax) return undefined;
    const body = Buffer.concat(this.#parts);
    const decode = this.#encoding === 'br' ? brotliDecompressSync : /gzip|deflate/.test(this.#encoding) && unzipSync;
    try {
      return this.#answerIn(decode ? decode(body, { maxOutputLength: answerBytesMax }) : body);
    } catch {
      // It is damaged, or too large once it is decompressed.
      return undefined;
    }
  }
}
