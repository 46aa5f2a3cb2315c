/** Looks into the bodies of a request and of its response, where they may be GraphQL. */
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import type { GraphqlAnswer } from '../../../../core/evidence/index.ts';
import {
  answerBytesMax,
  answerIn,
  type GraphqlRequest,
  graphqlIn,
  mayBecomeGraphql,
  requestBytesMax,
} from '../../../graphql/index.ts';
import { createBodyReader } from './framing/body.ts';
import type { RequestHead } from './framing/head.ts';

const noBytes = Buffer.alloc(0);

/** The body begins at `from`. `undecided`: only the rest of it can tell, and its caller is about to send that. */
export function graphqlAt(head: RequestHead, bytes: Buffer, from: number): GraphqlRequest | 'undecided' | undefined {
  if (head.body.kind === 'none') return graphqlIn(head);
  if (!mayBecomeGraphql(head, noBytes)) return undefined;
  if (head.body.kind === 'length' && head.body.bytes > requestBytesMax) return undefined;
  const [reader, parts] = [createBodyReader(head.body), [] as Buffer[]];
  const end = reader.read(bytes, from, (part) => parts.push(part));
  const body = parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? noBytes);
  if (reader.state === 'complete') return graphqlIn(head, body);
  const waitsForConsent = head.headers['expect'] !== undefined && body.length === 0;
  const isOpen = reader.state === 'open' && end - from <= requestBytesMax && !waitsForConsent;
  return isOpen && mayBecomeGraphql(head, body) ? 'undecided' : undefined;
}

export class AnswerReader {
  readonly #request: GraphqlRequest;
  readonly #encoding: string;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  constructor(request: GraphqlRequest, encoding = '') {
    this.#request = request;
    this.#encoding = encoding;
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
      return answerIn(decode ? decode(body, { maxOutputLength: answerBytesMax }) : body, this.#request);
    } catch {
      // It is damaged, or too large once it is decompressed.
      return undefined;
    }
  }
}
