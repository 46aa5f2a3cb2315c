/**
 * A relapse: a process that was ready is so no longer, as when it never reconnects to its broker. Waiting for it as for
 * a slow start would only end the run. So a run that can judge and cure an outage may go on without it.
 */
import { messageOf } from '../../../core/util/message-of.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Readiness } from './readiness.ts';

export class Relapses {
  /** After so long, such a node counts as ready. */
  patienceMs = Number.POSITIVE_INFINITY;
  /** By node: how often it had ended when it was last ready, which identifies that process. */
  readonly #readyAfter = new Map<string, number>();
  readonly #unreadySince = new Map<string, number>();
  readonly #endsOf: (node: string) => number;
  readonly #now: () => number;

  constructor(endsOf: (node: string) => number, now: () => number) {
    this.#endsOf = endsOf;
    this.#now = now;
  }

  /** As of the last wait for all nodes. */
  get nodes(): readonly string[] {
    return [...this.#unreadySince.keys()];
  }

  watch(readiness: Readiness): Readiness {
    return async (node, stage, signal) => {
      const { name } = node;
      const ends = this.#endsOf(name);
      const reason = await readiness(node, stage, signal).catch(messageOf);
      if (reason === undefined && stage === 'ready') this.#readyAfter.set(name, ends);
      if (reason === undefined || this.#readyAfter.get(name) !== this.#endsOf(name)) {
        this.#unreadySince.delete(name);
        return reason;
      }
      const since = this.#unreadySince.get(name) ?? this.#now();
      this.#unreadySince.set(name, since);
      return msOf(this.#now() - since) < this.patienceMs ? reason : undefined;
    };
  }

  /** Meanwhile, only a node that is ready counts as ready. */
  async strictly(wait: () => Promise<void>): Promise<void> {
    const { patienceMs } = this;
    this.patienceMs = Number.POSITIVE_INFINITY;
    await wait().finally(() => {
      this.patienceMs = patienceMs;
    });
  }
}
