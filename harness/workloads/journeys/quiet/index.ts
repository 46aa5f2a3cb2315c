/**
 * Decides from the traffic whether a system is *quiet*: no work in flight or in the last 150 ms, no open transaction
 * or unacknowledged delivery, and every poller has come round empty since. Quiet is not done: a timer may still fire.
 * So only the *horizon*, a time without any change, shows that something will never happen.
 */

import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import type { Busy } from '../../../../core/evidence/steps.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { ProxyPlane } from '../../../../proxy/index.ts';
import { Background, edgeOf, isChange, longPollNs, requestName, type SeenRequest } from './background.ts';
import { FormingGroups } from './forming-groups.ts';
import type { WhichPollers } from './pollers.ts';
import { Unfinished } from './unfinished.ts';

export interface ActivityOptions {
  readonly plane: Pick<ProxyPlane, 'onTraffic' | 'inFlight' | 'isConnected'>;
  /** Nanoseconds. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly roleOf: (node: string) => string;
  /** `background` of the target. */
  readonly declared: readonly string[];
  readonly horizonMs: number;
  /** Work that the traffic doesn't show. */
  readonly pendingWork: () => Promise<string | undefined>;
}

export interface Waiting {
  readonly clientsMayWait?: boolean;
  /** Default: `all`. */
  readonly pollers?: WhichPollers;
  /** If nothing was written since all pollers last came round, those that poll a store are not waited for again. */
  readonly mayBeReadOnly?: boolean;
  /** Is called while the traffic is quiet, and work is pending all the same. */
  readonly whilePending?: (() => Promise<unknown>) | undefined;
}

const work = (text: string | undefined): Busy | undefined => (text === undefined ? undefined : { kind: 'work', text });

const calmNs = 150e6;
/** Reads that go on for longer after the last change are a poller that has begun late. */
const readsAloneNs = 2e9;
const idleWatchMs = { least: 1200, most: 4000, step: 100 };
/** A change that comes so soon after a read is learned as its echo. Later on, a busy machine may delay that. */
const echoNs = { learned: 500e6, known: 1500e6 };
const pollMs = 10;
const pendingPollMs = 100;

const describe = (request: SeenRequest): string =>
  `${edgeOf(request).from} → ${edgeOf(request).to} ${requestName(request)}`;

export class Activity {
  readonly background: Background;
  readonly #options: ActivityOptions;
  readonly #unfinished: Unfinished;
  readonly #groups = new FormingGroups();
  #workAt = 0;
  #changedAt = 0;
  /** Unlike `#changedAt`, this counts echoes, writes during the harness's own reads, and unreadable requests. */
  #writtenAt = 0;
  #lastChange: TrafficRecord | undefined;
  #ownReads = 0;
  #readAt: number | undefined;
  #changesWhileReading = 0;
  /**
   * By `Background.keyOf`: the changes that follow a plain read, such as a line in a log of requests, with their delay.
   */
  readonly #echoes = new Map<string, number>();
  #learnsEchoes = false;
  #learnsOwnReads = false;
  /** When the pollers were first found to have come round after the last work. */
  readonly #polledAt: Record<WhichPollers, number> = { all: -1, fed: -1, opaque: -1 };

