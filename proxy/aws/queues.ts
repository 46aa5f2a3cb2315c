/** What one call of SQS or SNS means. A message is named by its id, which is the same in each of its deliveries. */
import type { RequestMeaning } from '../../core/contracts/links.ts';
import type { PublishedMessage, RequestFacts } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { masked } from '../masked.ts';
import { RecentMap } from '../messages/recent-map.ts';
import { type AwsRequest, type Entry, meaningOfAws, objectsInJson, stringsInJson } from './request.ts';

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
  readonly #entries: readonly Entry[];
  readonly #isBatch: boolean;
  readonly #response: Buffer[] = [];
  #responseBytes = 0;
  #told: RequestFacts | undefined;
  /** The ids of the entries that its response lists as failed. */
  #failed: readonly unknown[] = [];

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
    this.#entries = request.entries();
    this.#isBatch = request.operation.endsWith('Batch');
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
    if ((this.#role === 'poll' || this.#isBatch) && this.#responseBytes <= responseBytesMax)
      this.#response.push(Buffer.from(part));
  }

  /** What its whole response has told. */
  told(status: number | undefined): RequestFacts | undefined {
    if (status !== 200) return undefined;
    const text = (): string => Buffer.concat(this.#response).toString();
    this.#told ??= this.#role === 'poll' ? this.#readDelivery(text()) : this.#readResults(text());
    return this.#told;
  }

  /** That of a delivery, which may have the ids of journeys. */
  get response(): readonly Buffer[] {
    return this.#role === 'poll' ? this.#response : [];
  }

  /** Call it after `told`. `journeys`: those of the whole request. */
  published(journeys: readonly string[] | undefined): readonly PublishedMessage[] | undefined {
    if (this.#role !== 'publish') return undefined;
    const topic = this.#queue;
    if (!this.#isBatch || this.#entries.length === 0) return [{ topic, ...defined({ journeys }) }];
    const has = (entry: Entry, key: string): boolean => JSON.stringify(entry).includes(key);
    return this.#succeeded.map((entry) => {
      // An id in a header, or in a part that wasn't read, may belong to any entry.
      const own = journeys?.filter((key) => has(entry, key) || !this.#entries.some((one) => has(one, key))) ?? [];
      return { topic, ...(own.length > 0 && { journeys: own }) };
    });
  }

  get #succeeded(): readonly Entry[] {
    return this.#entries.filter((entry) => !this.#failed.includes(entry['Id']));
  }

  /** A batch has the status 200 even if all of its entries have failed. */
  #readResults(text: string): RequestFacts {
    this.#failed = failedIn(text);
    const isInVain = this.#failed.length > 0 && this.#failed.length === text.match(/<Id>|"Id"\s*:/g)?.length;
    const effect = isInVain ? ({ effect: 'none' } as const) : {};
    if (this.#role !== 'ack' && this.#role !== 'heartbeat') return effect;
    const messageOf = (entry: Entry): string | undefined => this.#receipts.get(String(entry['ReceiptHandle']));
    const known = this.#succeeded.filter((entry) => messageOf(entry) !== undefined);
    return { ...effect, messages: known.flatMap((entry) => messageOf(entry) ?? []), ...invisibilityOf(known) };
  }

  #readDelivery(text: string): RequestFacts {
    // SNS wraps a message in JSON that has a `MessageId` too, but XML escapes the text, and JSON its quotes.
    const valuesOf = (name: string): readonly string[] =>
      text.trimStart().startsWith('<')
        ? [...text.matchAll(new RegExp(`<${name}>([^<]*)<`, 'g'))].map(([, value = '']) =>
            value.replaceAll('&amp;', '&'),
          )
        : stringsInJson(text, name);
    const [messages, receipts] = [valuesOf('MessageId'), valuesOf('ReceiptHandle')];
    for (const [at, handle] of receipts.entries()) this.#receipts.set(handle, messages[at] ?? handle);
    if (receipts.length > 0)
      return { purpose: 'delivery', messages, receipts, ...invisibilityOf(messages.map(() => this.#entries[0] ?? {})) };
    // A compressed response may have messages.
    return /^\s*(?:[<{]|$)/.test(text) ? { purpose: 'idle' } : { purpose: 'delivery' };
  }
}

/** In XML, SQS has an element for each failed entry, and SNS one for them all. */
function failedIn(response: string): readonly unknown[] {
  if (!response.trimStart().startsWith('<')) return objectsInJson(response, 'Failed').map((entry) => entry['Id']);
  const failed = response.match(/<(BatchResultErrorEntry|Failed)>.*?<\/\1>/gs) ?? [];
  return [...failed.join('').matchAll(/<Id>([^<]*)</g)].map(([, id]) => id);
}

function invisibilityOf(entries: readonly Entry[]): Pick<RequestFacts, 'invisibleMs'> {
  const invisibleMs = entries.map((entry) => Number(entry['VisibilityTimeout']) * 1000);
  return invisibleMs.length > 0 && invisibleMs.every(Number.isFinite) ? { invisibleMs } : {};
}
