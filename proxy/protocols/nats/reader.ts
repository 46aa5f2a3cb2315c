/** Follows one connection of a client, and pairs requests with responses by their reply subjects. */
import type { Rewrite } from '../../../core/contracts/links.ts';
import type { MessageReader, Part, ResponseSummary, Rewriting } from '../../messages/index.ts';
import { Awaited, type Request } from './awaited.ts';
import type { Consumers } from './consumers.ts';
import { statusIn } from './headers.ts';
import { bareHead, type Head, Heads } from './heads.ts';
import { answerIn } from './jetstream.ts';
import { type Grammar, type Meaning, type Operation, Operations } from './operations.ts';
import { Subscriptions } from './subscriptions.ts';

const any = Number.POSITIVE_INFINITY;
const ofClient: Grammar = new Map([
  ['CONNECT', [1, any, 0]],
  ['PUB', [2, 3, 1]],
  ['HPUB', [2, 3, 2]],
  ['SUB', [3, 4, 0]],
  ['UNSUB', [2, 3, 0]],
  ['PING', [1, 1, 0]],
  ['PONG', [1, 1, 0]],
]);
const ofServer: Grammar = new Map([
  ['INFO', [1, any, 0]],
  ['MSG', [3, 4, 1]],
  ['HMSG', [3, 4, 2]],
  ['PING', [1, 1, 0]],
  ['PONG', [1, 1, 0]],
  ['+OK', [1, 1, 0]],
  ['-ERR', [1, any, 0]],
]);

/** With more subscriptions than this, the connection is followed no further. */
const subscriptionsMax = 100_000;
/** Pings wait like requests, under a name that no subject can have. */
const pongSubject = ' ';
/** It has many tokens, so that no stream or service with a subject such as `*.*` takes the message. */
const nowhere = '_SEAMPROOF.a.subject.to.which.no.client.subscribes';
const failOffered = ['fail'] as const;
const done: ResponseSummary = { status: 200 };

export class NatsReader implements MessageReader {
  readonly publishes = ['publish'];
  readonly #caller = new Operations(ofClient, (operation) => this.#fromCaller(operation));
  readonly #callee = new Operations(ofServer, (operation) => this.#fromCallee(operation));
  readonly #subscriptions = new Subscriptions();
  readonly #awaited = new Awaited();
  readonly #consumers: Consumers;
  readonly #heads: Heads;
  #lastId = 0;
  /** The client has asked for a response when a request reaches no subscriber. */
  #hearsOfNoResponders = false;

  constructor(consumers: Consumers) {
    this.#consumers = consumers;
    this.#heads = new Heads(consumers);
  }

  fromCaller(bytes: Buffer): readonly Part[] {
    return this.#caller.read(bytes);
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#callee.read(bytes);
  }

  rest(): { readonly fromCaller: Buffer; readonly fromCallee: Buffer } {
    return { fromCaller: this.#caller.kept, fromCallee: this.#callee.kept };
  }

  /**
   * Sends the request to a subject without subscribers. The server itself then responds with 503, as in an election.
   */
  rewrite(_id: number, does: Rewrite, request: Buffer): Rewriting | undefined {
    if (does !== 'fail') return undefined;
    const rerouted = request.toString('latin1').replace(/^(\w+[ \t]+)[^ \t]+/, `$1${nowhere}`);
    return { request: Buffer.from(rerouted, 'latin1') };
  }

  #fromCaller(operation: Operation): Meaning | undefined {
    const { verb, words } = operation;
    const [, first = '', second] = words;
    switch (verb) {
      case 'PUB':
      case 'HPUB':
        return this.#publish(first, second, operation);
      case 'SUB':
        this.#subscriptions.add(words.at(-1) ?? '', first);
        return this.#subscriptions.size > subscriptionsMax ? undefined : this.#oneWay(this.#heads.subscription(first));
      case 'UNSUB': {
        const subject = this.#subscriptions.limit(first, Number(second ?? 0));
        const isDeaf = subject !== undefined && !this.#subscriptions.covers(subject);
        return {
          ...this.#oneWay(bareHead('unsubscribe', 'setup')),
          givenUp: isDeaf ? this.#awaited.giveUp(subject) : [],
        };
      }
      case 'PING':
        return this.#await(pongSubject, bareHead('ping', 'idle'));
      case 'CONNECT':
        // It has the login, so it belongs to no request.
        this.#hearsOfNoResponders = /"no_responders": ?true/.test(words.join(' '));
        return {};
      default:
        return {};
    }
  }

  #publish(subject: string, replyTo: string | undefined, operation: Operation): Meaning {
    const head = this.#heads.published(subject, operation);
    // What a pull brings are deliveries, and they have the subjects under which they were published.
    const pulls = head.method === 'pull' || (head.purpose === 'ack' && operation.payload.includes('+NXT'));
    if (replyTo === undefined || pulls || !this.#subscriptions.covers(replyTo)) return this.#oneWay(head);
    if (head.method === 'publish' && this.#hearsOfNoResponders) head.offers = failOffered;
    return this.#await(replyTo, head);
  }

  #fromCallee(operation: Operation): Meaning {
    const { verb, words } = operation;
    if (verb === 'PING') return this.#oneWay(bareHead('ping', 'idle'));
    if (verb === 'PONG') {
      const ping = this.#awaited.take(pongSubject);
      return ping === undefined ? {} : { id: ping.id, answer: done };
    }
    if (verb !== 'MSG' && verb !== 'HMSG') return {};
    const [, subject = '', sid = '', replyTo = ''] = words;
    this.#subscriptions.received(sid);
    const request = this.#awaited.take(subject);
    if (request === undefined) return this.#oneWay(this.#heads.delivered(subject, replyTo, operation));
    if (request.command.startsWith('consumer.')) this.#consumers.learn(operation.payload);
    return { id: request.id, answer: request.isAmbiguous ? done : answerTo(request, operation) };
  }

  #oneWay(request: Head): Meaning {
    request.isOneWay = true;
    return { id: ++this.#lastId, request };
  }

  #await(subject: string, request: Head): Meaning {
    const id = ++this.#lastId;
    const givenUp = this.#awaited.add(subject, id, request.method);
    return givenUp === undefined ? { id, request } : { id, request, givenUp };
  }
}

function answerTo({ command }: Request, { headers, payload }: Operation): ResponseSummary {
  const status = statusIn(headers);
  if (status === 503) return { status, problem: 'no-responders', effect: 'none' };
  if (status !== undefined && status >= 400) return { status, problem: String(status) };
  if (command === 'ack' || command === 'term' || command === 'nak') return { status: 200, effect: 'applied' };
  const answer = answerIn(payload);
  // A direct get returns the stored message itself, which may look like anything.
  return command === 'get' && answer.status === 200 ? done : answer;
}
