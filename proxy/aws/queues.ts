/** What one call of SQS or SNS means. A message is named by its id, which is the same in each of its deliveries. */
import type { RequestMeaning } from '../../core/contracts/links.ts';
import type { PublishedMessage, RequestFacts } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { masked } from '../masked.ts';
import { RecentMap } from '../messages/recent-map.ts';
import { type AwsRequest, meaningOfAws, stringsInJson } from './request.ts';

/** By receipt handle: its message. */
type Receipts = RecentMap<string, string>;

export const createReceipts = (): Receipts => new RecentMap(50_000);

/** Ten messages of the largest size. */
const responseBytesMax = 12 * 2 ** 20;

type Role = 'publish' | 'poll' | 'ack' | 'heartbeat' | 'setup';

const roles: readonly (readonly [RegExp, Role])[] = [
  [/^(?:SendMessage|Publish)(?:Batch)?$/, 'publish'],
  [/^ReceiveMessage$/, 'poll'],
  [/^DeleteMessage(?:Batch)?$/, 'ack'],
  [/^ChangeMessageVisibility(?:Batch)?$/, 'heartbeat'],
  [/^(?:(?:Create|Get|Set|List|Tag)(?:Queue|Topic|Subscription)\w*|Subscribe)$/, 'setup'],
];

export class QueueCall {
  readonly meaning: RequestMeaning;
  /** The URL of its queue, or the ARN of its topic. */
  readonly key: string | undefined;
  readonly #role: Role;
  readonly #queue: string;
  readonly #receipts: Receipts;
  readonly #response: Buffer[] = [];
  #responseBytes = 0;
  #delivered: RequestFacts | undefined;

  /** `undefined`: it is another call. A publish without a topic is a text message or a push, which no queue keeps. */
  static of(request: AwsRequest, path: string, plain: RequestMeaning, receipts: Receipts): QueueCall | undefined {
    const { service, operation, valuesOf } = request;
    const [, role] = roles.find(([pattern]) => pattern.test(operation)) ?? [];
    const [key = service === 'sqs' ? path : undefined] = [...valuesOf('QueueUrl'), ...valuesOf('TopicArn')];
    if (!['sqs', 'sns'].includes(service) || role === undefined || (role === 'publish' && key === undefined))
      return undefined;
    return new QueueCall(request, meaningOfAws(request, plain), role, key, receipts);
  }

  private constructor(
    request: AwsRequest,
    aws: RequestMeaning,
    role: Role,
    key: string | undefined,
    receipts: Receipts,
  ) {
    this.key = key;
    this.#role = role;
    this.#queue = key?.split(/[/:]/).at(-1) ?? '';
    this.#receipts = receipts;
    const name = `${request.operation} ${masked(this.#queue, '-', '*').text}`.trim();
    const messages = request.valuesOf('ReceiptHandle').flatMap((handle) => receipts.get(handle) ?? []);
    const ofRole: Record<Role, RequestMeaning> = {
      publish: {},
      poll: { isPoll: true, mayWrite: false },
      ack: { purpose: 'ack', messages },
      heartbeat: { purpose: 'idle', mayWrite: false, messages },
      setup: { purpose: 'setup' },
    };
    this.meaning = { ...aws, ids: [], name, ...ofRole[role] };
  }

  addToResponse(part: Buffer): void {
    this.#responseBytes += part.length;
    if (this.#role === 'poll' && this.#responseBytes <= responseBytesMax) this.#response.push(Buffer.from(part));
  }

  /** What its whole response has told. */
  told(status: number | undefined): RequestFacts | undefined {
    if (this.#role !== 'poll' || status !== 200) return undefined;
    this.#delivered ??= this.#readDelivery();
    return this.#delivered;
  }

  /** That of a delivery, which may have the ids of journeys. */
  get response(): readonly Buffer[] {
    return this.#response;
  }

  published(journeys: readonly string[] | undefined): readonly PublishedMessage[] | undefined {
    return this.#role === 'publish' ? [{ topic: this.#queue, ...defined({ journeys }) }] : undefined;
  }

  #readDelivery(): RequestFacts {
    const text = Buffer.concat(this.#response).toString();
    // SNS wraps a message in JSON that has a `MessageId` too, but XML escapes the text, and JSON its quotes.
    const valuesOf = (name: string): readonly string[] =>
      text.trimStart().startsWith('<')
        ? [...text.matchAll(new RegExp(`<${name}>([^<]*)<`, 'g'))].map(([, value = '']) =>
            value.replaceAll('&amp;', '&'),
          )
        : stringsInJson(text, name);
    const [messages, receipts] = [valuesOf('MessageId'), valuesOf('ReceiptHandle')];
    for (const [at, handle] of receipts.entries()) this.#receipts.set(handle, messages[at] ?? handle);
    if (receipts.length > 0) return { purpose: 'delivery', messages, receipts };
    // A compressed response may have messages.
    return /^\s*(?:[<{]|$)/.test(text) ? { purpose: 'idle' } : { purpose: 'delivery' };
  }
}
