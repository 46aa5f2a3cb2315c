/** Follows one channel: its publishes and their confirms, its deliveries and their acks, and its transaction. */
import type { Part, ResponseSummary } from '../../messages/index.ts';
import { Confirms, takeTags } from './confirms.ts';
import type { Content } from './content.ts';
import type { Fields } from './fields.ts';
import { type Command, type Meaning, noBytes } from './frames.ts';
import type { Identities } from './identities.ts';
import { methods, type Synchronous, synchronous } from './methods.ts';
import type { Head, Names } from './names.ts';
import { readTable } from './table.ts';
import type { Topology } from './topology.ts';
import { Transaction } from './transaction.ts';

/** What the channels of a connection have in common. */
export interface Surroundings {
  readonly names: Names;
  readonly identities: Identities;
  readonly topology: Topology;
  nextId(): number;
  nextTransaction(): string;
}

/** A synchronous request. */
interface Awaited {
  readonly id: number;
  readonly response: number;
  readonly answer: ResponseSummary;
  readonly queue: string;
  readonly isNoAck: boolean;
}

interface Delivery {
  readonly queue: string;
  readonly ids: readonly string[];
  readonly messages: readonly string[];
  readonly routingKey: string;
  readonly content: Content | undefined;
}

interface Consumer {
  readonly queue: string;
  readonly isNoAck: boolean;
}

const done: ResponseSummary = { status: 200 };
const applied: ResponseSummary = { status: 200, effect: 'applied' };
const empty: ResponseSummary = { status: 200, purpose: 'idle', effect: 'none' };
const failOffered = ['fail'] as const;
/** No record lists more. */
const listedMax = 100;

export class Channel {
  /** Absent until `confirm.select`. */
  confirms: Confirms | undefined;
  /** The broker has closed it, and ignores what the client sends until the client knows that. */
  isClosed = false;
  readonly #around: Surroundings;
  readonly #awaited: Awaited[] = [];
  readonly #consumers = new Map<string, Consumer>();
  readonly #unacknowledged = new Map<number, Delivery>();
  #transaction: Transaction | undefined;
  /** An empty name of a queue means this one. */
  #lastDeclared = '';

  constructor(around: Surroundings) {
    this.#around = around;
  }

  /** How many things it remembers. */
  get size(): number {
    return (
      1 + this.#awaited.length + this.#consumers.size + this.#unacknowledged.size + (this.confirms?.waiting.size ?? 0)
    );
  }

  fromCaller(command: Command): Meaning {
    const { method, fields } = command;
    if (method === methods.publish) return this.#publish(command);
    if (method === methods.ack || method === methods.nack || method === methods.reject)
      return this.#settle(method, fields);
    const known = synchronous.get(method);
    return known === undefined ? {} : this.#ask(method, known, fields);
  }

  fromCallee(command: Command): Meaning {
    const { method, fields } = command;
    if (method === methods.deliver) return this.#deliver(command);
    if (method === methods.ack || method === methods.nack)
      return this.confirms?.confirm(fields.longLong(), (fields.octet() & 1) !== 0, method === methods.ack) ?? {};
    if (method === methods.cancel || method === methods.cancelOk) this.#consumers.delete(fields.shortString());
    if (method !== methods.return) return this.#respond(command);
    fields.skip(2).shortString();
    this.confirms?.returned(`${fields.shortString()}/${fields.shortString()}`);
    this.#transaction?.returned();
    return {};
  }

  /** Ends all that waits. `closedOk`: the broker confirms a close of the client, which so succeeds. */
  close(answer: ResponseSummary, closedOk?: number): Part[] {
    const ends = [
      ...[...(this.confirms?.waiting.values() ?? [])].map(({ id }) => ({ id, answer })),
      ...this.#awaited.splice(0).map(({ id, response }) => ({ id, answer: response === closedOk ? done : answer })),
    ];
    this.confirms = undefined;
    this.isClosed = true;
    return ends.map((end) => ({ ...end, bytes: noBytes, isLast: true }));
  }

