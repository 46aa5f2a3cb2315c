/** How one journey is performed, and what its caller is told meanwhile. */
import type { Performance } from './performance.ts';
import type { Actor } from './race.ts';

export interface Manner {
  /** Under load, faults can't wait for one journey. `withoutFaults` then only goes past the clients' proxies. */
  readonly isUnderLoad?: boolean;
  /** Is awaited at the end of `withoutFaults`, for the work that follows a response. */
  readonly afterSpared?: () => Promise<unknown>;
  /** `false`: the customer gives up at the first attempt without an answer. */
  readonly retries?: boolean;
  /** No fault has hit so far, so the errors of GraphQL that it gets are ones that it expects. */
  isFaultFree?(): boolean;
  /** For one attempt of a step, in place of the host's. */
  readonly deadlineMs?: number;
  /** A step was answered at its first attempt, after this time. */
  onAnswer?(ms: number): void;
  /** Its reads are kept, to be sent again. */
  readonly keepsReads?: boolean;
  beforeStep?(name: string, journey: Performance): Promise<void>;
  onNoAnswer?(): void;
  /** Directs its race. Absent: both actors begin at once. */
  race?(actors: readonly [Actor, Actor]): Promise<unknown>;
}
