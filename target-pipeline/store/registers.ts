/**
 * Quorum registers: each key is one CASPaxos register (Rystsov 2018). Writes, conditional updates and atomic claims are
 * all made with `change(key, decide)`. `read` is a change that keeps the value. It writes nothing if a write quorum
 * already agrees on the value.
 */
import type { Histogram, Runtime } from '../runtime/port.ts';
import type { Ballot } from './ballot.ts';
import { Change, type ChangeOptions, type ChangeOutcome, type Decision } from './change.ts';
import type { LastWrite } from './last-write.ts';
import type { ProposerRules } from './proposer-rules.ts';
import type { ReplicaPeer } from './protocol.ts';
import { gather, pauseBeforeRetry, type QuorumSizes, responsesOf, slowReplicaGraceMs } from './quorum.ts';
import { Recent } from './recent.ts';

export interface RegistersOptions {
  /** No other running proposer may have the same name, because a register keeps one id of a change for each name. */
  readonly node: string;
  readonly peers: readonly ReplicaPeer[];
  readonly quorum: QuorumSizes;
  readonly rules: ProposerRules;
  /** Deadline of one request to one replica, milliseconds. */
  readonly replicaTimeoutMs: number;
}

/**
 * Rounds in which a read only waits for an unfinished write. After them, the read finishes the write itself, which can
 * force the writer to retry.
 */
const patientReadRounds = 3;
/** How many keys' newest ballots are remembered. The next change of a forgotten key may need one more attempt. */
const knownBallotsMax = 20_000;
/** How many keys' last writes are remembered, with their values. The next change of a forgotten key needs a prepare. */
const lastWritesMax = 2000;
const weightOfLastWrite = 0.1;

export class Registers {
  readonly #runtime: Runtime;
  readonly #options: RegistersOptions;
  readonly #writeSeconds: Histogram;
  readonly #readSeconds: Histogram;
  /**
   * The last change queued for each key. Changes of one node wait for each other, because they would otherwise compete
   * as proposers.
   */
  readonly #lastChanges = new Map<string, Promise<unknown>>();
  readonly #knownBallots = new Recent<Ballot>(knownBallotsMax);
  readonly #lastWrites = new Recent<LastWrite>(lastWritesMax);
  #recentWriteMs = 0;

  constructor(runtime: Runtime, options: RegistersOptions) {
    this.#runtime = runtime;
    this.#options = options;
    this.#writeSeconds = runtime.metrics.histogram(
      'quorum_write_seconds',
      'Time until a write quorum of replicas accepted a value.',
    );
    this.#readSeconds = runtime.metrics.histogram(
      'quorum_read_seconds',
      'Time until a read quorum of replicas responded and the value was known.',
    );
  }

  get peers(): readonly ReplicaPeer[] {
    return this.#options.peers;
  }

  get quorum(): QuorumSizes {
    return this.#options.quorum;
  }

  /** How long a quorum takes for a prepare or an accept, as an exponentially weighted moving average. */
  get recentWriteMs(): number {
    return this.#recentWriteMs;
  }

  /**
   * Atomically applies `decide` to the current value. `decide` must be pure, because it may be called several times.
   */
  async change<T>(
    key: string,
    decide: (value: unknown) => Decision<T>,
    { deadlineMs, fence }: ChangeOptions,
  ): Promise<ChangeOutcome<T>> {
    const previous = this.#lastChanges.get(key) ?? Promise.resolve();
    const change = new Change(this.#runtime, {
      ...this.#options,
      key,
      decide,
      fence,
      deadlineAtMs: this.#runtime.clock.monotonicMs() + deadlineMs,
      knownBallots: this.#knownBallots,
      lastWrites: this.#lastWrites,
      onQuorum: (phase, tookMs) => {
        if (phase === 'accept') this.#writeSeconds.observe(tookMs / 1000);
        this.#recentWriteMs += weightOfLastWrite * (tookMs - this.#recentWriteMs);
      },
    });
    const outcome = previous.then(() => change.run());
    const settledOutcome = outcome.catch(() => undefined);
    this.#lastChanges.set(key, settledOutcome);
    try {
      return await outcome;
    } finally {
      if (this.#lastChanges.get(key) === settledOutcome) this.#lastChanges.delete(key);
    }
  }

  /**
   * Reads the current value linearizably; `null` if it was never written. The outcome is never `fenced`: a read needs
   * no token.
   */
  async read(key: string, options: { readonly deadlineMs: number }): Promise<ChangeOutcome<unknown>> {
    const { peers, quorum, rules, replicaTimeoutMs } = this.#options;
    const { clock, timers } = this.#runtime;
    const startedAtMs = clock.monotonicMs();
    const deadlineAtMs = startedAtMs + options.deadlineMs;
    for (let round = 0; round < patientReadRounds; round += 1) {
      const remainingMs = deadlineAtMs - clock.monotonicMs();
      if (remainingMs <= 0) break;
      const results = await gather(
        peers,
        (peer) => peer.read(key, Math.min(replicaTimeoutMs, remainingMs)),
        (results) => rules.readable(responsesOf(results), quorum) !== undefined,
        { timers, durationMs: slowReplicaGraceMs, startsWhen: (results) => responsesOf(results).length >= quorum.read },
      );
      const current = rules.readable(responsesOf(results), quorum);
      if (current !== undefined) {
        this.#readSeconds.observe((clock.monotonicMs() - startedAtMs) / 1000);
        return { kind: 'done', result: current.envelope?.value ?? null };
      }
      await pauseBeforeRetry(this.#runtime, round, 'duel');
    }
    const remainingMs = deadlineAtMs - clock.monotonicMs();
    if (remainingMs <= 0)
      return { kind: 'unavailable', reason: `no read quorum of ${quorum.read} agreed in ${options.deadlineMs} ms` };
    return this.change(key, (value) => ({ kind: 'keep', result: value }), { deadlineMs: remainingMs });
  }
}
