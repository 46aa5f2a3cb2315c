/**
 * Elects one leader for a scope. A node takes the lease in the register `lease/<scope>` and renews it. Before its term
 * begins, a quorum of replicas must have stored its fencing token, so that they reject the previous leader.
 */
import type { Gauge, Runtime } from '../runtime/port.ts';
import { type Fence, fenceQuorum, gather, type Registers, type ReplicaPeer, responsesOf } from '../store/index.ts';
import type { ElectionRules } from './election-rules.ts';
import { candidateMayTakeAtMs, holderStopsAtMs, type LeaseRecord, type LeaseTiming, sameLease } from './lease.ts';
import { Term } from './term.ts';

/** Deadline of one request that raises the fencing token of a replica, and the pause before the next attempt. */
const fenceTimeoutMs = 500;
const fenceRetryPauseMs = 100;

export interface ElectorOptions {
  readonly scope: string;
  readonly node: string;
  readonly registers: Registers;
  readonly timing: LeaseTiming;
  readonly rules: ElectionRules;
  /** Called when a term begins. Everything that it starts must end when the term's signal is aborted. */
  readonly onElected: (term: Term) => void;
}

export class Elector {
  readonly #runtime: Runtime;
  readonly #options: ElectorOptions;
  readonly #stopped = new AbortController();
  readonly #now: () => number;
  readonly #tokenGauge: Gauge;
  readonly #leaderChanges;
  #observed: { readonly lease: LeaseRecord | null; readonly atMs: number } | undefined;
  #term: Term | undefined;
  /** The last lease that this node took. */
  #takenLease: Fence | undefined;
  #loop: Promise<void> = Promise.resolve();

