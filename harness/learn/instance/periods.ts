/**
 * Watches for background jobs during the whole run, beside the trials. The watch of the idle system lasts only one
 * horizon, so it can't know the period of a job that runs once a minute.
 */
import type { RequestView } from '../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { hasFailed } from '../../../core/evidence/storm.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import { onlyFramesTransaction, type PeriodicJob } from '../../plan/index.ts';
import type { RunningSystem } from './running-system.ts';

/** The requests with one signature that one process has sent for no customer. */
interface Series {
  readonly signature: string;
  /** When the process began, or the watch. */
  readonly lifeFrom: number;
  readonly firstAt: number;
  /** The first has not directly followed a failure of its node, or work for a customer. */
  readonly isUnprompted: boolean;
  last: TrafficRecord;
  /** The latest such request, also for a customer, and whatever it has found. */
  sentAt: number;
  /** The first since the last customer or fault. */
  calmFrom: number;
  rounds: number;
  gapMs: number;
  /** 0 until two gaps were equal. */
  periodMs: number;
  /** How often a gap was equal to the one before. */
  equalGaps: number;
  /** The longest gap while there was no customer and no fault. 0 until it has recurred then. */
  idleGapMs: number;
}

/** Requests that follow each other more closely belong to one run of a job. */
const roundMs = 1000;
/** Two gaps of a timer differ by at most this share. A request that faults cause is hardly ever so regular. */
const jitter = 0.05;
/** A slow timer may fire only twice in a run. Its one gap is a round number, which that of two faults seldom is. */
const slowTimerMs = { least: 10_000, step: 5000, off: 150 };
/** A process may take so long to set its timers. */
const startMs = 10_000;
/** A restart may take so much longer than the first start. */
const slackMs = 5000;
/** A request that comes so soon after another of its node is part of the same work. */
const promptMs = 50;
/** A call that has been open for longer is not what makes its node send a request. */
const callMs = 3000;

/** It is idle, and a round of its job all the same. The empty statement is a pool's ping. */
const isEmptyClaim = ({ isEmpty, name = '' }: TrafficRecord): boolean =>
  isEmpty === true && name !== 'EMPTY' && !onlyFramesTransaction(name);

/** `undefined`: customers or faults may have caused its requests, or a start. */
function everyMsOf({ lifeFrom, firstAt, rounds, gapMs, periodMs, idleGapMs }: Series): number | undefined {
  if (idleGapMs > 0) return idleGapMs;
  const { least, step, off } = slowTimerMs;
  const isRound = rounds === 2 && gapMs + off >= least && (gapMs + off) % step <= 2 * off;
  const ms = periodMs || (isRound ? gapMs : 0);
  // A timer fires within its first period.
  return ms > 0 && msOf(firstAt - lifeFrom) <= ms + startMs ? ms : undefined;
}

export class Periods {
  readonly #system: RunningSystem;
  readonly #beganAt: number;
  readonly #series = new Map<string, Series>();
  /** The signatures of the requests that have come at least once while their node was serving no call. */
  readonly #uncalled = new Set<string>();
  #disturbedAt = 0;
  /** The same by node. */
  readonly #promptedAt = new Map<string, number>();

