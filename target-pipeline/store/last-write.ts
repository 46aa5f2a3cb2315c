/**
 * A node that wrote a register last can write it again without a prepare. It uses the ballot directly after that of its
 * last write. If another proposer has prepared since then, its ballot is newer than both, and replicas refuse the
 * accept. Prepares would otherwise be almost half of all requests. One replica may have stored a refused accept all
 * the same, and the retry recognises that by `operationIds`, so names of nodes must be unique.
 */
import { type Ballot, ballotDirectlyAfter, compareBallots } from './ballot.ts';
import type { Accepted, Envelope, Fence } from './protocol.ts';

/**
 * A write of this node that a write quorum accepted. It is kept in memory only, so a node knows none after a restart.
 */
export interface LastWrite {
  readonly ballot: Ballot;
  readonly envelope: Envelope;
  /**
   * For each scope, the token with which this node prepared the register. No other node has written the register since
   * then.
   */
  readonly tokens: ReadonlyMap<string, number>;
}

/** One attempt of a change, before it has sent a request. */
export interface Attempt {
  /** 0 for the first attempt. */
  readonly number: number;
  readonly fence: Fence | undefined;
  /** The ballot to prepare. It is newer than all that this node knows. */
  readonly newBallot: Ballot;
  /** Absent unless this node's previous change of the register ended with a write. */
  readonly lastWrite: LastWrite | undefined;
}

/** The ballot of a write without a prepare, and the envelope that the write starts from. */
export interface Unprepared {
  readonly ballot: Ballot;
  readonly envelope: Envelope | null;
}

const unfenced: Fence = { scope: '', token: 0 };

/** Returns `undefined` if the attempt must prepare. */
export function continueLastWrite({ number, fence = unfenced, lastWrite }: Attempt): Unprepared | undefined {
  // Only replicas can tell the value: it may be from another node, or from before a restart.
  if (lastWrite === undefined) return undefined;
  // The first attempt was refused or not acknowledged, so the last write may no longer be the newest.
  if (number > 0) return undefined;
  // A higher token must get into the ballot. A lower one must be refused before its write reaches any replica.
  if (lastWrite.tokens.get(fence.scope) !== fence.token) return undefined;
  return { ballot: ballotDirectlyAfter(lastWrite.ballot), envelope: lastWrite.envelope };
}

/**
 * The tokens of a write that started from `current`. Those of other scopes still count if no other node has written in
 * between.
 */
export function tokensAfter(
  lastWrite: LastWrite | undefined,
  current: Accepted,
  fence = unfenced,
): LastWrite['tokens'] {
  const isUnbroken = lastWrite !== undefined && compareBallots(current.ballot, lastWrite.ballot) === 0;
  return new Map(isUnbroken ? lastWrite.tokens : []).set(fence.scope, fence.token);
}