  constructor(runtime: Runtime, options: ElectorOptions) {
    this.#runtime = runtime;
    this.#options = options;
    this.#now = () => options.rules.leaseNowMs(runtime.clock);
    this.#tokenGauge = runtime.metrics.gauge(
      'leader_token',
      'Fencing token of the newest lease that this node has seen.',
      ['scope'],
    );
    const leading = runtime.metrics.gauge(
      'leading_token',
      'Fencing token under which this node leads now; 0 if it does not lead.',
      ['scope'],
    );
    runtime.metrics.beforeExpose(() => leading.set(this.term()?.fence.token ?? 0, { scope: options.scope }));
    this.#leaderChanges = runtime.metrics.counter(
      'leader_changes_total',
      'Changes of the lease holder that this node has seen.',
      ['scope'],
    );
  }

  start(): void {
    this.#loop = this.#run();
  }

  /** The current term, if this node leads now. */
  term(): Term | undefined {
    return this.#term?.isValid() === true ? this.#term : undefined;
  }

  /** The leader that this node saw last. It may be out of date, so use it only to forward requests. */
  knownLeader(): { readonly node: string; readonly token: number } | undefined {
    const lease = this.#observed?.lease;
    return lease == null || lease.released ? undefined : { node: lease.holder, token: lease.token };
  }

  /** Ends the term and gives the lease back, so that the next leader does not have to wait until the lease expires. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#term?.end('stopping');
    await this.#loop;
    const takenLease = this.#takenLease;
    if (takenLease === undefined) return;
    // Compare the token in the register instead of checking this node's term. The term may have ended although its last
    // renewal succeeded.
    const outcome = await this.#options.registers.change(
      this.#key,
      (value) => {
        const lease = value as LeaseRecord | null;
        return lease?.token === takenLease.token && !lease.released
          ? { kind: 'set', value: { ...lease, released: true }, result: true }
          : { kind: 'keep', result: false };
      },
      { deadlineMs: this.#options.timing.leaseMs / 2, fence: takenLease },
    );
    if (outcome.kind === 'done' && outcome.result) this.#runtime.log.info('leader.released', { ...takenLease });
  }

  get #key(): string {
    return `lease/${this.#options.scope}`;
  }

  async #run(): Promise<void> {
    while (!this.#stopped.signal.aborted) {
      const { leaseMs } = this.#options.timing;
      const term = this.term();
      if (term !== undefined) {
        // The interval starts when the renewal starts. If a renewal takes long, as on a busy machine, the next one
        // follows at once.
        const startedAtMs = this.#runtime.clock.monotonicMs();
        await this.#renew(term);
        await this.#pause(startedAtMs + leaseMs / 4 - this.#runtime.clock.monotonicMs());
      } else {
        await this.#observe();
        await this.#takeWhenFree();
        if (this.term() === undefined) await this.#pause(leaseMs / 8 + this.#runtime.random.uniform() * (leaseMs / 16));
      }
    }
  }

  async #pause(ms: number): Promise<void> {
    await this.#runtime.timers.sleep(ms, this.#stopped.signal).catch(() => undefined);
  }

  async #renew(term: Term): Promise<void> {
    const sentAtMs = this.#now();
    const outcome = await term.change(
      this.#options.registers,
      this.#key,
      (value) => {
        const lease = value as LeaseRecord | null;
        if (lease?.token !== term.fence.token || lease.released) return { kind: 'keep', result: lease };
        const renewed: LeaseRecord = { ...lease, renewals: lease.renewals + 1 };
        return { kind: 'set', value: renewed, result: renewed };
      },
      Math.max(1, term.remainingMs()),
    );
    if (outcome.kind !== 'done') return;
    this.#recordLease(outcome.result);
    if (outcome.result?.token === term.fence.token && !outcome.result.released)
      term.extendUntil(holderStopsAtMs(this.#options.timing, sentAtMs));
    else term.end('lease-taken');
  }

  async #observe(): Promise<void> {
    const outcome = await this.#options.registers.read(this.#key, { deadlineMs: this.#options.timing.leaseMs / 2 });
    if (outcome.kind === 'done') this.#recordLease(outcome.result as LeaseRecord | null);
  }

  #recordLease(lease: LeaseRecord | null): void {
    if (this.#observed !== undefined && sameLease(this.#observed.lease, lease)) return;
    if (this.#observed !== undefined && this.#observed.lease?.holder !== lease?.holder)
      this.#leaderChanges.inc({ scope: this.#options.scope });
    this.#observed = { lease, atMs: this.#now() };
    this.#tokenGauge.set(lease?.token ?? 0, { scope: this.#options.scope });
  }

  async #takeWhenFree(): Promise<void> {
    const observed = this.#observed;
    if (observed === undefined || this.#stopped.signal.aborted) return;
    const mayTakeAtMs =
      observed.lease === null || observed.lease.released
        ? 0
        : candidateMayTakeAtMs(this.#options.timing, observed.atMs);
    if (this.#now() < mayTakeAtMs) return;
    const { scope, node, registers, timing } = this.#options;
    const sentAtMs = this.#now();
    const outcome = await registers.change<{ lease: LeaseRecord | null; token: number | undefined }>(
      this.#key,
      (value) => {
        const lease = value as LeaseRecord | null;
        if (!sameLease(lease, observed.lease)) return { kind: 'keep', result: { lease, token: undefined } };
        const taken: LeaseRecord = {
          token: this.#options.rules.nextToken(lease),
          holder: node,
          renewals: 0,
          released: false,
        };
        return { kind: 'set', value: taken, result: { lease: taken, token: taken.token } };
      },
      { deadlineMs: timing.leaseMs / 2 },
    );
    // After an indeterminate outcome, this node may hold the lease without knowing it. If it sees that lease later, it
    // must wait until the lease expires, like any candidate. It can't lead under it, because the others have been
    // measuring the lease since it was written.
    if (outcome.kind !== 'done') return;
    this.#recordLease(outcome.result.lease);
    const { token } = outcome.result;
    if (token === undefined) return;
    this.#runtime.log.info('leader.elected', { scope, token, holder: node });
    this.#takenLease = { scope, token };
    await this.#fenceAndLead(
      new Term(this.#runtime, this.#takenLease, { now: this.#now, untilMs: holderStopsAtMs(timing, sentAtMs) }),
    );
  }

  async #fenceAndLead(term: Term): Promise<void> {
    const { registers } = this.#options;
    const needed = fenceQuorum(registers.quorum, registers.peers.length);
    const fenced = new Set<string>();
    while (fenced.size < needed && !this.#stopped.signal.aborted && term.isValid()) {
      const results = await gather(
        registers.peers.filter((peer) => !fenced.has(peer.name)),
        (peer) => this.#raiseToken(peer, term, fenced),
        () => fenced.size >= needed,
      );
      if (responsesOf(results).includes(false)) term.end('fenced');
      if (fenced.size < needed) await this.#pause(fenceRetryPauseMs);
    }
    if (this.#stopped.signal.aborted) term.end('stopping');
    if (!term.isValid()) return;
    this.#runtime.log.info('leader.fenced', {
      scope: term.fence.scope,
      token: term.fence.token,
      replicas: [...fenced],
    });
    this.#term = term;
    for (const peer of registers.peers) void this.#raiseTokenUntilStored(peer, term, fenced);
    this.#options.onElected(term);
  }

  /**
   * Stores the term's token on a replica. Resolves false if the replica knows a higher one; rejects if the replica
   * doesn't respond.
   */
  async #raiseToken(peer: ReplicaPeer, term: Term, fenced: Set<string>): Promise<boolean> {
    const response = await peer.raiseFence(
      term.fence,
      this.#options.node,
      Math.max(1, Math.min(fenceTimeoutMs, term.remainingMs())),
    );
    if (response.kind === 'raised') fenced.add(peer.name);
    return response.kind === 'raised';
  }

  /**
   * Retries until a replica outside the quorum has stored the token. Until then, that replica still accepts stale
   * writes.
   */
  async #raiseTokenUntilStored(peer: ReplicaPeer, term: Term, fenced: Set<string>): Promise<void> {
    while (!fenced.has(peer.name) && term.isValid()) {
      const isHighest = await this.#raiseToken(peer, term, fenced).catch(() => undefined);
      if (isHighest === false) term.end('fenced');
      else if (isHighest === undefined)
        await this.#runtime.timers.sleep(fenceRetryPauseMs, term.signal).catch(() => undefined);
    }
  }
}