  constructor(options: ActivityOptions) {
    this.#options = options;
    this.background = new Background(options.roleOf, options.declared);
    this.#unfinished = new Unfinished(options.plane.isConnected);
    options.plane.onTraffic((record) => this.#add(record));
  }

  /** When work last changed anything. */
  get changedAt(): number {
    return this.#changedAt;
  }

  /** For a system that keeps changing. */
  get ongoing(): Busy {
    const last = this.#lastChange;
    if (last === undefined) return { kind: 'work', text: 'requests kept coming' };
    const { journeys, messages, purpose, outcome, status = 0 } = last;
    // To hand a message back names no customer, but it is no housekeeping either.
    const mayBeBackground =
      (journeys ?? messages) === undefined && purpose === 'work' && outcome === 'completed' && status < 400;
    return {
      kind: mayBeBackground ? 'maybe-background' : 'work',
      text: `${describe(last)} kept coming; if that is no work of a customer, add background: ['${requestName(last)}'] to the target`,
    };
  }

  /** Must come before anything else. */
  async watchIdle(): Promise<void> {
    const { sleep, plane, pendingWork } = this.#options;
    const { least, most, step } = idleWatchMs;
    for (let ms = 0; ms < least || (ms < most && this.background.isUnsure); ms += step) await sleep(step);
    this.background.stopLearning(plane.inFlight());
    // To ask a service for its pending work makes it read, and that must not look like more work.
    this.#learnsOwnReads = true;
    await pendingWork();
    this.#learnsOwnReads = false;
  }

  /** Something has happened that no proxy saw, such as a restart. */
  markChanged(): void {
    this.#workAt = this.#changedAt = this.#options.now();
  }

  /** A read of a check can itself make a service write, to a session for example. That is no progress. */
  async whileReading<Result>(read: () => Promise<Result>): Promise<Result> {
    this.#ownReads += 1;
    return read().finally(() => {
      this.#ownReads -= 1;
      this.#readAt = this.#options.now();
    });
  }

  get hasOwnReads(): boolean {
    return this.#readAt !== undefined;
  }

  /** How many requests have changed something during the harness's own reads, and were no known echo. */
  get changesWhileReading(): number {
    return this.#changesWhileReading;
  }

  /**
   * `read` must do nothing but read in a calm system, and wait. The changes that follow its reads are no progress from
   * then on. Otherwise a check that is asked again and again would keep the horizon from ever ending.
   */
  async learnEchoes(read: () => Promise<unknown>): Promise<void> {
    this.#learnsEchoes = true;
    await read().finally(() => {
      this.#learnsEchoes = false;
    });
  }

  /** Waits for the echoes of the last read: twice as long as they took while they were learned. */
  async outlastEchoes(): Promise<void> {
    const { now, sleep } = this.#options;
    const leftNs = (this.#readAt ?? 0) + 2 * Math.max(0, ...this.#echoes.values()) - now();
    if (leftNs > 0) await sleep(leftNs / 1e6);
  }

  /** Resolves with `undefined` once the system is quiet, or with what keeps it busy after `limitMs`. */
  async untilQuiet(
    limitMs: number,
    signal: AbortSignal,
    { clientsMayWait = false, pollers = 'all', mayBeReadOnly = false, whilePending }: Waiting = {},
  ): Promise<Busy | undefined> {
    const { now, sleep, pendingWork } = this.#options;
    const until = now() + limitMs * 1e6;
    const polledAt = this.#polledAt.all;
    const awaited = (): WhichPollers => (mayBeReadOnly && polledAt > this.#writtenAt ? 'opaque' : pollers);
    for (;;) {
      const seen = this.#busyWith(clientsMayWait, awaited());
      const busy = seen ?? work(await pendingWork()) ?? this.#busyWith(clientsMayWait, awaited());
      if (busy === undefined || signal.aborted || now() >= until) return busy;
      if (seen === undefined) await whilePending?.();
      await sleep(seen === undefined ? pendingPollMs : pollMs);
    }
  }

  #busyWith(clientsMayWait: boolean, pollers: WhichPollers): Busy | undefined {
    const { plane, horizonMs } = this.#options;
    const [now, patienceNs] = [this.#options.now(), horizonMs * 1e6];
    const awaitsPoller = this.background.pollers.awaitsOne(pollers, this.#workAt, now);
    // Even a poll without rows may be only the first of its round. What follows it tells whether there was work.
    if (!awaitsPoller && this.#polledAt[pollers] < this.#workAt) this.#polledAt[pollers] = now;
    if (awaitsPoller || now - this.#polledAt[pollers] < calmNs) return this.ongoing;
    const inFlight = plane.inFlight();
    const forming = this.#groups.first(inFlight);
    if (forming !== undefined) return work(forming);
    const open = inFlight
      .filter(({ edge }) => !clientsMayWait || edge.from !== clients)
      .filter(({ isPoll, receivedAt }) => isPoll !== true || now - receivedAt < longPollNs)
      .find((one) => now - one.receivedAt < patienceNs && !this.background.mayInclude(one));
    return work(open === undefined ? this.#unfinished.first(now, patienceNs) : `${describe(open)} has no response yet`);
  }

  #isEcho(record: TrafficRecord): boolean {
    if (this.#readAt === undefined && this.#ownReads === 0) return false;
    const delayNs = this.#ownReads > 0 ? 0 : record.endedAt - (this.#readAt ?? 0);
    const key = this.background.keyOf(record);
    if (!this.#learnsEchoes) return delayNs < echoNs.known && this.#echoes.has(key);
    if (delayNs < echoNs.learned) this.#echoes.set(key, Math.max(delayNs, this.#echoes.get(key) ?? 0));
    return false;
  }

  /**
   * The idle system is watched for one horizon. So the response to a poll that blocks for longer was never learned, and
   * would count as work each time. If it does bring work, that shows in its ids or in the requests that follow.
   */
  #isPollThatRanOut(record: TrafficRecord): boolean {
    const { journeys, returned, messages, purpose, outcome, effect, receivedAt, endedAt } = record;
    const isBlank = (journeys ?? returned ?? messages) === undefined && purpose === 'work' && effect === 'unknown';
    const isLong = outcome === 'completed' && endedAt - receivedAt > this.#options.horizonMs * 1e6;
    return isBlank && isLong && this.background.mayInclude(record);
  }

  #add(record: TrafficRecord): void {
    if (this.#learnsOwnReads) this.background.addOwn(record);
    this.background.add(record);
    if (this.#groups.add(record)) this.markChanged();
    const isWork = !this.background.includes(record) && !this.#isPollThatRanOut(record);
    this.#unfinished.add(record, isWork);
    if (!isWork) return;
    if (isChange(record) || record.effect === undefined) this.#writtenAt = record.endedAt;
    // What changes after the next customer's request is that customer's work.
    if (record.from === clients && this.#readAt !== undefined) this.#readAt = Number.NEGATIVE_INFINITY;
    const isEcho = isChange(record) && this.#isEcho(record);
    if (this.#ownReads > 0) {
      if (isChange(record) && !isEcho) this.#changesWhileReading += 1;
      return;
    }
    if ((isChange(record) && !isEcho) || record.outcome === 'dropped') {
      this.#changedAt = record.endedAt;
      this.#lastChange = record;
    }
    if (record.endedAt - this.#changedAt < readsAloneNs) this.#workAt = record.endedAt;
  }
}
