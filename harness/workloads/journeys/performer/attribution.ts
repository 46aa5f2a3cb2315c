/**
 * Tells which effects and messages belong to which journey: those with one of its ids, and, while it was alone, those
 * without an id. A wrong answer would be a wrong verdict, so an ambiguous one is an error.
 */
import type { StandInCall } from '../../../../core/contracts/stand-ins.ts';
import { idLengths, type Subject } from '../../../../core/evidence/journeys.ts';
import type { SeenMessage } from '../messages.ts';

/** A shorter id, such as 17, can also be an amount. */
const distinctLength = 8;
/** Their numbers are no ids. */
const transportHeaders = /^(?:content-|accept|user-agent$|host$|date$|keep-alive$)/;

interface IndexedCall {
  readonly call: StandInCall;
  /** Its words, with a space before and after each. */
  readonly text: string;
  /** The journeys whose ids it carries, or the id that the stand-in gave to one of their calls. */
  readonly keys: ReadonlySet<string>;
}

const wordsOf = (text: string): readonly string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];
const spaced = (text: string): string => ` ${wordsOf(text).join(' ')} `;
/** The word under which an id is indexed. A prefix such as `ord_` is shared by all. */
const lastWordOf = (id: string): string => wordsOf(id).at(-1) ?? '';

function addTo<Value>(index: Map<string, Value[]>, key: string, value: Value): void {
  if (index.get(key)?.push(value) === undefined) index.set(key, [value]);
}

export class Attribution {
  readonly messages: SeenMessage[] = [];
  readonly unreadTopics = new Set<string>();
  readonly #calls: IndexedCall[] = [];
  readonly #keyPattern: RegExp;
  /** By key of a journey, and by word. */
  readonly #callsWith = new Map<string, IndexedCall[]>();
  readonly #messagesOf = new Map<string, SeenMessage[]>();
  readonly #callsById = new Map<string, IndexedCall[]>();
  readonly #followers = new Map<string, { readonly id: string; readonly key: string }[]>();
  readonly #followed = new Map<string, string[]>();

  constructor(idPrefix: string) {
    this.#keyPattern = new RegExp(`${idPrefix}[a-z0-9]{${idLengths.key - idLengths.prefix}}`, 'g');
  }

  learn(calls: readonly StandInCall[], messages: readonly SeenMessage[]): void {
    for (const call of calls) if (call.isEffect) this.#index(call);
    for (const message of messages) {
      this.messages.push(message);
      if (message.isUnread) this.unreadTopics.add(message.topic);
      for (const key of message.journeys) addTo(this.#messagesOf, key, message);
    }
  }

  follow(key: string, id: string): void {
    if (this.followedBy(key).includes(id)) return;
    addTo(this.#followed, key, id);
    addTo(this.#followers, lastWordOf(id), { id, key });
  }

  followedBy(key: string): readonly string[] {
    return this.#followed.get(key) ?? [];
  }

  allEffects(): readonly StandInCall[] {
    return this.#calls.map(({ call }) => call);
  }

  effectsOf(key: string, alone: Subject['alone']): readonly StandInCall[] {
    const words = [key, ...this.followedBy(key).map(lastWordOf)];
    const candidates = new Set(alone ? this.#calls : words.flatMap((word) => this.#callsWith.get(word) ?? []));
    const found: StandInCall[] = [];
    for (const indexed of candidates) {
      if (!this.#belongs(indexed, key, alone)) continue;
      found.push(indexed.call);
      for (const later of this.#callsWith.get(lastWordOf(indexed.call.id)) ?? []) candidates.add(later);
    }
    return found.sort((a, b) => a.at - b.at);
  }

  messagesOf(key: string, alone: Subject['alone']): readonly SeenMessage[] {
    if (alone === undefined) return this.#messagesOf.get(key) ?? [];
    return this.messages.filter(({ journeys, at }) => (journeys.length > 0 ? journeys.includes(key) : isIn(alone, at)));
  }

  unclaimedEffects(): readonly StandInCall[] {
    return this.#calls.flatMap((one) => (one.keys.size + this.#claims(one).length === 0 ? [one.call] : []));
  }

  #belongs(indexed: IndexedCall, key: string, alone: Subject['alone']): boolean {
    const { call, keys } = indexed;
    if (keys.size > 0) return keys.has(key);
    const claims = this.#claims(indexed);
    const distinct = claims.filter(({ id }) => id.length >= distinctLength);
    if (distinct.length > 0) return distinct.some((claim) => claim.key === key);
    const own = claims.find((claim) => claim.key === key);
    const other = claims.find((claim) => claim.key !== key);
    if (own === undefined || other === undefined) return own !== undefined || (!other && isIn(alone, call.at));
    throw new Error(
      `${call.method} ${call.path} at ${call.standIn} contains ${own.id}, which this journey follows, and ${other.id}, which another one does; follow a longer id, or let the system pass on a t.id()`,
    );
  }

  #claims(indexed: IndexedCall): readonly { readonly id: string; readonly key: string }[] {
    const { text } = indexed;
    const own = wordsOf(text).flatMap((word) => this.#followers.get(word) ?? []);
    const earlier = this.#referredTo(text).filter(({ call }) => call.at < indexed.call.at);
    return [...own.filter(({ id }) => text.includes(spaced(id))), ...earlier.flatMap((one) => this.#claims(one))];
  }

  /** A refund names only the charge, by the id that the stand-in gave it. */
  #referredTo(text: string): readonly IndexedCall[] {
    const candidates = [...new Set(wordsOf(text))].flatMap((word) => this.#callsById.get(word) ?? []);
    return candidates.filter(({ call }) => text.includes(spaced(call.id)));
  }

  #index(call: StandInCall): void {
    const headers = Object.entries(call.headers).flatMap(([name, value]) => (transportHeaders.test(name) ? [] : value));
    // Escapes of URLs and JSON would stick to the word after them.
    const named = JSON.stringify(call.countsAs?.values) ?? '';
    const text = spaced([call.path, call.body, named, ...headers].join(' ').replace(/%[2-7][0-9A-F]|\\[nrt]/gi, ' '));
    const own = text.toLowerCase().match(this.#keyPattern);
    const keys = new Set(own ?? this.#referredTo(text).flatMap((earlier) => [...earlier.keys]));
    const indexed = { call, text, keys };
    this.#calls.push(indexed);
    addTo(this.#callsById, lastWordOf(call.id), indexed);
    for (const word of keys.size > 0 ? keys : new Set(wordsOf(text))) addTo(this.#callsWith, word, indexed);
  }
}

function isIn(span: Subject['alone'], at: number): boolean {
  return span !== undefined && at >= span.from && at < span.to;
}
