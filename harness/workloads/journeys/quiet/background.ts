/**
 * Tells work from background traffic. What the idle system sends is background, with the response that it got then: a
 * `DELETE outbox` is a poll until it deletes a row, and a script until it returns a job. What recurs and finds nothing
 * is a poller.
 */

import type { RequestView } from '../../../../core/contracts/links.ts';
import type { RequestFacts, TrafficRecord } from '../../../../core/evidence/index.ts';
import { addAll, type Collections } from '../../../../core/util/add-all.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';

import { beginsLike, clients } from '../../../../nemesis/index.ts';
import { masked } from '../../../../proxy/index.ts';
import { Pollers } from './pollers.ts';

export type SeenRequest = TrafficRecord | RequestView;

export type BackgroundLessons = Collections<'seen' | 'signatures' | 'polls' | 'pollers'>;

interface Recurring {
  count: number;
  /** Nanoseconds. */
  lastAt: number;
  longestGap: number;
  /** Absent: it changes something, or blocks. */
  readonly poll?: TrafficRecord | undefined;
}

/** Requests that follow each other more closely are one round, such as a write to each replica. */
const roundNs = 20e6;
/** A long poll is answered as soon as there is work, so the harness need not wait for the next. */
export const longPollNs = 200e6;

export const edgeOf = (request: SeenRequest): RequestView['edge'] => ('from' in request ? request : request.edge);

/** A path such as `/registers/:id` says little. The target's `classify` knows better, unless its key is a mere id. */
export function requestName({ protocol, kind, key, name, method }: SeenRequest): string {
  const object = protocol === 'http1' && key !== undefined ? masked(key, '/', '*').text : '*';
  return kind === undefined || object === '*' ? (name ?? method) : `${kind} ${object}`;
}

