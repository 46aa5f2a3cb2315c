/**
 * The leadership of one node under one fencing token. It ends when the node has lost the lease, or may have lost it.
 */
import { setMaxListeners } from 'node:events';
import type { Runtime } from '../runtime/port.ts';
import type { ChangeOutcome, Decision, Fence, Registers } from '../store/index.ts';

export class Term {
  readonly fence: Fence;
  readonly #runtime: Runtime;
  readonly #ended = new AbortController();
  readonly #now: () => number;
  #validUntilMs: number;
  #cancelExpiry: () => void;

  /** `now` returns the time by which the lease is measured, milliseconds. */
  constructor(runtime: Runtime, fence: Fence, valid: { readonly now: () => number; readonly untilMs: number }) {
    this.#runtime = runtime;
    this.fence = fence;
    this.#now = valid.now;
    this.#validUntilMs = valid.untilMs;
    this.#cancelExpiry = this.#armExpiry();
    // Every saga in progress adds a listener. Without this, Node.js would warn of a memory leak.
    setMaxListeners(0, this.#ended.signal);
  }

  /** Aborted when the term ends. The abort reason says why it ended. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /**
   * May this node act as leader now? The node must check this before every action. The check reads the clock, because
   * after a pause of the process the timer that ends the term may not have run yet.
   */
  isValid(): boolean {
    if (this.#ended.signal.aborted) return false;
    if (this.#now() < this.#validUntilMs) return true;
    this.end('lease-expired');
    return false;
  }

  remainingMs(): number {
    return this.isValid() ? this.#validUntilMs - this.#now() : 0;
  }

  extendUntil(validUntilMs: number): void {
    if (this.#ended.signal.aborted) return;
    this.#validUntilMs = validUntilMs;
    this.#cancelExpiry();
    this.#cancelExpiry = this.#armExpiry();
  }

  /** Ends the term. Has no effect if it has already ended. */
  end(reason: string): void {
    if (this.#ended.signal.aborted) return;
    this.#cancelExpiry();
    this.#runtime.log.warn('leader.stepped-down', { scope: this.fence.scope, token: this.fence.token, reason });
    this.#ended.abort(new Error(`leadership ended: ${reason}`));
  }

  /** Changes a register under this term's fencing token. If a replica rejects the token, the term ends. */
  async change<T>(
    registers: Registers,
    key: string,
    decide: (value: unknown) => Decision<T>,
    deadlineMs: number,
  ): Promise<ChangeOutcome<T>> {
    if (!this.isValid()) return { kind: 'unavailable', reason: 'this node is no longer the leader' };
    const outcome = await registers.change(key, decide, { deadlineMs, fence: this.fence });
    if (outcome.kind === 'fenced') this.end('fenced');
    return outcome;
  }

  #armExpiry(): () => void {
    return this.#runtime.timers.after(Math.max(0, this.#validUntilMs - this.#now()), () => void this.isValid());
  }
}
