/** The journeys of one request while it passes, and the messages that it publishes. Only in runs with journeys. */
import { createHash, type Hash } from 'node:crypto';
import type { PublishedMessage, TrafficRecord } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { JourneySearch } from '../journey-search.ts';
import { readPayloads } from './payloads.ts';
import type { MessageReader, RequestHead, ResponseSummary } from './reader.ts';

/** Enough for a worker's batch. A list of all orders would make the records grow with the run. */
const returnedMax = 50;

export class ExchangeJourneys {
  readonly addRequest: (chunk: Buffer) => void;
  readonly addResponse: (chunk: Buffer) => void;
  readonly #request: JourneySearch;
  readonly #response: JourneySearch;
  readonly #failedBody: Hash | undefined;
  readonly #head: RequestHead;
  readonly #isPublish: boolean;

  constructor(idPrefix: string, head: RequestHead, { publishes = [], frames }: MessageReader, isFailed: boolean) {
    this.#failedBody = isFailed && frames?.isBody ? createHash('sha256') : undefined;
    const into = (search: JourneySearch): ((chunk: Buffer) => void) => {
      const add = (bytes: Buffer, header?: Buffer): void => {
        search.addChunk(bytes);
        if (header && frames?.isBody?.(header)) this.#failedBody?.update(bytes);
      };
      return frames === undefined ? add : readPayloads(frames, add);
    };
    this.#request = new JourneySearch(idPrefix).addHead(head);
    this.#response = new JourneySearch(idPrefix);
    this.addRequest = into(this.#request);
    this.addResponse = into(this.#response);
    this.#head = head;
    this.#isPublish = publishes.includes(head.method);
  }

  found(
    answer: ResponseSummary | undefined,
  ): Pick<TrafficRecord, 'journeys' | 'returned' | 'published' | 'failedBodyDigest'> {
    const { path, isPoll, published: batch } = this.#head;
    // A response counts only if it hands over work. Otherwise a list of all orders would belong to every journey.
    const delivered =
      isPoll === true || answer?.purpose === 'delivery' ? (answer?.journeys ?? this.#response.keys) : [];
    for (const key of [...(delivered ?? []), ...(batch ?? []).flatMap(({ journeys = [] }) => journeys)])
      this.#request.addText(key);
    const journeys = this.#request.keys;
    const single: PublishedMessage = { topic: path, ...defined({ journeys }) };
    const listed = journeys === undefined ? this.#response.keys : undefined;
    const returned = listed !== undefined && listed.length <= returnedMax ? listed : undefined;
    const failedBodyDigest = this.#failedBody?.copy().digest('hex').slice(0, 16);
    return defined({ journeys, returned, published: this.#isPublish ? [single] : batch, failedBodyDigest });
  }
}