/** The name of a script of Redis has `EVAL`, however it was sent. But flags and files of users may say `EVALSHA`. */
export const withOneNameForScripts = (name: string): string => name.replace(/(?<=^|[ (])EVALSHA/g, 'EVAL');

/** May it have changed anything? */
export const isChange = ({ effect = 'none', purpose }: TrafficRecord): boolean =>
  effect !== 'none' || purpose === 'delivery';

export class Background {
  readonly pollers: Pollers;
  readonly #roleOf: (node: string) => string;
  readonly #declared: readonly string[];
  /** By signature and effect. */
  readonly #seen = new Map<string, Recurring>();
  readonly #signatures = new Set<string>();
  readonly #polls = new Set<string>();
  /** By table: how many more requests of the idle system have deleted rows than have inserted some. */
  readonly #deletions = new Map<string, number>();
  #isLearning = true;

  /** `declared`: how the names of further background requests begin. */
  constructor(roleOf: (node: string) => string, declared: readonly string[]) {
    this.#roleOf = roleOf;
    this.#declared = declared;
    this.pollers = new Pollers(roleOf);
  }

  /** Something has come only once so far, so its period is unknown. */
  get isUnsure(): boolean {
    return [...this.#seen.values()].some(({ count }) => count === 1);
  }

  /** The longest time between two equal requests of the idle system. It is infinite if one comes too rarely to tell. */
  get slowestMs(): number {
    const gaps = [...this.#seen.values()].map(({ longestGap }) => msOf(longestGap));
    return this.isUnsure ? Number.POSITIVE_INFINITY : Math.max(0, ...gaps);
  }

  /** The names of the requests that the idle system sends, and that find nothing. */
  get polls(): readonly string[] {
    return [...this.#polls];
  }

  /** Does this role change something even when idle, as a leader does that renews its lease? */
  writesWhenIdle(role: string): boolean {
    return [...this.#seen.keys()].some((key) => key.startsWith(`${role} → `) && !/ (?:none|empty)$/.test(key));
  }

  /** The tables from which the idle system keeps deleting rows, and which it doesn't refill. */
  get drained(): readonly string[] {
    return [...this.#deletions].flatMap(([table, count]) => (count > 1 ? table : []));
  }

  /** `waiting`: what is in flight in the idle system. */
  stopLearning(waiting: readonly RequestView[]): void {
    this.#isLearning = false;
    for (const request of waiting) this.#signatures.add(this.signatureOf(request));
    // A change that came once was the tail of the start.
    for (const [key, { count }] of this.#seen) if (count === 1 && !/ (?:none|empty)$/.test(key)) this.#seen.delete(key);
    for (const [key, { poll, count, lastAt, longestGap }] of this.#seen)
      if (poll !== undefined && count > 1) this.pollers.add(key, { ...poll, receivedAt: lastAt }, longestGap);
  }

  /** Takes these for background, which come too rarely to be waited for. */
  addRare(requests: readonly SeenRequest[]): void {
    for (const request of requests) {
      this.#signatures.add(this.signatureOf(request));
      if ('outcome' in request && !this.isUsual(request))
        this.#seen.set(this.keyOf(request), { count: 1, lastAt: 0, longestGap: 0 });
    }
  }

  /** As plain data. */
  get lessons(): BackgroundLessons {
    return structuredClone(this.#known);
  }

  /**
   * In place of its own, since what falls into the idle seconds differs from start to start, and decides what a seam
   * is. Returns the function that undoes this.
   */
  adopt(lessons: BackgroundLessons): () => void {
    const own = this.lessons;
    const put = (given: BackgroundLessons): void => {
      for (const collection of Object.values(this.#known)) collection.clear();
      addAll(this.#known, structuredClone(given));
      this.pollers.beginAnew();
    };
    put(lessons);
    return () => put(own);
  }

  get #known(): BackgroundLessons {
    return { seen: this.#seen, signatures: this.#signatures, polls: this.#polls, pollers: this.pollers.all };
  }

  /** The harness causes such a read itself, again and again. */
  addOwn(record: TrafficRecord): void {
    if (!isChange(record)) this.#signatures.add(this.signatureOf(record));
  }

  add(record: TrafficRecord): void {
    const { purpose, receivedAt, endedAt, name = '' } = record;
    // Of idle requests, those that name a table or a queue are polls. The others are heartbeats.
    const isPoll = purpose !== 'idle' || /^(?!GET |HEAD |POST |Heartbeat )\S+ \S/.test(name);
    if (purpose === 'setup' || !isPoll) return;
    const key = this.keyOf(record);
    const known = this.#seen.get(key);
    if (known === undefined || record.outcome !== 'completed') this.pollers.markFed(record);
    if (record.outcome !== 'completed') return;
    // A consumer group may need longer to form than the idle system is watched. From then on, a poll is always open.
    if (purpose === 'idle' && endedAt - receivedAt >= longPollNs) this.#signatures.add(this.signatureOf(record));
    if (this.#isLearning && isChange(record)) this.#countDeletion(name);
    if (known !== undefined) {
      this.pollers.markRound(key, record);
      if (this.#isLearning && receivedAt - known.lastAt > roundNs) {
        known.count += 1;
        known.longestGap = Math.max(known.longestGap, receivedAt - known.lastAt);
      }
      if (!this.#isLearning || known.count > 1) known.lastAt = receivedAt;
    } else if (this.#isLearning) {
      const isPoller = (!isChange(record) || record.isEmpty === true) && endedAt - receivedAt < longPollNs;
      if (!isChange(record) || record.isEmpty === true) this.#polls.add(requestName(record));
      this.#seen.set(key, { count: 1, lastAt: receivedAt, longestGap: 0, poll: isPoller ? record : undefined });
      this.#signatures.add(this.signatureOf(record));
    }
  }

  #countDeletion(name: string): void {
    const [, deletes, table] = /^(?:(DELETE)|INSERT) ([^\s,]+)/i.exec(name) ?? [];
    if (table !== undefined) this.#deletions.set(table, (this.#deletions.get(table) ?? 0) + (deletes ? 1 : -1));
  }

  /** Before its response: does the idle system send such a request too? */
  mayInclude(request: SeenRequest): boolean {
    if (request.purpose === 'idle' || request.purpose === 'setup' || this.#isDeclared(request)) return true;
    return edgeOf(request).from !== clients && this.#signatures.has(this.signatureOf(request));
  }

  includes(record: TrafficRecord): boolean {
    if (this.#isLearning || record.purpose === 'idle' || record.purpose === 'setup') return true;
    if (this.#isDeclared(record)) return true;
    if (record.journeys !== undefined || !this.mayInclude(record)) return false;
    return !isChange(record) || this.isUsual(record);
  }

  /** Does the idle system get such a response too? */
  isUsual(record: SeenRequest & RequestFacts): boolean {
    return this.#seen.has(this.keyOf(record));
  }

  /** Does the idle system send it, and find nothing? */
  isPoll(request: SeenRequest): boolean {
    return request.purpose === 'work' && this.#seen.has(`${this.signatureOf(request)} empty`);
  }

  /** If this is a poll that has found work: how often the idle system sends it, in nanoseconds, or 0 if rarely. */
  periodOfFruitful(record: TrafficRecord): number | undefined {
    const idle = this.#seen.get(`${this.signatureOf(record)} empty`);
    return idle === undefined || this.isUsual(record) ? undefined : idle.longestGap;
  }

  #isDeclared(request: SeenRequest): boolean {
    return this.#declared.some(
      (pattern) => beginsLike(requestName(request), pattern) || beginsLike(request.alias ?? '', pattern),
    );
  }

  /** Its link, and its text or script without values. */
  signatureOf(request: SeenRequest): string {
    const { from, to } = edgeOf(request);
    return `${this.#roleOf(from)} → ${this.#roleOf(to)} ${requestName(request)}\n${request.shape ?? ''}`;
  }

  /** With the kind of its response. */
  keyOf(record: SeenRequest & RequestFacts): string {
    const { purpose, isEmpty, effect = 'none' } = record;
    return `${this.signatureOf(record)} ${purpose === 'delivery' ? purpose : isEmpty ? 'empty' : effect}`;
  }
}
