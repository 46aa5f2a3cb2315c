/**
 * Exactly once: each step of a saga takes effect once, even if its request is delivered several times.
 *
 * A response can be lost, so a caller has to repeat its request. The receiver must recognise the idempotency key and
 * not repeat the effect. Only a key that was delivered twice can show that, so a run without one is `unknown`.
 */

import { duplicate, lostResponse, randomPair } from '../../../core/evidence/facts.ts';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import { factsOf, partOf, requestKinds } from '../../../core/evidence/index.ts';
import { ordersPart } from '../../../core/evidence/orders.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import type { Checker } from '../../checker.ts';
import {
  collectFindings,
  copiedKeys,
  type Findings,
  invalidResult,
  isCopy,
  operationOf,
} from '../../evidence/index.ts';
import { concernsOrders, type EffectCall, effectCalls, orderCalls, stockMayBeEventual } from '../evidence/index.ts';
import { checkAnswers } from './answers.ts';
import { type Clause, clauses } from './clauses.ts';
import { findDuplicates } from './proofs.ts';
import { indexRecords, type RecordIndex } from './record-index.ts';
import { checkCauses, checkPaid, checkPlacements, checkRecords } from './records.ts';

const question = 'Did each logical effect happen exactly once, however often it was asked for?';

/**
 * Faults that make a request be delivered and answered twice. `retry-storm` is not one of them: it makes many requests,
 * but cuts most of them before they are answered. The checker still reports violations in such runs.
 */
const duplicatingNemeses: ReadonlySet<string> = new Set(['lost-response', 'duplicate', 'random-pair']);

export const exactlyOnce: Checker = {
  name: 'exactly-once',
  question,
  clauses,
  reads: (record) => record.kind === requestKinds.effect || isCopy(record),
  applies: (evidence) =>
    concernsOrders(evidence) &&
    describesPayments(evidence) &&
    evidence.nemeses.some((name) => duplicatingNemeses.has(name.split(':', 1)[0] ?? name)) &&
    !isAimedElsewhere(evidence) &&
    (evidence.ledger !== undefined || evidence.traffic.some(({ kind }) => kind === requestKinds.effect)),
  check: checkExactlyOnce,
};

/** The proof needs both a request that was delivered twice and the record that it left. */
function describesPayments(evidence: RunEvidence): boolean {
  const { paymentRecords, paymentRequests } = partOf(evidence, ordersPart).target.orders;
  return paymentRecords !== false && paymentRequests !== false;
}

/**
 * Were all these faults aimed at something other than effects, such as a COMMIT? Then the run did not ask for this
 * proof. Nor does a request that was picked at random ask for it, but it may happen to give it.
 */
function isAimedElsewhere(evidence: RunEvidence): boolean {
  const duplicating = evidence.faults.filter(({ nemesis }) => duplicatingNemeses.has(nemesis));
  const aimed = duplicating.filter(({ nemesis }) => nemesis !== randomPair.nemesis);
  return (
    duplicating.length > 0 &&
    aimed.every((fault) => (factsOf(fault, lostResponse) ?? factsOf(fault, duplicate))?.otherKind !== undefined) &&
    (aimed.length === duplicating.length || hadNoDuplicate(checkExactlyOnce(evidence)))
  );
}

const hadNoDuplicate = ({ verdict, examined }: CheckResult): boolean =>
  verdict === 'unknown' && (examined['keysDeliveredTwice'] ?? 0) === 0;

