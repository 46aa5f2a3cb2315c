/** Tells from its subject what a message is. Names have no ids in them, and never an inbox. */

import type { Purpose } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Draft } from '../../../core/util/draft.ts';
import { type Masked, masked } from '../../masked.ts';
import type { RequestHead } from '../../messages/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import type { Consumers } from './consumers.ts';
import { headersIn, statusIn } from './headers.ts';
import { ackCommandOf, apiCallOf, messageOf } from './jetstream.ts';
import type { Operation } from './operations.ts';

export type Head = Draft<RequestHead>;

/** `_R_` begins the reply subjects of requests from other accounts. */
const isInbox = (subject: string): boolean => subject.startsWith('_INBOX') || subject.startsWith('_R_.');
const noHeaders = {};
/** A message that is refused comes again without any fault, so that must not count as a lost ack. */
const ackPurposes = { ack: 'ack', term: 'ack', nak: 'work', progress: 'idle' } as const;

export const bareHead = (command: string, purpose: Purpose): Head => ({
  method: command,
  path: '',
  headers: noHeaders,
  name: command,
  purpose,
});

export class Heads {
  readonly #masked = new RecentMap<string, Masked>(1000);
  /** The subjects of requests that were delivered to this client, by their reply subjects. */
  readonly #asked = new RecentMap<string, string>(5000);
  readonly #consumers: Consumers;

  constructor(consumers: Consumers) {
    this.#consumers = consumers;
  }

  subscription(subject: string): Head {
    return isInbox(subject) ? bareHead('subscribe', 'setup') : this.#head('subscribe', subject, 'setup');
  }

  /** Of a message from the client. */
  published(subject: string, { headers, payload }: Operation): Head {
    const ofJetStream = subject.startsWith('$JS.') ? this.#toJetStream(subject, payload) : undefined;
    if (ofJetStream !== undefined) return ofJetStream;
    const asked = this.#asked.get(subject);
    if (asked !== undefined) return this.#head('reply', asked, 'work');
    if (isInbox(subject)) return bareHead('reply', 'work');
    const head = this.#withHeaders(this.#head('publish', subject, 'work'), headers);
    const messageId = head.headers['nats-msg-id'];
    if (messageId !== undefined) head.idempotencyKey = messageId;
    head.mayWrite = true;
    return head;
  }

  /** Of a message from the server that answers no waiting request. */
  delivered(subject: string, replyTo: string, { headers, payload }: Operation): Head {
    const stored = messageOf(replyTo);
    if (stored === undefined && payload.length === 0 && statusIn(headers) !== undefined)
      return bareHead('status', 'idle');
    const isReply = isInbox(subject);
    const head = isReply ? bareHead('deliver', 'delivery') : this.#head('deliver', subject, 'delivery');
    this.#withHeaders(head, headers);
    if (stored !== undefined) {
      head.ids = [...(head.ids ?? []), stored.sequence];
      head.messages = [stored.identity];
      Object.assign(head, defined({ redelivery: this.#consumers.after('deliver', stored, payload) }));
    } else if (replyTo !== '' && !isReply) this.#asked.set(replyTo, subject);
    return head;
  }

  #toJetStream(subject: string, payload: Buffer): Head | undefined {
    if (subject.startsWith('$JS.FC.')) return bareHead('flow-control', 'idle');
    const stored = messageOf(subject);
    if (stored !== undefined) {
      const command = ackCommandOf(payload);
      const head = this.#head(command, stored.stream, ackPurposes[command]);
      head.ids = [stored.sequence];
      head.messages = [stored.identity];
      head.mayWrite = command !== 'progress';
      if (this.#consumers.isCumulative(command, stored)) head.isCumulative = true;
      return Object.assign(head, defined({ redelivery: this.#consumers.after(command, stored, payload) }));
    }
    const { call, stream = '' } = apiCallOf(subject) ?? {};
    if (call === undefined) return undefined;
    if (call === 'CONSUMER.MSG.NEXT') return this.#head('pull', stream, 'idle');
    if (call.endsWith('.GET')) return this.#head('get', stream, 'work');
    const removes = call === 'STREAM.PURGE' || call === 'STREAM.MSG.DELETE';
    const head = this.#head(call.toLowerCase(), stream, removes ? 'work' : 'setup');
    head.mayWrite = !/(?:INFO|NAMES|LIST)$/.test(call);
    return head;
  }

  #withHeaders(head: Head, text: string): Head {
    head.headers = headersIn(text);
    const messageId = head.headers['nats-msg-id'];
    if (messageId !== undefined) head.ids = [...(head.ids ?? []), messageId];
    return head;
  }

  #head(command: string, subject: string, purpose: Purpose): Head {
    if (subject === '') return bareHead(command, purpose);
    let known = this.#masked.get(subject);
    if (known === undefined) {
      known = masked(subject, '.');
      this.#masked.set(subject, known);
    }
    const name = `${command} ${known.text}`;
    return { method: command, path: subject, headers: noHeaders, name, purpose, key: subject, ids: known.ids };
  }
}
