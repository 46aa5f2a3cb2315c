/**
 * A trial ends as soon as its state looks right, and a retry on a timer may still spoil that. Later trials watch for
 * such changes, but one that kills or crashes a service also ends the timers in its memory. So the trials just before
 * are made again at the end, where a whole horizon follows them.
 */
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { isOpen } from '../../../explore/index.ts';
import type { Outcome, TrialAttempt } from '../attempt/index.ts';
import type { Instance } from '../system/index.ts';

interface Held {
  readonly attempt: TrialAttempt;
  readonly instance: Instance;
  readonly endedAt: number;
}

export class CutTimers {
  readonly #held: Held[] = [];

  /**
   * Is called after each attempt that counts. One that has ended a node itself would cut the timers of others again.
   */
  note(attempt: TrialAttempt, { finding, subject }: Outcome, instance: Instance): void {
    const { from = 0, to = 0 } = subject.alone ?? {};
    const hasEndedNode = instance.system.ends.some(({ at }) => at >= from && at <= to);
    const isFailure = attempt.trial.planned.length > 0;
    if (isFailure && attempt.mode === undefined && !hasEndedNode && !isOpen(finding))
      this.#held.push({ attempt, instance, endedAt: to });
  }

  /** The attempts after which a service ended within a horizon. */
  get attempts(): readonly TrialAttempt[] {
    return this.#held.filter(isCut).map(({ attempt }) => attempt);
  }
}

function isCut({ instance, endedAt }: Held): boolean {
  const { ends, state, settler } = instance.system;
  const until = endedAt + nsOf(settler.horizonMs);
  return ends.some(({ node, at }) => at > endedAt && at < until && !state.stores.includes(instance.roleOf(node)));
}