export function checkExactlyOnce(evidence: RunEvidence): CheckResult {
  // Its rules are promises of a shop. Another system may well answer a repeated request differently.
  if (!concernsOrders(evidence))
    return { verdict: 'unknown', question, summary: 'The run has no orders.', examined: {}, evidence: [] };
  const { ledger, target } = partOf(evidence, ordersPart);
  const findings = collectFindings<Clause>();
  const effects = effectCalls(evidence.traffic).toSorted((a, b) => a.record.receivedAt - b.record.receivedAt);
  const recordIndex = ledger === undefined ? undefined : indexRecords(ledger);
  const { keys, answers, duplicates, unseen } = examineKeys(evidence, effects, recordIndex, findings);
  const callsByStep = groupByName(effects, ({ record }) => operationOf(record));
  if (ledger !== undefined && recordIndex !== undefined) {
    const calls = orderCalls(evidence.history);
    checkRecords(ledger, recordIndex, callsByStep, calls, findings);
    if (evidence.attached !== true) checkCauses(ledger, recordIndex, callsByStep, findings);
    if (target.orders.paymentRecords !== false) checkPaid(ledger, recordIndex, calls, findings);
    checkPlacements(ledger, recordIndex, calls, copiedKeys(evidence.traffic), findings);
  }
  const examined = {
    effectCalls: effects.length,
    steps: callsByStep.size,
    keys,
    keysDeliveredTwice: duplicates.keys,
    provenDuplicates: duplicates.proven,
    provenRefunds: duplicates.provenByVerb['refund'] ?? 0,
    provenCaptures: duplicates.provenByVerb['capture'] ?? 0,
    provenReservations: duplicates.provenByVerb['reserve'] ?? 0,
    ...answers,
    paymentRecords: recordIndex?.payments.length ?? 0,
    reservations: recordIndex?.reservationsByStep.size ?? 0,
  };
  if (findings.total > 0) return invalidResult(question, findings, examined, duplicates.proofs);
  const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
    verdict,
    question,
    summary,
    examined,
    evidence: duplicates.proofs,
  });
  if (ledger === undefined)
    return result('unknown', 'The run has no final state, so the recorded effects are unknown.');
  if (evidence.attached === true)
    return result(
      'unknown',
      'Requests between services were not observed, so it is unknown whether any was delivered twice.',
    );
  if (effects.length === 0) return result('unknown', 'No service sent another a request with an effect.');
  if (unseen !== undefined)
    return result(
      'unknown',
      `No request with an effect had the key of a ${unseen}, so none was put to the test. The target must name these requests too.`,
    );
  if (duplicates.keys === 0)
    return result('unknown', `None of ${keys} keys was delivered twice, so no service had to recognise a duplicate.`);
  if (duplicates.proven === 0) {
    return result(
      'unknown',
      `${duplicates.keys} keys were delivered twice, but none of them has both two complete responses and a record to compare.`,
    );
  }
  return result(
    'valid',
    `${duplicates.keys} keys were delivered at least twice. For ${duplicates.proven} of them, the responses agree and there is exactly one record. No step left two records.`,
  );
}

/** A function of its own, so that the groups by key are freed before those by step are made: an hour has many. */
function examineKeys(
  evidence: RunEvidence,
  effects: readonly EffectCall[],
  recordIndex: RecordIndex | undefined,
  findings: Findings<Clause>,
) {
  const callsByKey = groupByName(effects, ({ record }) => record.idempotencyKey);
  // A service may pass a key on to the next one. Only the nodes of one role have to agree about it.
  const roles = new Map(evidence.nodes.map(({ name, role }) => [name, role]));
  function* deliveries(): Iterable<readonly [key: string, calls: readonly EffectCall[]]> {
    for (const [key, calls] of callsByKey) {
      for (const ofRole of Map.groupBy(calls, ({ record }) => roles.get(record.to)).values()) yield [key, ofRole];
    }
  }
  return {
    keys: callsByKey.size,
    answers: checkAnswers(deliveries(), stockMayBeEventual(partOf(evidence, ordersPart).ledger), findings),
    duplicates: findDuplicates(deliveries(), recordIndex),
    unseen: recordIndex === undefined ? undefined : unseenKindIn(recordIndex, callsByKey),
  };
}

/** Captures or refunds, if the requests of the one kind were seen under their keys, and none of the other. */
function unseenKindIn({ payments }: RecordIndex, callsByKey: ReadonlyMap<string, unknown>): string | undefined {
  const withKey = payments.filter(({ idempotencyKey }) => idempotencyKey !== '');
  const seen = new Set(withKey.flatMap(({ kind, idempotencyKey }) => (callsByKey.has(idempotencyKey) ? [kind] : [])));
  return seen.size === 0 ? undefined : withKey.find(({ kind }) => !seen.has(kind))?.kind;
}

function groupByName(
  calls: readonly EffectCall[],
  nameOf: (call: EffectCall) => string | undefined,
): ReadonlyMap<string, readonly EffectCall[]> {
  const named = calls.filter((call) => nameOf(call) !== undefined);
  return Map.groupBy(named, (call) => nameOf(call) ?? '');
}
