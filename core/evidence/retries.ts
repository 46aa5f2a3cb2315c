/** The limits of retries between two roles, and the facts that a `retry-storm` fault records to test them. */
import { z } from 'zod';
import { faultKind } from './faults.ts';
import type { RunOutline } from './run.ts';

/**
 * What a `retry-storm` fault records in `FaultRecord.facts`. The fault stalls all nodes of one role (the callees) for a
 * short time, or makes their requests fail, while the load continues. So every caller retries. The checker then decides
 * two questions: did the number of retries stay within its limit, and did requests succeed in time again after the
 * stall?
 *
 * The run tests this only if λ·(1+β) < μ < λ·A: the callees can keep up with the retries that a budget allows, but not
 * with unlimited ones (λ `offeredPerSecond`, β `budgetShare`, μ `capacityPerSecond`, A `attemptsMax`).
 */
export interface RetryStormFacts {
  /** Callers and callees, by role. */
  readonly edge: { readonly fromRole: string; readonly toRole: string };
  /** A: the largest number of attempts for one request, including the first. */
  readonly attemptsMax: number;
  /** β: retries for each first attempt. */
  readonly budgetShare: number;
  /** m: retries a second that the budget of one process always allows. */
  readonly budgetFloorPerSecond: number;
  /** τ: the time over which the budget counts. */
  readonly budgetWindowMs: number;
  /** n: nodes that send requests over this link. Each has its own budget. */
  readonly clientProcesses: number;
  /** μ: requests a second that all callees together can carry out. */
  readonly capacityPerSecond: number;
  /** λ: first attempts a second that the load causes on this link. */
  readonly offeredPerSecond: number;
  /** Begin and end of the stall, in nanoseconds since the run began. */
  readonly stallStartedAt: number;
  readonly stallEndedAt: number;
  /** A caller gives up an attempt after this time. */
  readonly timeoutMs: number;
  readonly longestBackoffMs: number;
  /** For this long after the stall, requests may still exceed the capacity. */
  readonly graceMs: number;
  /** A request that succeeds later than this after its first attempt doesn't count as a success. */
  readonly onTimeMs: number;
  /** The results of the same storm on the same target without a retry budget. Absent if that was not measured. */
  readonly control?: {
    /** Attempts for each operation, from the stall until the end of the grace. */
    readonly amplification: number;
    /** Did the number of retries stay within the limit that applies to the run itself? Absent: not measured. */
    readonly bounded?: boolean;
    readonly recovered: boolean;
    /** How long recovery took. Absent if there was none, or if it had to wait for a new leader. */
    readonly recoveryMs?: number;
  };
}

/** The limits that a target promises for its retries on one link. They don't depend on the load or the machine. */
export type RetryPromise = Pick<
  RetryStormFacts,
  | 'edge'
  | 'attemptsMax'
  | 'budgetShare'
  | 'budgetFloorPerSecond'
  | 'budgetWindowMs'
  | 'timeoutMs'
  | 'longestBackoffMs'
  | 'onTimeMs'
>;

const positive = z.number().positive();
const notNegative = z.number().min(0);

const attemptLimit = z.object({
  edge: z.object({ fromRole: z.string(), toRole: z.string() }),
  attemptsMax: positive,
  timeoutMs: positive,
  longestBackoffMs: notNegative,
});

/** The part of the promise that is judged under every fault. */
export type AttemptLimit = z.infer<typeof attemptLimit>;

/** `undefined` if the target states no limit. Before revision 2, a limit held only in a retry storm. */
export function attemptLimitOf({ target, revision = 1 }: RunOutline): AttemptLimit | undefined {
  return revision < 2 ? undefined : z.object({ retries: attemptLimit }).safeParse(target).data?.retries;
}

/** All of the promise, which a retry storm needs. */
export const retryPromise = attemptLimit.extend({
  budgetShare: notNegative,
  budgetFloorPerSecond: notNegative,
  budgetWindowMs: positive,
  onTimeMs: positive,
});

/**
 * Capacity and load are absent if they were not measured. Reports can then draw the storm, but the checker can't judge
 * it.
 */
export const retryStorm = faultKind(
  'retry-storm',
  retryPromise.extend({
    clientProcesses: positive,
    capacityPerSecond: positive.exactOptional(),
    offeredPerSecond: positive.exactOptional(),
    stallStartedAt: notNegative,
    stallEndedAt: notNegative,
    graceMs: notNegative,
    control: z
      .object({
        amplification: z.number(),
        bounded: z.boolean().exactOptional(),
        recovered: z.boolean(),
        recoveryMs: z.number().exactOptional(),
      })
      .exactOptional(),
  }),
);