  constructor(system: RunningSystem) {
    this.#system = system;
    this.#beganAt = system.clock.now();
    system.plane.onTraffic((record) => this.#add(record));
  }

  #add(record: TrafficRecord): void {
    const { from, journeys, purpose, receivedAt, endedAt } = record;
    const isOfCustomer = journeys !== undefined || from === clients;
    const isFailure = purpose === 'work' && hasFailed(record);
    if (isOfCustomer || isFailure) this.#disturbedAt = endedAt;
    if (isOfCustomer || isFailure) this.#promptedAt.set(from, endedAt);
    // A consumer may hand a failed message back at a steady pace, but only a delivery makes it do so.
    if ((purpose !== 'work' && purpose !== 'idle') || record.messages?.length) return;
    const signature = this.#system.settler.activity.background.signatureOf(record);
    // A timer begins anew with its process.
    const lifeFrom = this.#lifeFrom(from);
    const key = `${from} ${lifeFrom} ${signature}`;
    const known = this.#series.get(key);
    if (known !== undefined) known.sentAt = receivedAt;
    if (isOfCustomer || (purpose === 'idle' && !isEmptyClaim(record))) return;
    if (!this.#uncalled.has(signature) && !this.#isServing(record)) this.#uncalled.add(signature);
    const series = known ?? {
      ...{ signature, lifeFrom, firstAt: receivedAt, sentAt: receivedAt, calmFrom: receivedAt, last: record },
      isUnprompted: msOf(receivedAt - (this.#promptedAt.get(from) ?? 0)) > promptMs,
      ...{ rounds: 1, gapMs: 0, periodMs: 0, equalGaps: 0, idleGapMs: 0 },
    };
    const gapMs = msOf(receivedAt - series.last.receivedAt);
    if (gapMs >= roundMs) {
      if (Math.abs(gapMs - series.gapMs) <= jitter * gapMs) {
        series.periodMs = gapMs;
        series.equalGaps += 1;
      }
      series.gapMs = gapMs;
      series.rounds += 1;
    }
    if (series.calmFrom <= this.#disturbedAt) series.calmFrom = receivedAt;
    if (msOf(receivedAt - series.calmFrom) >= roundMs) series.idleGapMs = Math.max(series.idleGapMs, gapMs);
    series.last = record;
    this.#series.set(key, series);
  }

  /** Has its node just been called? A stream or a long poll is always open, and explains nothing. */
  #isServing({ from, receivedAt }: TrafficRecord): boolean {
    const isRecentCall = (call: RequestView): boolean =>
      call.edge.to === from && call.purpose === 'work' && msOf(receivedAt - call.receivedAt) < callMs;
    return this.#system.plane.inFlight().some(isRecentCall);
  }

  /**
   * Faults cause calls at equal gaps now and then, and on a busy node each round of a timer may meet a call. Only the
   * next round tells them apart, and `unsureForMs` waits for it.
   */
  #isInDoubt({ signature, idleGapMs, equalGaps, rounds }: Series): boolean {
    return idleGapMs === 0 && !this.#uncalled.has(signature) && (equalGaps < 2 || 2 * equalGaps < rounds - 2);
  }

  #lifeFrom(node: string): number {
    return this.#system.ends.findLast((end) => end.node === node)?.at ?? this.#beganAt;
  }

  /** It has not stopped, unless with its process. */
  #goesOn({ lifeFrom, last }: Series, everyMs: number): boolean {
    const { ends, clock } = this.#system;
    const until = ends.find(({ node, at }) => node === last.from && at > lifeFrom)?.at ?? clock.now();
    return msOf(until - last.endedAt) <= 2 * everyMs + roundMs;
  }

