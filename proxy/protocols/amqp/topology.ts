/**
 * Follows a message through RabbitMQ's exchanges and queues, as clients have declared them, to tell when a consumer
 * gets it. A queue without consumers delays a message until it expires into a dead letter exchange, and so does the
 * plugin for delayed messages. The declarations don't show a policy that does the same, nor a file of definitions.
 */
import type { Redelivery } from '../../../core/evidence/traffic.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import type { Content } from './content.ts';
import { readTable, type Table } from './table.ts';

export interface Binding {
  readonly destination: string;
  readonly isToExchange: boolean;
  readonly key: string;
  readonly table: Table;
}

interface Routed {
  readonly exchange: string;
  readonly key: string;
  readonly headers: Table;
  /** Its own `expiration`, which the broker removes from a dead letter. */
  readonly lifeMs?: number | undefined;
}

const namesMax = 1000;
/** That of a quorum queue since RabbitMQ 4. */
const usualDeliveryLimit = 20;
const none: Table = new Map();

const numberIn = (table: Table, name: string): number | undefined =>
  [Number(table.get(name))].find((value) => value >= 0);

export class Topology {
  readonly #queues = new RecentMap<string, Table>(namesMax);
  readonly #consumed = new RecentMap<string, true>(namesMax);
  readonly #exchanges = new RecentMap<string, { readonly type: string; readonly table: Table }>(namesMax);
  /** By their source. */
  readonly #bindings = new RecentMap<string, readonly Binding[]>(namesMax);
  #longestMs: number | undefined;
  /** Until then, only a message that has a delay of its own is followed. */
  #hasDeadLetters = false;

  declareQueue(name: string, table: Table): void {
    this.#queues.set(name, table);
    if (!table.has('x-dead-letter-exchange')) return;
    this.#hasDeadLetters = true;
    const lifeMs = numberIn(table, 'x-message-ttl');
    if (lifeMs !== undefined) this.#longestMs = Math.max(lifeMs, this.#longestMs ?? 0);
  }

  declareExchange(name: string, type: string, table: Table): void {
    this.#exchanges.set(name, { type, table });
  }

  /** Each client declares its bindings again when it connects. */
  bind(source: string, binding: Binding): void {
    const isSame = (one: Binding): boolean =>
      one.destination === binding.destination &&
      one.key === binding.key &&
      `${[...one.table]}` === `${[...binding.table]}`;
    const others = (this.#bindings.get(source) ?? []).filter((one) => !isSame(one));
    this.#bindings.set(source, [...others.slice(-namesMax), binding]);
  }

  consume(queue: string): void {
    this.#consumed.set(queue, true);
  }

  afterPublish(exchange: string, key: string, content: Content | undefined): Redelivery | undefined {
    const { headers, lifeMs } = content ?? {};
    if (!this.#hasDeadLetters && lifeMs === undefined && !headers?.includes('x-delay')) return undefined;
    return delayed(this.#delayMsOf({ exchange, key, headers: readTable(headers), lifeMs }, new Set()));
  }

  /** `key`: the one with which it was delivered. */
  afterReject(queue: string, key: string, content: Content | undefined, requeues: boolean): Redelivery | undefined {
    const [table, headers] = [this.#queues.get(queue) ?? none, readTable(content?.headers)];
    const usualLimit = table.get('x-queue-type') === 'quorum' ? usualDeliveryLimit : undefined;
    const limit = table.has('x-delivery-limit') ? numberIn(table, 'x-delivery-limit') : usualLimit;
    if (requeues && (headers.get('x-delivery-count') ?? 0) !== limit) return undefined;
    if (table.has('x-dead-letter-exchange')) return delayed(this.#deadLetterMsOf(table, { key, headers }, new Set()));
    // A policy may still name such an exchange, and lead to any of the queues that delay.
    return delayed(this.#longestMs) ?? (requeues ? { inMs: 0, left: 0 } : undefined);
  }

  /** Until the last of its copies has stopped waiting. `passed`: exchanges and dead letters may form a cycle. */
  #delayMsOf(message: Routed, passed: Set<string>): number {
    const { exchange, key, headers } = message;
    if (passed.has(`${exchange}/${key}`)) return 0;
    passed.add(`${exchange}/${key}`);
    const { type, table = none } = this.#exchanges.get(exchange) ?? {};
    const mayDelay = exchange !== '' && (type ?? 'x-delayed-message') === 'x-delayed-message';
    const bindings = this.#bindings.get(exchange);
    // That is how the default exchange routes, and the best guess for one whose bindings were not seen.
    const onwardMs = bindings
      ?.filter((one) =>
        routes(String(table.get('x-delayed-type') ?? type ?? exchange.replace(/^amq\./, '')), one, message),
      )
      .map(({ destination, isToExchange }) =>
        isToExchange
          ? this.#delayMsOf({ ...message, exchange: destination }, passed)
          : this.#waitMsIn(destination, message, passed),
      ) ?? [this.#waitMsIn(key, message, passed)];
    return ((mayDelay && numberIn(headers, 'x-delay')) || 0) + Math.max(0, ...onwardMs);
  }

  #waitMsIn(queue: string, message: Routed, passed: Set<string>): number {
    if (this.#consumed.get(queue)) return 0;
    const table = this.#queues.get(queue);
    // Nothing is known of that queue, so the message's own time may well be a delay.
    if (table === undefined) return message.lifeMs ?? 0;
    const lifeMs = Math.min(...[numberIn(table, 'x-message-ttl'), message.lifeMs].filter((ms) => ms !== undefined));
    const expires = Number.isFinite(lifeMs) && table.has('x-dead-letter-exchange');
    return expires ? lifeMs + this.#deadLetterMsOf(table, message, passed) : 0;
  }

  #deadLetterMsOf(ofQueue: Table, { key, headers }: Pick<Routed, 'key' | 'headers'>, passed: Set<string>): number {
    const exchange = String(ofQueue.get('x-dead-letter-exchange'));
    return this.#delayMsOf({ exchange, key: String(ofQueue.get('x-dead-letter-routing-key') ?? key), headers }, passed);
  }
}

const delayed = (inMs: number | undefined): Redelivery | undefined => (inMs ? { inMs, isUncertain: true } : undefined);

/** An exchange of a type that isn't known may route to any of its bindings. */
function routes(type: string, binding: Binding, { key, headers }: Routed): boolean {
  if (type === 'direct') return binding.key === key;
  if (type === 'topic') return matchesTopic(binding.key.split('.'), key.split('.'));
  if (type !== 'headers') return true;
  const found = [...binding.table].flatMap(([name, value]) =>
    name.startsWith('x-') ? [] : headers.get(name) === value,
  );
  return String(binding.table.get('x-match')).startsWith('any') ? found.includes(true) : !found.includes(false);
}

/** `*` stands for one word, and `#` for any number of them. */
function matchesTopic(pattern: readonly string[], words: readonly string[]): boolean {
  // By a count of words: does the pattern so far match that many?
  let matches = [true, ...words.map(() => false)];
  for (const part of pattern) {
    const [before, first] = [matches, matches.indexOf(true)];
    matches = before.map((_, count) =>
      part === '#'
        ? first !== -1 && count >= first
        : before[count - 1] === true && ['*', words[count - 1]].includes(part),
    );
  }
  return matches.at(-1) === true;
}

export const createTopology = (): Topology => new Topology();
