/**
 * One change of one register, from the first request to the outcome.
 *
 * After an accept that failed or timed out, the write may still happen, because another proposer may finish it. So
 * every attempt writes an id of its own into the envelope. A retry that finds such an id there knows that the change
 * was made, and which attempt made it.
 */
import type { Runtime } from '../runtime/port.ts';
import { type Ballot, newerBallot, nextBallot } from './ballot.ts';
import { type Attempt, type LastWrite, tokensAfter } from './last-write.ts';
import type { ProposerRules } from './proposer-rules.ts';
import type { Accepted, AcceptResponse, Envelope, Fence, PrepareResponse, ReplicaPeer } from './protocol.ts';
import {
  gather,
  type PeerResult,
  pauseBeforeRetry,
  type QuorumSizes,
  responsesOf,
  slowReplicaGraceMs,
} from './quorum.ts';
import type { Recent } from './recent.ts';
import { settledValue } from './settled.ts';

/** What the caller's `decide` function returns for the current value: store a new value, or keep this one. */
export type Decision<T> =
  | { readonly kind: 'set'; readonly value: unknown; readonly open?: boolean; readonly result: T }
  | { readonly kind: 'keep'; readonly result: T };

export type ChangeOutcome<T> =
  | { readonly kind: 'done'; readonly result: T }
  /** The change was not made and never will be: no replica was asked to accept it. */
  | { readonly kind: 'unavailable'; readonly reason: string }
  /** Replicas were asked to accept the change, but too few confirmed it. It may or may not take effect. */
  | { readonly kind: 'indeterminate'; readonly reason: string }
  /**
   * A replica knows a higher fencing token, so the caller no longer leads. `mayHaveHappened` is true if an accept was
   * sent before.
   */
  | { readonly kind: 'fenced'; readonly highest: number; readonly mayHaveHappened: boolean };

export interface ChangeOptions {
  readonly deadlineMs: number;
  readonly fence?: Fence;
}

export interface ChangeParts<T> {
  readonly node: string;
  readonly peers: readonly ReplicaPeer[];
  readonly quorum: QuorumSizes;
  readonly rules: ProposerRules;
  readonly replicaTimeoutMs: number;
  readonly key: string;
  readonly decide: (value: unknown) => Decision<T>;
  readonly fence: Fence | undefined;
  readonly deadlineAtMs: number;
  /** The newest known ballot of each key. A change starts above it, so that its first prepare is not refused. */
  readonly knownBallots: Recent<Ballot>;
  readonly lastWrites: Recent<LastWrite>;
  /** Called when a quorum has promised a ballot or accepted a value, with the time that this took. */
  readonly onQuorum: (phase: 'prepare' | 'accept', tookMs: number) => void;
}

interface Plan<T> {
  readonly result: T;
  /** Absent when nothing needs to be written. */
  readonly envelope: Envelope | undefined;
}

interface Proposal<T> extends Plan<T>, Pick<LastWrite, 'ballot' | 'tokens'> {
  readonly kind: 'proposal';
}

type Retry = { readonly kind: 'retry'; readonly reason: string; readonly cause: 'duel' | 'outage' };
type Fenced = { readonly kind: 'fenced'; readonly highest: number };

const counterStepPerAttempt = 4;

const emptyEnvelope: Envelope = { value: null, operationIds: [], open: false };

export class Change<T> {
  readonly #runtime: Runtime;
  readonly #parts: ChangeParts<T>;
  readonly #operationId: string;
  /** The result of every attempt that sent an accept. */
  readonly #resultsByAttemptId = new Map<string, T>();

