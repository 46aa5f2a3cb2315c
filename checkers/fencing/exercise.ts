/**
 * Did a leader change really test fencing? It did if the successor's write was acknowledged first, and then a write of
 * the deposed leader reached every replica. Each replica must have stored the higher token by then, and must have
 * refused the write because of it.
 */
import type { Evidence } from '../../core/history/index.ts';
import type { FinalReads } from './final-reads.ts';
import type { LeaderChange } from './leader-change.ts';
import type { FenceLog } from './log-lines.ts';
import type { ReplicaTraffic, StaleArrival } from './replica-traffic.ts';
import { acknowledgedAt, type Round } from './rounds.ts';

export interface Exercise {
  readonly change: LeaderChange;
  /** What the leader change failed to show. Empty: it tested fencing completely. */
  readonly missing: readonly string[];
  readonly proofs: readonly Evidence[];
}

export interface ExerciseInput {
  readonly replicas: readonly string[];
  readonly traffic: ReplicaTraffic;
  /** The first that was acknowledged under each token. */
  readonly rounds: readonly Round[];
  readonly quorum: number;
  readonly log: FenceLog;
  /** A refusal counts only if the replica also logged it. */
  readonly refusalsAreLogged: boolean;
  /** Absent when the run has no final state. */
  readonly finalReads?: FinalReads;
}

export function exerciseOf(change: LeaderChange, input: ExerciseInput): Exercise {
  const { scope, oldLeader, oldToken, newLeader, newToken } = change;
  const notProven = (...missing: readonly string[]): Exercise => ({ change, missing, proofs: [] });
  if (newToken === undefined || newLeader === undefined) return notProven(`no node took over from ${oldLeader}`);
  if (newToken <= oldToken)
    return notProven(`the successor's token ${newToken} is not greater than the deposed leader's ${oldToken}`);

  const successorWrite = firstAcknowledged(input, scope, newToken);
  if (successorWrite === undefined)
    return notProven(`no write of the successor ${newLeader} under token ${newToken} was acknowledged`);

  const stale = input.traffic.staleWrites.filter((arrival) => arrival.scope === scope && arrival.token === oldToken);
  if (stale.length === 0) {
    return notProven(
      `no write under the deposed leader's token ${oldToken} reached any replica after it had stored a higher one`,
    );
  }

  const missing: string[] = [];
  const proofs: Evidence[] = [];
  const keys = new Set<string>();
  for (const replica of input.replicas) {
    const found = proofFor(replica, stale, successorWrite.at, input);
    if (typeof found === 'string') missing.push(found);
    else {
      proofs.push(found.proof);
      keys.add(found.key);
    }
  }
  if (input.finalReads === undefined) missing.push('the run has no final reads');
  if (missing.length > 0) return notProven(...missing);

  return {
    change,
    missing,
    proofs: [
      {
        kind: 'proof',
        summary:
          `${newLeader} took over from ${oldLeader} with token ${newToken} > ${oldToken}, and its write to ${successorWrite.round.key} was acknowledged by ` +
          `${successorWrite.round.acceptedBy.size} replicas before the deposed leader's write arrived.`,
        traffic: [...successorWrite.round.acceptedBy.values()].map(({ id }) => id),
        data: {
          fault: change.faultId,
          scope,
          token: oldToken,
          higherToken: newToken,
          acknowledgedAt: successorWrite.at,
        },
      },
      ...proofs,
      {
        kind: 'proof',
        summary: `Final reads of ${[...keys].join(', ')} through every read quorum agree, and none shows the deposed leader's write.`,
        data: { fault: change.faultId, keys: [...keys] },
      },
    ],
  };
}

function firstAcknowledged(
  { rounds, quorum }: ExerciseInput,
  scope: string,
  newToken: number,
): { readonly round: Round; readonly at: number } | undefined {
  let first: { round: Round; at: number } | undefined;
  for (const round of rounds) {
    if (round.scope !== scope || round.token === undefined || round.token < newToken) continue;
    const at = acknowledgedAt(round, quorum);
    if (at !== undefined && (first === undefined || at < first.at)) first = { round, at };
  }
  return first;
}

/**
 * The refusal that proves the fence of one replica. If there is none, says what is missing, for the request that came
 * closest.
 */
function proofFor(
  replica: string,
  stale: readonly StaleArrival[],
  successorWroteAt: number,
  { traffic, log, refusalsAreLogged, finalReads }: ExerciseInput,
): { readonly proof: Evidence; readonly key: string } | string {
  const onReplica = stale.filter((arrival) => arrival.replica === replica);
  if (onReplica.length === 0) return `no stale write reached ${replica} after it had stored a higher token`;
  const afterSuccessor = onReplica.filter(
    ({ record }) => record.forwardedAt !== undefined && record.forwardedAt > successorWroteAt,
  );
  if (afterSuccessor.length === 0)
    return `the stale write reached ${replica} before a write of the successor was acknowledged`;
  const refusedHere = afterSuccessor.filter(({ record }) => traffic.refusedByFence(record));
  const [nearest] = afterSuccessor;
  if (refusedHere.length === 0) {
    const { status, problem } = nearest?.record ?? {};
    const answer =
      status === undefined
        ? 'its response was never seen'
        : `it answered ${status}${problem === undefined ? '' : ` (${problem})`}`;
    return `the stale write reached ${replica}, but was not refused because of its token: ${answer}`;
  }
  const logged = refusedHere.flatMap((arrival) => {
    const { key } = arrival.record;
    const line = key === undefined ? undefined : log.rejection(arrival.scope, replica, key, arrival.token);
    return key === undefined || (line === undefined && refusalsAreLogged) ? [] : [{ arrival, key, line }];
  });
  const [anyLogged] = logged;
  if (anyLogged === undefined) {
    return refusalsAreLogged
      ? `${replica} refused the stale write, but no fence.rejected line in its log confirms it`
      : `${replica} refused a stale write, but that write names no key`;
  }
  const withFinalRead = logged.find(({ key }) => finalReads === undefined || finalReads.isFinal(key));
  if (withFinalRead === undefined)
    return `${anyLogged.key}, the key of the stale write, was not read from every replica while no write changed it`;
  const { arrival, key, line } = withFinalRead;
  return {
    key,
    proof: {
      kind: 'proof',
      summary:
        `${replica} refused ${arrival.record.from}'s write to ${key} under token ${arrival.token}: ` +
        `it had acknowledged token ${arrival.stored.token} before the write arrived.`,
      traffic: [arrival.stored.witness.id, arrival.record.id],
      ...(line === undefined ? {} : { logLines: [{ node: line.node, line: line.line }] }),
      data: {
        replica,
        key,
        scope: arrival.scope,
        token: arrival.token,
        higherToken: arrival.stored.token,
        from: arrival.record.from,
      },
    },
  };
}
