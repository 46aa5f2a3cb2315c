/** Finds the current value of a register in the copies that several replicas returned. */
import { compareBallots } from './ballot.ts';
import type { Accepted } from './protocol.ts';
import type { QuorumSizes } from './quorum.ts';

export function newestOf(copies: readonly Accepted[]): Accepted {
  return copies.reduce((newest, next) => (compareBallots(next.ballot, newest.ballot) > 0 ? next : newest), {
    ballot: null,
    envelope: null,
  });
}

/**
 * Returns the newest of at least R copies if it is certainly the chosen one: W replicas accepted it under the same
 * ballot, or no copy has a value. Otherwise returns `undefined`. No newer value can have been chosen before the read
 * began: W replicas would hold it, and at least one of them is among the R.
 */
export function settledValue(copies: readonly Accepted[], quorum: QuorumSizes): Accepted | undefined {
  if (copies.length < quorum.read) return undefined;
  const newest = newestOf(copies);
  if (newest.ballot === null) return newest;
  const agreeing = copies.filter((copy) => compareBallots(copy.ballot, newest.ballot) === 0).length;
  return agreeing >= quorum.write ? newest : undefined;
}
