/** Time and memory limits of a check. A check that exceeds them ends with the verdict `unknown`. */
import type { CheckLimits } from '../checker.ts';

export interface Budget {
  /** The exceeded limit, if any. `bytes` returns how much memory the calling part of the check holds. */
  exceeded(bytes: () => number): 'time' | 'memory' | undefined;
}

export function budgetOf(limits: CheckLimits, now: () => number = () => performance.now()): Budget {
  const deadline = now() + limits.timeMs;
  return {
    exceeded(bytes) {
      if (now() > deadline) return 'time';
      return bytes() > limits.memoryBytes ? 'memory' : undefined;
    },
  };
}

/**
 * One memory limit for several threads. Each thread reports the memory it holds in its own slot of `heldKilobytes`; the
 * limit applies to the sum. `deadline` is a time of `Date.now()`, because `performance.now()` has a different origin in
 * each thread.
 */
export function sharedBudget(limits: SharedLimits, slot: number): Budget {
  const { deadline, memoryBytes, heldKilobytes } = limits;
  return {
    exceeded(bytes) {
      if (Date.now() > deadline) return 'time';
      Atomics.store(heldKilobytes, slot, Math.ceil(bytes() / 1024));
      let held = 0;
      for (let at = 0; at < heldKilobytes.length; at++) held += Atomics.load(heldKilobytes, at);
      return held * 1024 > memoryBytes ? 'memory' : undefined;
    },
  };
}

export interface SharedLimits {
  readonly deadline: number;
  readonly memoryBytes: number;
  /** One slot for each thread, in shared memory. */
  readonly heldKilobytes: Int32Array;
}

/**
 * A budget that counts calls of `exceeded` instead of time, so that the same history always gets the same evidence. The
 * search calls `exceeded` once every 512 steps.
 */
export function countedBudget(checks: number): Budget {
  let left = checks;
  return { exceeded: () => (left-- > 0 ? undefined : 'time') };
}

export const unlimited: Budget = { exceeded: () => undefined };

/** Exceeded as soon as one of the two budgets is exceeded. */
export function eitherBudget(one: Budget, other: Budget): Budget {
  return { exceeded: (bytes) => one.exceeded(bytes) ?? other.exceeded(bytes) };
}