  #publish({ fields, content }: Command): Meaning {
    const exchange = fields.skip(2).shortString();
    const routingKey = fields.shortString();
    const isMandatory = (fields.octet() & 1) !== 0;
    const id = this.#around.nextId();
    const request = this.#around.names.head('publish', routingKey, exchange);
    request.mayWrite = true;
    const redelivery = this.#around.topology.afterPublish(exchange, routingKey, content);
    if (redelivery !== undefined) request.redelivery = redelivery;
    if (content !== undefined) {
      request.ids = request.ids?.concat(content.ids) ?? content.ids;
      request.durability = content.isPersistent ? 'persistent' : 'transient';
    }
    this.#transaction?.add(request);
    this.confirms?.add(id, isMandatory ? `${exchange}/${routingKey}` : undefined);
    if (this.confirms === undefined) request.isOneWay = true;
    else if (content?.hasCopies === false) request.offers = failOffered;
    return { id, request };
  }

  #settle(method: number, fields: Fields): Meaning {
    const tag = fields.longLong();
    const flags = fields.octet();
    const isReject = method === methods.reject;
    const requeues = method !== methods.ack && (flags & (isReject ? 1 : 2)) !== 0;
    const settled = takeTags(this.#unacknowledged, tag, !isReject && (flags & 1) !== 0).slice(-listedMax);
    const command = method === methods.ack ? 'ack' : isReject ? 'reject' : 'nack';
    const last = settled.at(-1);
    const request = this.#around.names.head(command, last?.queue);
    // A message that is put back comes again without any fault, so that must not count as a lost ack.
    request.purpose = requeues ? 'work' : 'ack';
    request.mayWrite = true;
    request.isOneWay = true;
    const { queue = '', routingKey = '', content } = last ?? {};
    const redelivery =
      method === methods.ack ? undefined : this.#around.topology.afterReject(queue, routingKey, content, requeues);
    if (redelivery !== undefined) request.redelivery = redelivery;
    const isSingle = last !== undefined && settled.length === 1;
    request.ids = isSingle ? last.ids : settled.flatMap(({ ids }) => ids);
    request.messages = isSingle ? last.messages : settled.flatMap(({ messages }) => messages);
    this.#transaction?.add(request);
    return { id: this.#around.nextId(), request };
  }

  #ask(method: number, known: Synchronous, fields: Fields): Meaning {
    const { command, strings = 0, noWait = 0, response = method + 1 } = known;
    if (method === methods.cancel) fields.shortString();
    if (strings > 0) fields.skip(2);
    const texts = Array.from({ length: strings }, () => fields.shortString());
    const [named, consumerTag = ''] = texts;
    const flags = noWait !== 0 || method === methods.get ? fields.octet() : 0;
    const isOneWay = (flags & noWait) !== 0 || this.isClosed;
    const isNoAck = (flags & (method === methods.get ? 1 : 2)) !== 0;
    if (method === methods.queueDeclare) this.#lastDeclared = named ?? '';
    const queue = named === '' && !command.startsWith('exchange.') ? this.#lastDeclared : (named ?? '');
    const request = this.#around.names.head(command, queue);
    const answer = this.#describe(method, known, request, isNoAck);
    const id = this.#around.nextId();
    const isPassive = command.endsWith('.declare') && (flags & 1) !== 0;
    if (strings > 0 && command.includes('.') && !isPassive) request.mayWrite = true;
    if (!isPassive) this.#noteTopology(method, [queue, ...texts.slice(1)], fields);
    if (method === methods.consume && isOneWay) this.#consumers.set(consumerTag, { queue, isNoAck });
    if (isOneWay) request.isOneWay = true;
    else this.#awaited.push({ id, response, answer, queue, isNoAck });
    return { id, request };
  }

  /** `fields`: only its table of arguments is left. */
  #noteTopology(method: number, [name = '', second = '', key = '']: readonly string[], fields: Fields): void {
    const { topology } = this.#around;
    const isToExchange = method === methods.exchangeBind;
    if (method === methods.consume || method === methods.get) topology.consume(name);
    else if (method === methods.queueDeclare) topology.declareQueue(name, readTable(fields.table()));
    else if (method === methods.exchangeDeclare) topology.declareExchange(name, second, readTable(fields.table()));
    else if (method === methods.queueBind || isToExchange)
      topology.bind(second, { destination: name, isToExchange, key, table: readTable(fields.table()) });
  }

  /** Completes the head, and returns what success will mean. */
  #describe(method: number, { removes }: Synchronous, request: Head, isNoAck: boolean): ResponseSummary {
    if (this.#transaction !== undefined && (method === methods.commit || method === methods.rollback))
      return this.#transaction.end(request, method === methods.commit);
    if (removes === true || (method === methods.get && isNoAck)) {
      request.mayWrite = true;
      return applied;
    }
    if (method !== methods.get) request.purpose = 'setup';
    if (this.isClosed) return done;
    if (method === methods.confirmSelect) this.confirms ??= new Confirms();
    if (method === methods.txSelect) this.#transaction ??= new Transaction(this.#around.nextTransaction);
    return done;
  }

  #respond(command: Command): Meaning {
    const { method, fields } = command;
    const [awaited] = this.#awaited;
    if (awaited?.response !== (method === methods.getEmpty ? methods.getOk : method)) return {};
    this.#awaited.shift();
    const { id, answer, queue, isNoAck } = awaited;
    if (method === methods.getEmpty) return { id, answer: empty };
    if (method === methods.getOk) {
      const { ids, messages } = this.#delivered(awaited, command);
      return { id, answer: { ...answer, purpose: 'delivery', ids, messages } };
    }
    if (method === methods.consumeOk) this.#consumers.set(fields.shortString(), { queue, isNoAck });
    if (method === methods.queueDeclareOk) this.#lastDeclared = fields.shortString();
    if (method === methods.recoverOk) this.#unacknowledged.clear();
    return { id, answer: method === methods.commitOk ? (this.#transaction?.committed(answer) ?? answer) : answer };
  }

  #deliver(command: Command): Meaning {
    const consumer = this.#consumers.get(command.fields.shortString()) ?? { queue: '', isNoAck: false };
    const { ids, messages } = this.#delivered(consumer, command);
    const request = this.#around.names.head('deliver', consumer.queue);
    request.purpose = 'delivery';
    request.ids = ids;
    request.messages = messages;
    return { id: this.#around.nextId(), request };
  }

  #delivered({ queue, isNoAck }: Consumer, { fields, content }: Command): Delivery {
    const tag = fields.longLong();
    const isRedelivered = (fields.octet() & 1) !== 0 || content?.wasDeadLetter === true;
    const routingKey = fields.skip(fields.octet()).shortString();
    const messages = this.#around.identities.of(queue, routingKey, content, isRedelivered);
    const delivery = { queue, ids: content?.ids ?? [], messages, routingKey, content };
    if (!isNoAck) this.#unacknowledged.set(tag, delivery);
    return delivery;
  }
}
