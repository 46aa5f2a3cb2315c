/** Looks into the bodies of a request of S3 and of its response. The content of an object is only counted. */
import type { RequestView } from '../../../../core/contracts/links.ts';
import type { ObjectEvent } from '../../../../core/contracts/objects.ts';
import { eventsOf, hasXmlResult, listsInXml, type S3Request, s3RequestIn } from '../../../s3/index.ts';
import { createBodyReader } from './framing/body.ts';
import type { BodyReader } from './framing/body-reader.ts';

/** Enough for the 10,000 parts or the 1,000 keys that S3 allows in one request. */
const xmlBytesMax = 4 * 2 ** 20;
/** Enough for the configuration of a new bucket. */
const otherBytesMax = 1024;

class Body {
  bytes = 0;
  readonly #parts: Buffer[] = [];
  readonly #bytesMax: number;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  readonly add = (part: Buffer): void => {
    this.bytes += part.length;
    if (this.bytes <= this.#bytesMax) this.#parts.push(part);
  };

  text(): string | undefined {
    return this.bytes > this.#bytesMax ? undefined : Buffer.concat(this.#parts).toString();
  }
}

export class S3Reader {
  readonly #request: S3Request;
  readonly #asked: Body;
  readonly #result: Body;
  /** `aws-chunked` frames the content once more, as HTTP frames chunks, to sign each or to append a checksum. */
  readonly #chunks: BodyReader | undefined;

  static of(view: RequestView): S3Reader | undefined {
    const request = s3RequestIn(view, view.edge.to);
    return request && new S3Reader(request, view.headers);
  }

  constructor(request: S3Request, headers: RequestView['headers']) {
    this.#request = request;
    this.#asked = new Body(listsInXml(request) ? xmlBytesMax : otherBytesMax);
    this.#result = new Body(hasXmlResult(request) ? xmlBytesMax : 0);
    // Not every client sends `Content-Encoding: aws-chunked`.
    const isChunked = headers['x-amz-content-sha256']?.startsWith('STREAMING-') === true;
    this.#chunks = isChunked ? createBodyReader({ kind: 'chunked' }) : undefined;
  }

  addToRequest(part: Buffer): void {
    if (this.#chunks === undefined) this.#asked.add(part);
    else if (this.#chunks.state === 'open') this.#chunks.read(part, 0, this.#asked.add);
  }

  addToResponse(part: Buffer): void {
    this.#result.add(part);
  }

  /** Of a request that was forwarded in full. */
  events(status: number | undefined, isComplete: boolean): readonly ObjectEvent[] {
    const result = isComplete ? this.#result.text() : undefined;
    return eventsOf(this.#request, { size: this.#asked.bytes, asked: this.#asked.text(), status, result });
  }
}