  #ofRunningNodes(signature: string): readonly Series[] {
    return [...this.#series.values()].filter(
      (one) => one.signature === signature && one.lifeFrom === this.#lifeFrom(one.last.from),
    );
  }

  /** `ofCustomers`: the signatures of the requests that come for each customer, and so at the pace of the trials. */
  longestMs(ofCustomers: ReadonlySet<string>): number {
    const counts = (one: Series): boolean =>
      !ofCustomers.has(one.signature) &&
      !(this.#isInDoubt(one) && this.#dueWithinMs(one, one.periodMs, this.#bootMs) === 0);
    return maxOf([0, ...this.#series.values().map((one) => (counts(one) ? one.periodMs : 0))]);
  }

  /** Those that have been seen so far. Each node that runs one has an entry. */
  jobs(withDoubted = false): readonly (PeriodicJob & { readonly record: TrafficRecord })[] {
    return [...this.#series.values()].flatMap((series) => {
      const { signature, last: record } = series;
      const everyMs = everyMsOf(series);
      const isJob = everyMs !== undefined && this.#goesOn(series, everyMs) && (withDoubted || !this.#isInDoubt(series));
      return isJob ? { signature, everyMs, record } : [];
    });
  }

  /**
   * A request that has come once, long after the start of its process, may be the first round of a slow timer. Kills
   * can keep that from ever firing twice. Returns how much longer it takes to tell, for periods up to `everyMsMax`. The
   * same for one whose period is in doubt.
   */
  unsureForMs(ofCustomers: ReadonlySet<string>, everyMsMax: number): number {
    const { startedAt } = this.#system;
    const isSettled = ({ rounds, firstAt, lifeFrom, isUnprompted }: Series): boolean =>
      rounds > 1 || !isUnprompted || msOf(firstAt - lifeFrom) <= startMs;
    const settled = new Set(this.#series.values().flatMap((one) => (isSettled(one) ? [one.signature] : [])));
    const times = this.#series.values().map((series) => {
      const { signature, lifeFrom, firstAt } = series;
      if (ofCustomers.has(signature)) return 0;
      const doubtedMs = this.#isInDoubt(series) ? everyMsOf(series) : undefined;
      if (doubtedMs !== undefined) return this.#dueWithinMs(series, doubtedMs, this.#bootMs);
      const everyMs = msOf(firstAt - (lifeFrom === this.#beganAt ? startedAt : lifeFrom));
      return everyMs > everyMsMax || settled.has(signature) ? 0 : this.#dueWithinMs(series, everyMs);
    });
    return maxOf([0, ...times]);
  }

  /** A process sets its timers so long after the end of the one before, at most. */
  get #bootMs(): number {
    return startMs + msOf(this.#beganAt - this.#system.startedAt);
  }

  /** If it were a timer with that period. 0: some process of its node has been silent for too long. */
  #dueWithinMs({ signature, last }: Series, everyMs: number, bootMs = 0): number {
    const { ends, clock } = this.#system;
    const lives = [this.#beganAt, ...ends.flatMap(({ node, at }) => (node === last.from ? at : []))];
    const overdueMs = lives.map((from, at) => {
      const latest = this.#series.get(`${last.from} ${from} ${signature}`)?.last.receivedAt ?? from + nsOf(bootMs);
      return msOf((lives[at + 1] ?? clock.now()) - latest) - everyMs - slackMs;
    });
    return overdueMs.some((ms) => ms > 0) ? 0 : -(overdueMs.at(-1) ?? 0);
  }

  /** When it will probably come next. A whole period if there is no telling. */
  dueInMs({ signature, everyMs }: PeriodicJob): number {
    const now = this.#system.clock.now();
    const times = this.#ofRunningNodes(signature).map(({ last }) => everyMs - msOf(now - last.endedAt));
    return Math.max(0, minOf([everyMs, ...times.filter((ms) => ms > -roundMs)]));
  }

  /**
   * Call it when the job has failed at this node. Returns whether it has come again since. A replica that has been
   * running it as well says nothing about this node, unless they take turns. One that begins now has taken over.
   */
  watchForReturn({ signature, everyMs }: PeriodicJob, node: string): () => boolean {
    // Other requests of the failed round may still be on their way.
    const since = this.#system.clock.now() + nsOf(Math.max(everyMs / 2, roundMs / 10));
    const steady = this.#ofRunningNodes(signature)
      .filter((one) => (one.periodMs > 0 || (one.idleGapMs > 0 && everyMs < roundMs)) && this.#goesOn(one, everyMs))
      .map(({ last }) => last.from);
    const beside = steady.includes(node) ? steady.filter((one) => one !== node) : [];
    // A restart brings back a job that had stopped.
    const life = this.#lifeFrom(node);
    const counts = ({ last: { from }, lifeFrom }: Series): boolean =>
      from === node ? lifeFrom === life : !beside.includes(from);
    return () => this.#series.values().some((one) => one.signature === signature && one.sentAt > since && counts(one));
  }
}
