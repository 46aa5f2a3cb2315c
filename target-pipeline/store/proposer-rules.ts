/**
 * The decisions that a proposer bases on the responses of replicas. They are one component, which a seeded bug can
 * replace.
 */
import { type Attempt, continueLastWrite, type Unprepared } from './last-write.ts';
import type { Accepted, Envelope } from './protocol.ts';
import type { QuorumSizes } from './quorum.ts';
import { newestOf, settledValue } from './settled.ts';

export interface ProposerRules {
  /** The value that a read may return, given the copies received so far; `undefined` if they are not enough. */
  readable(copies: readonly Accepted[], quorum: QuorumSizes): Accepted | undefined;
  /** The value that a change starts from, chosen among the copies of the replicas that promised. */
  current(promised: readonly Accepted[], quorum: QuorumSizes): Accepted;
  /** Did the attempt with this id write this value, or an earlier value that this one was derived from? */
  recognizes(envelope: Envelope, attemptId: string): boolean;
  /** How an attempt may write without a prepare; `undefined` if it must prepare. */
  withoutPrepare(attempt: Attempt): Unprepared | undefined;
  /** May a change that keeps the value end without a prepare, and so without any request? */
  readonly keepsWithoutPrepare: boolean;
}

export const proposerRules: ProposerRules = {
  // The newest copy may come from an unfinished write. A read may return it only once it is chosen; a later read could
  // otherwise miss it.
  readable: settledValue,
  // The newest copy counts even if only one replica has it: the replicas that did not respond may have accepted it too,
  // so it may be chosen.
  current: newestOf,
  recognizes: ({ operationIds }, attemptId) => operationIds.includes(attemptId),
  withoutPrepare: continueLastWrite,
  // Only the accept shows that the node's last write is still the current value. A change that keeps the value sends
  // none.
  keepsWithoutPrepare: false,
};
