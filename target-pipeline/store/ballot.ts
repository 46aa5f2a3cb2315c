/**
 * A ballot numbers one version of a register. Ballots are compared by fencing token, then by counter, then by proposer.
 * The token comes first, so every write of a new leader is newer than any write that the leader before it left
 * unfinished. A read that repairs a register can therefore never bring such a stale write back.
 */
export type Ballot = readonly [token: number, counter: number, proposer: string];

export function compareBallots(a: Ballot | null, b: Ballot | null): number {
  if (a === null || b === null) return (a === null ? 0 : 1) - (b === null ? 0 : 1);
  if (a[0] !== b[0]) return a[0] - b[0];
  if (a[1] !== b[1]) return a[1] - b[1];
  return a[2] < b[2] ? -1 : a[2] > b[2] ? 1 : 0;
}

/**
 * A ballot newer than `previous`. It has a higher token, or the same token and a counter that is higher by
 * `counterStep`.
 */
export function nextBallot(previous: Ballot | null, token: number, proposer: string, counterStep: number): Ballot {
  if (previous === null || previous[0] < token) return [token, counterStep, proposer];
  return [previous[0], previous[1] + counterStep, proposer];
}

/** Sequence numbers have a fixed length, so that they are in order as text. */
const sequenceDigits = 12;

/**
 * The ballot directly after this one: `order-1~x7Qa.0` is followed by `order-1~x7Qa.0+000000000001`, and so on. No
 * other ballot lies between the two, because no other attempt has the same id. So a promise for the first is a promise
 * for all that follow it.
 */
export function ballotDirectlyAfter([token, counter, proposer]: Ballot): Ballot {
  const [attemptId, sequence = '0'] = proposer.split('+');
  return [token, counter, `${attemptId}+${String(Number(sequence) + 1).padStart(sequenceDigits, '0')}`];
}

export function newerBallot(a: Ballot | null, b: Ballot | null): Ballot | null {
  return compareBallots(a, b) >= 0 ? a : b;
}
