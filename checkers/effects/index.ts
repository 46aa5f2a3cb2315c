/**
 * Exactly-once under load, with no `check`. The run has compared what each customer left with the baseline, since that
 * needs the living stores. This decides what the differences mean for the verdict, and finds the fault for each.
 */

import { atSeam } from '../../core/evidence/coverage.ts';
import { type CustomerRecord, type EffectFinding, isViolation } from '../../core/evidence/effects.ts';
import { fixes } from '../../core/evidence/fixes.ts';
import type { FaultRecord, RunEvidence } from '../../core/evidence/index.ts';
import { factsOf } from '../../core/evidence/index.ts';
import { takeover } from '../../core/evidence/takeover.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import { groupBy } from '../../core/util/group-by.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult, resultMaker } from '../evidence/index.ts';

const question = 'Did each customer who was served get every effect exactly once, and did no other get one twice?';
const clauses = ['doubled', 'lost', 'wrong-state'] as const;
const openShown = 10;

export const effects: Checker = {
  name: 'effects',
  question,
  clauses,
  applies: (evidence) => evidence.effects !== undefined,
  check: checkEffects,
};

function checkEffects({ effects: seen, faults }: RunEvidence): CheckResult {
  if (seen === undefined) return resultMaker(question, {})('unknown', 'No effects of customers were compared.');
  const customers = new Map(seen.customers.map((one) => [one.key, one]));
  const served = seen.customers.filter(({ outcome }) => outcome === 'served').length;
  const examined = { customers: customers.size, served };

  const findings = collectFindings<(typeof clauses)[number]>();
  const blamed = seen.findings.filter(isViolation).map((finding) => {
    const customer = customers.get(finding.customer ?? '');
    return { finding, customer, fault: customer && faultOf(customer, faults) };
  });
  // Only some examples are kept, and a fault that harms many customers must not crowd out the next bug.
  const firsts = [...groupBy(blamed, ({ fault }) => fault).values()].flatMap((same) => same.slice(0, 1));
  for (const { finding, customer, fault } of new Set([...firsts, ...blamed])) {
    const fix = fault && hadSuccessor(fault) && finding.kind === 'doubled' ? 'fencing' : finding.fix;
    const sentences = [
      `${customer === undefined ? 'In sum' : 'For one customer'}, ${finding.summary}.`,
      finding.kind === 'lost' && `That was still so after ${seen.horizonMs / 1000} s without work (--horizon).`,
      fix && `The usual fix is ${fixes[fix]}.`,
    ];
    const hit = customer && fault && { fault: fault.id, atMs: Math.max(customer.from, fault.startedAt) / 1e6 + 1 };
    findings.violation(clauses.find((clause) => clause === finding.kind) ?? 'wrong-state', {
      summary: sentences.filter(Boolean).join(' '),
      data: { ...dataOf(finding, customer, fault), ...hit },
    });
  }

  const open = [
    ...toReview(
      seen.findings.filter((one) => !isViolation(one)),
      customers,
    ),
    ...seen.doubts.map((text): Evidence => ({ kind: 'context', summary: `Not judged: ${text}.` })),
  ];
  const context = open.slice(0, openShown);
  if (findings.total > 0) return invalidResult(question, findings, examined, context);
  const result = resultMaker(question, examined, context);
  if (open.length > 0) {
    const more = open.length > 3 ? ` The report has ${Math.min(open.length, openShown) - 3} more.` : '';
    return result(
      'unknown',
      open
        .slice(0, 3)
        .map(({ summary }) => summary)
        .join(' ') + more,
    );
  }
  if (served === 0) return result('unknown', 'No customer was served.');
  const tables = [...seen.compared, ...seen.summed.map((name) => `${name} (in sum)`)];
  if (tables.length === 0) return result('unknown', 'The customers have left nothing that was compared.');
  const others = served < customers.size ? `, and the ${customers.size - served} others none twice` : '';
  return result(
    'valid',
    `${counted`${served} served customer[s]`} got each effect exactly once${others}. Compared: ${tables.join(', ')}.`,
  );
}

/** Without one, the paused node has repeated its own call after a time-out, and no fence would stop that. */
function hadSuccessor(fault: FaultRecord): boolean {
  const pause = factsOf(fault, takeover);
  return pause === undefined ? fault.nemesis === 'pause-leader' : pause.successor !== undefined;
}

/** One for each cause, however many customers have it. */
function toReview(
  findings: readonly EffectFinding[],
  customers: ReadonlyMap<string, CustomerRecord>,
): readonly Evidence[] {
  return [...groupBy(findings, ({ summary }) => summary).values()].flatMap(([first, ...same]): Evidence | [] => {
    if (first === undefined) return [];
    const customer = customers.get(first.customer ?? '');
    const who = customer === undefined ? '' : counted`, for ${same.length + 1} customer[s]`;
    const excuse = first.excuse === undefined ? '' : `, but ${first.excuse}`;
    const advice =
      first.column === undefined
        ? ''
        : ` If ${first.table}.${first.column} is only bookkeeping, name it under \`ignore\` in the accept file.`;
    return {
      kind: 'context',
      summary: `To review${who}: ${first.summary}${excuse}.${advice}`,
      data: dataOf(first, customer),
    };
  });
}

function dataOf(
  { words = [], writes = [], table, acceptance }: EffectFinding,
  customer: CustomerRecord | undefined,
  fault?: FaultRecord,
): NonNullable<Evidence['data']> {
  // With serial keys, no request of the workers has the customer's id.
  const pause = fault && factsOf(fault, takeover);
  const ofPause = pause?.customers.length === 0 ? [pause.held, pause.successor?.request, pause.staleWrite.request] : [];
  const hit = fault && factsOf(fault, atSeam);
  const ofHit = hit?.customers.length === 0 && hit.request !== undefined ? [hit.request] : [];
  const arrivals = [...writes, ...ofHit, ...ofPause.flatMap((request) => request?.at ?? [])];
  const subject = customer && { title: `${customer.journey} ${customer.key}`, journey: customer.key, words, arrivals };
  return defined({ subject, table, acceptance });
}

/** The one that names this customer, or overlaps most with its work. Work without its id may go on until the next. */
function faultOf(
  { key, from, to, lastWriteAt = to }: CustomerRecord,
  faults: readonly FaultRecord[],
): FaultRecord | undefined {
  const overlapOf = ({ startedAt, healedAt = Number.POSITIVE_INFINITY }: FaultRecord): number =>
    Math.min(healedAt, Math.max(to, lastWriteAt)) - Math.max(startedAt, from);
  const naming = faults.find((fault) => (factsOf(fault, takeover) ?? factsOf(fault, atSeam))?.customers.includes(key));
  return (
    naming ?? faults.filter(({ healedAt = from }) => healedAt >= from).sort((a, b) => overlapOf(b) - overlapOf(a))[0]
  );
}