  constructor(runtime: Runtime, parts: ChangeParts<T>) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#operationId = runtime.random.id();
  }

  async run(): Promise<ChangeOutcome<T>> {
    const { key, node, fence, knownBallots, lastWrites } = this.#parts;
    // Removed now, and replaced only by a write that succeeds. After any other outcome, the next change must prepare.
    const lastWrite = lastWrites.take(key);
    let lastFailure: Retry = {
      kind: 'retry',
      reason: 'the deadline had passed before the first attempt',
      cause: 'outage',
    };
    for (let number = 0; this.#remainingMs() > 0; number += 1) {
      if (number > 0) await pauseBeforeRetry(this.#runtime, number, lastFailure.cause);
      const attemptId = `${node}~${this.#operationId}.${number}`;
      // The ballot contains the attempt's id, so no ballot is ever used for two values, not even after a restart. The
      // counter grows faster with each attempt. Otherwise the winner's next ballot could be newer again before this
      // prepare arrives.
      const newBallot = nextBallot(
        knownBallots.get(key) ?? null,
        fence?.token ?? 0,
        attemptId,
        1 + counterStepPerAttempt * number,
      );
      const attempt = { number, fence, newBallot, lastWrite };
      const proposal =
        this.#proposeWithoutPrepare(attempt, attemptId) ?? (await this.#prepareAndPropose(attempt, attemptId));
      const outcome = proposal.kind === 'proposal' ? await this.#write(proposal) : proposal;
      switch (outcome.kind) {
        case 'done':
          return outcome;
        case 'fenced':
          return this.#fenced(outcome);
        case 'retry':
          lastFailure = outcome;
          break;
        default:
          outcome satisfies never;
      }
    }
    return { kind: this.#resultsByAttemptId.size > 0 ? 'indeterminate' : 'unavailable', reason: lastFailure.reason };
  }

  /** Returns `undefined` if this attempt must prepare. */
  #proposeWithoutPrepare(attempt: Attempt, attemptId: string): Proposal<T> | undefined {
    const { rules } = this.#parts;
    const unprepared = rules.withoutPrepare(attempt);
    if (unprepared === undefined) return undefined;
    const plan = this.#plan(unprepared.envelope, true, attemptId);
    if (plan.envelope === undefined && !rules.keepsWithoutPrepare) return undefined;
    return { kind: 'proposal', ...plan, ballot: unprepared.ballot, tokens: attempt.lastWrite?.tokens ?? new Map() };
  }

  async #prepareAndPropose(
    { newBallot, lastWrite, fence }: Attempt,
    attemptId: string,
  ): Promise<Proposal<T> | Fenced | Retry> {
    const prepared = await this.#prepare(newBallot);
    if (prepared.kind !== 'promised') return prepared;
    const { current, settled } = prepared;
    const plan = this.#plan(current.envelope, settled, attemptId);
    return { kind: 'proposal', ...plan, ballot: newBallot, tokens: tokensAfter(lastWrite, current, fence) };
  }

  async #write({
    result,
    envelope,
    ballot,
    tokens,
  }: Proposal<T>): Promise<{ kind: 'done'; result: T } | Fenced | Retry> {
    if (envelope !== undefined) {
      const accepted = await this.#accept(ballot, envelope);
      if (accepted.kind !== 'accepted') return accepted;
      this.#parts.lastWrites.set(this.#parts.key, { ballot, envelope, tokens });
    }
    return { kind: 'done', result };
  }

  /** Decides which envelope to propose, given the current one. */
  #plan(current: Envelope | null, settled: boolean, attemptId: string): Plan<T> {
    const base = current ?? emptyEnvelope;
    for (const [id, result] of this.#resultsByAttemptId) {
      // An earlier attempt took effect, but perhaps only on one replica. A write quorum must accept it before it is
      // reported as done.
      if (this.#parts.rules.recognizes(base, id)) return { result, envelope: settled ? undefined : base };
    }
    const decision = this.#parts.decide(base.value);
    if (decision.kind === 'keep') {
      // A replica that did not respond to this prepare may hold an earlier attempt. So the kept value is written again
      // under the newer ballot. Otherwise another proposer could finish the earlier attempt after this change had
      // reported that the value was kept.
      const nothingToWrite = settled && this.#resultsByAttemptId.size === 0;
      return { result: decision.result, envelope: nothingToWrite ? undefined : base };
    }
    this.#resultsByAttemptId.set(attemptId, decision.result);
    // A node makes one change of a register at a time. So its earlier changes have ended, and their ids are no longer
    // needed.
    const ofOtherNodes = base.operationIds.filter((id) => !id.startsWith(`${this.#parts.node}~`));
    return {
      result: decision.result,
      envelope: { value: decision.value, operationIds: [...ofOtherNodes, attemptId], open: decision.open ?? false },
    };
  }

  async #prepare(ballot: Ballot): Promise<{ kind: 'promised'; current: Accepted; settled: boolean } | Fenced | Retry> {
    const { key, node, quorum, rules, onQuorum } = this.#parts;
    const startedAtMs = this.#runtime.clock.monotonicMs();
    const results = await this.#requestAll(
      (peer, deadlineMs) => peer.prepare({ key, ballot, from: node, ...this.#fenceField() }, deadlineMs),
      'promised',
      quorum.read,
    );
    const promised = responsesOf(results).filter((response) => response.kind === 'promised');
    if (promised.length < quorum.read) return this.#refusal(results, 'prepared', quorum.read);
    onQuorum('prepare', this.#runtime.clock.monotonicMs() - startedAtMs);
    return {
      kind: 'promised',
      current: rules.current(promised, quorum),
      settled: settledValue(promised, quorum) !== undefined,
    };
  }

  async #accept(ballot: Ballot, envelope: Envelope): Promise<{ kind: 'accepted' } | Fenced | Retry> {
    const { key, node, quorum, onQuorum } = this.#parts;
    const startedAtMs = this.#runtime.clock.monotonicMs();
    const request = { key, ballot, envelope, from: node, ...this.#fenceField() };
    const results = await this.#requestAll(
      (peer, deadlineMs) => peer.accept(request, deadlineMs),
      'accepted',
      quorum.write,
    );
    if (responsesOf(results).filter((response) => response.kind === 'accepted').length < quorum.write)
      return this.#refusal(results, 'accepted', quorum.write);
    onQuorum('accept', this.#runtime.clock.monotonicMs() - startedAtMs);
    this.#learn(ballot);
    return { kind: 'accepted' };
  }

  /**
   * Sends a request to all replicas. Ends once `needed` responses are of the expected kind, or once that many can no
   * longer arrive.
   */
  #requestAll<Response extends PrepareResponse | AcceptResponse>(
    send: (peer: ReplicaPeer, deadlineMs: number) => Promise<Response>,
    expectedKind: Response['kind'],
    needed: number,
  ): Promise<readonly PeerResult<Response>[]> {
    const { peers, replicaTimeoutMs } = this.#parts;
    const deadlineMs = Math.max(1, Math.min(replicaTimeoutMs, this.#remainingMs()));
    return gather(
      peers,
      (peer) => send(peer, deadlineMs),
      (results) => {
        const successes = results.filter(
          (result) => 'response' in result && result.response.kind === expectedKind,
        ).length;
        return successes >= needed || results.length - successes > peers.length - needed;
      },
      {
        timers: this.#runtime.timers,
        durationMs: slowReplicaGraceMs,
        startsWhen: (results) => responsesOf(results).length >= needed,
      },
    );
  }

  #refusal(
    results: readonly PeerResult<PrepareResponse | AcceptResponse>[],
    verb: string,
    needed: number,
  ): Fenced | Retry {
    let unreachable = 0;
    let conflicts = 0;
    let highestToken = 0;
    for (const result of results) {
      if ('failure' in result) unreachable += 1;
      else if (result.response.kind === 'conflict') {
        conflicts += 1;
        this.#learn(result.response.promised);
      } else if (result.response.kind === 'fenced') highestToken = Math.max(highestToken, result.response.highest);
    }
    if (highestToken > 0) return { kind: 'fenced', highest: highestToken };
    const reason = `not ${verb} by ${needed} replicas: ${unreachable} unreachable, ${conflicts} promised to a newer ballot`;
    return { kind: 'retry', reason, cause: conflicts > 0 ? 'duel' : 'outage' };
  }

  #learn(ballot: Ballot): void {
    const { key, knownBallots } = this.#parts;
    knownBallots.set(key, newerBallot(knownBallots.get(key) ?? null, ballot) ?? ballot);
  }

  #fenced({ highest }: Fenced): ChangeOutcome<T> {
    return { kind: 'fenced', highest, mayHaveHappened: this.#resultsByAttemptId.size > 0 };
  }

  #fenceField(): { fence?: Fence } {
    const { fence } = this.#parts;
    return fence === undefined ? {} : { fence };
  }

  #remainingMs(): number {
    return this.#parts.deadlineAtMs - this.#runtime.clock.monotonicMs();
  }
}
