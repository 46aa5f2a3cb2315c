/**
 * Fencing: a leader that was paused and replaced must not overwrite its successor's data when it wakes up.
 *
 * A linearizability checker can miss this: the late write belongs to an operation that never completed, so it may
 * legally take effect late. This checker therefore judges the physical writes, as the proxies and the replicas' logs
 * recorded them. Kleppmann, "How to do distributed locking" (2016), describes the failure: the storage has to refuse
 * the write, because the lock can't.
 */

import { fencingPart, pauseLeader } from '../../core/evidence/fencing.ts';
import type { RunEvidence } from '../../core/evidence/index.ts';
import { partOf } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult } from '../evidence/index.ts';
import { checkAcceptedWrites, checkForgottenTokens, describe, sentence } from './acceptance.ts';
import { type Clause, clauses } from './clauses.ts';
import { type Exercise, exerciseOf } from './exercise.ts';
import { checkFinalReads } from './final-reads.ts';
import { deposesLeaders, leaderChangeOf } from './leader-change.ts';
import { readFenceLog } from './log-lines.ts';
import { neededTraffic } from './needed-traffic.ts';
import { checkOverlap } from './overlap.ts';
import { accepted, type ReplicaTraffic, readReplicaTraffic } from './replica-traffic.ts';
import { firstRounds, readQuorumOf, writeQuorum } from './rounds.ts';
import { checkTokens } from './tokens.ts';

const question = "Was every write of a deposed leader refused, and is its successor's state intact?";

export const fencing: Checker = {
  name: 'fencing',
  question,
  clauses,
  selects: neededTraffic,
  applies: deposesLeaders,
  check: checkFencing,
};

export function checkFencing(evidence: RunEvidence): CheckResult {
  const { replicas } = evidence;
  const {
    ledger,
    target: { fenceRefusal },
  } = partOf(evidence, fencingPart);
  const findings = collectFindings<Clause>();
  const quorum = writeQuorum(evidence);
  const log = readFenceLog(evidence.logs);
  // An attached run records only some of the writes, and those can't explain what the replicas hold. So no traffic is
  // judged.
  const traffic = readReplicaTraffic(evidence.attached === true ? [] : evidence.traffic, fenceRefusal);
  const changes = evidence.faults.flatMap((fault) => leaderChangeOf(fault) ?? []);

  checkTokens(log.elections, changes, findings);
  const claims = checkOverlap(evidence.signals, evidence.faults, findings);
  checkAcceptedWrites(traffic, quorum, findings);
  checkForgottenTokens(log.raises, traffic, findings);
  const readsBeganAt = evidence.windows.findLast(({ name }) => name === 'final-reads')?.from;
  const finalReads =
    ledger === undefined || readsBeganAt === undefined
      ? undefined
      : checkFinalReads(
          {
            cells: ledger.cells,
            readQuorum: readQuorumOf(evidence),
            beganAt: readsBeganAt,
            replicas,
            traffic,
            quorum,
          },
          findings,
        );

  const examined = {
    elections: log.elections.length,
    claimsToLead: claims,
    leaderChanges: changes.length,
    fencedWrites: traffic.fencedWrites,
    staleArrivals: traffic.staleWrites.length,
    staleArrivalsRefusedByFence: traffic.staleWrites.filter(({ record }) => traffic.refusedByFence(record)).length,
    staleArrivalsRefusedOtherwise: traffic.staleWrites.filter(
      ({ record }) => !traffic.refusedByFence(record) && !accepted(record),
    ).length,
    rejectionLogLines: log.rejectionCount,
    finalReadKeys: finalReads?.keys ?? 0,
    finalReadSubsets: finalReads?.subsets ?? 0,
  };
  const context = contextOf(traffic, finalReads?.openKeys ?? []);
  if (findings.total > 0) return invalidResult(question, findings, examined, context);

  const refusalsAreLogged = fenceRefusal.logged;
  const rounds = changes.length === 0 ? [] : firstRounds(traffic.writes, quorum);
  const exercises = changes.map((change) =>
    exerciseOf(change, { replicas, traffic, rounds, quorum, log, refusalsAreLogged, ...defined({ finalReads }) }),
  );
  const proven = exercises.filter((exercise) => exercise.missing.length === 0);
  const result = (verdict: CheckResult['verdict'], summary: string, proofs: readonly Evidence[]): CheckResult => ({
    verdict,
    question,
    summary,
    examined,
    evidence: [...proofs, ...context],
  });
  if (replicas.length === 0)
    return result('unknown', 'The evidence names no replicas, so there is nothing to check.', []);
  if (proven.length === 0) return result('unknown', summaryWithoutProof(evidence, exercises), []);
  const refusals = examined.staleArrivalsRefusedByFence;
  return result(
    'valid',
    counted`In ${proven.length} of ${changes.length} leader change[s], the deposed leader's write reached all ${replicas.length} replicas, and each of them refused it ` +
      `(${refusals} refusals in all). Final reads through every quorum show the successor's data.`,
    proven.flatMap(({ proofs }) => proofs),
  );
}

function summaryWithoutProof(evidence: RunEvidence, exercises: readonly Exercise[]): string {
  if (exercises.length === 0) {
    return evidence.faults.some(({ nemesis }) => nemesis === pauseLeader.nemesis)
      ? 'A leader was paused, but the fault recorded no token for it, so tokens cannot be compared.'
      : 'No leader was deposed, so no stale write was ever attempted.';
  }
  const nearest = exercises.reduce((best, next) => (next.missing.length < best.missing.length ? next : best));
  const none =
    exercises.length === 1 ? 'The leader change did not prove' : `None of ${exercises.length} leader changes proved`;
  return `${none} fencing; ${nearest.change.faultId}: ${nearest.missing.join('; ')}.`;
}

/** Events that are neither a violation nor a proof, but that a reader may ask about. */
function contextOf(traffic: ReplicaTraffic, openKeys: readonly string[]): readonly Evidence[] {
  const shown = 10;
  const notFenced = traffic.staleWrites
    .filter(({ record }) => !traffic.refusedByFence(record) && !accepted(record))
    .slice(0, shown);
  return [
    ...notFenced.map(
      (arrival): Evidence => ({
        ...describe(arrival),
        kind: 'context',
        summary: `${sentence(arrival)} and ${arrival.record.status === undefined ? 'its response was never seen' : `answered ${arrival.record.status}`}. It neither accepted the write nor refused it because of the token.`,
      }),
    ),
    ...traffic.stalePromises.slice(0, shown).map(
      (arrival): Evidence => ({
        ...describe(arrival),
        kind: 'context',
        summary: `${arrival.replica} answered a prepare request of ${arrival.record.from} under token ${arrival.token}, after it had acknowledged token ${arrival.stored.token}. That is legal, because a prepare writes nothing.`,
      }),
    ),
    ...(openKeys.length === 0
      ? []
      : [
          {
            kind: 'context' as const,
            summary: `Replicas differ on ${openKeys.slice(0, shown).join(', ')} because of a write that was never acknowledged, or that was made while they were read. Reads may legally show it or not.`,
            data: { keys: openKeys },
          },
        ]),
  ];
}
