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
import { OwnReads } from './own-reads.ts';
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
const pollMs = 10;
const pendingPollMs = 100;

const describe = (request: SeenRequest): string =>
  `${edgeOf(request).from} → ${edgeOf(request).to} ${requestName(request)}`;

export class Activity {
  readonly background: Background;
  readonly ownReads: OwnReads;
  readonly #options: ActivityOptions;
  readonly #unfinished: Unfinished;
  readonly #groups = new FormingGroups();
  /** When the last request of work ended, also one that only read. */
  #workAt = 0;
  #changedAt = 0;
  /** Unlike `#changedAt`, this counts echoes, writes during the harness's own reads, and unreadable requests. */
  #writtenAt = 0;
  #lastChange: TrafficRecord | undefined;
  #isAskingForWork = false;
  /** When the pollers were first found to have come round after the last work. */
  readonly #polledAt: Record<WhichPollers, number> = { all: -1, fed: -1, opaque: -1 };

  constructor(options: ActivityOptions) {
    this.#options = options;
    this.background = new Background(options.roleOf, options.declared);
    this.ownReads = new OwnReads(options);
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
    this.#isAskingForWork = true;
    await pendingWork();
    this.#isAskingForWork = false;
  }

  /** Something has happened that no proxy saw, such as a restart. */
  markChanged(): void {
    this.#workAt = this.#changedAt = this.#options.now();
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
    const busyInTraffic = (): Busy | undefined => {
      const isUnwritten = mayBeReadOnly && polledAt > this.#writtenAt;
      return this.#havePollersComeRound(isUnwritten ? 'opaque' : pollers)
        ? work(this.#openWork(clientsMayWait))
        : this.ongoing;
    };
    for (;;) {
      const seen = busyInTraffic();
      // New traffic may come while a service is asked.
      const busy = seen ?? work(await pendingWork()) ?? busyInTraffic();
      if (busy === undefined || signal.aborted || now() >= until) return busy;
      if (seen === undefined) await whilePending?.();
      await sleep(seen === undefined ? pendingPollMs : pollMs);
    }
  }

  /** Since the last work, and with a calm moment after that. */
  #havePollersComeRound(pollers: WhichPollers): boolean {
    const now = this.#options.now();
    if (this.background.pollers.awaitsOne(pollers, this.#workAt, now)) return false;
    if (this.#polledAt[pollers] < this.#workAt) this.#polledAt[pollers] = now;
    // Even a poll without rows may be only the first of its round. What follows it tells whether there was work.
    return now - this.#polledAt[pollers] >= calmNs;
  }

  /** In words: a consumer group that forms, a request without a response, or an open transaction or delivery. */
  #openWork(clientsMayWait: boolean): string | undefined {
    const { plane, horizonMs } = this.#options;
    const [now, patienceNs] = [this.#options.now(), horizonMs * 1e6];
    const inFlight = plane.inFlight();
    const forming = this.#groups.first(inFlight);
    if (forming !== undefined) return forming;
    const unanswered = inFlight
      .filter(({ edge }) => !clientsMayWait || edge.from !== clients)
      .filter(({ isPoll, receivedAt }) => isPoll !== true || now - receivedAt < longPollNs)
      .find((one) => now - one.receivedAt < patienceNs && !this.background.mayInclude(one));
    return unanswered ? `${describe(unanswered)} has no response yet` : this.#unfinished.first(now, patienceNs);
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
    if (this.#isAskingForWork) this.background.addOwn(record);
    this.background.add(record);
    if (this.#groups.add(record)) this.markChanged();
    const isWork = !this.background.includes(record) && !this.#isPollThatRanOut(record);
    this.#unfinished.add(record, isWork);
    if (isWork) this.#addWork(record);
  }

  #addWork(record: TrafficRecord): void {
    const { from, effect, outcome, endedAt } = record;
    if (isChange(record) || effect === undefined) this.#writtenAt = endedAt;
    if (from === clients) this.ownReads.noteCustomer();
    const isProgress = isChange(record) && !this.ownReads.noteChange(this.background.keyOf(record), endedAt);
    if (this.ownReads.areUnderWay) return;
    if (isProgress || outcome === 'dropped') {
      this.#changedAt = endedAt;
      this.#lastChange = record;
    }
    if (endedAt - this.#changedAt < readsAloneNs) this.#workAt = endedAt;
  }
}
