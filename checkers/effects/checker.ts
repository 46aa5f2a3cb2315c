/**
 * Exactly-once under load, with no `check`. The explorer's oracle has judged what each customer left. This counts the
 * results, and gives the verdict.
 */

import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import {
  type CustomerRecord,
  type EffectFinding,
  exceptAccepted,
  isViolation,
  subjectOf,
} from '../../core/evidence/effects.ts';
import type { FaultRecord, RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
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

function checkEffects(evidence: RunEvidence): CheckResult {
  const [seen, faults] = [evidence.effects, faultsOfWhole(evidence)];
  if (seen === undefined) return resultMaker(question, {})('unknown', 'No effects of customers were compared.');
  const customers = new Map(seen.customers.map((one) => [one.key, one]));
  const served = seen.customers.filter(({ outcome }) => outcome === 'served').length;
  const examined = { customers: customers.size, served };

  const findings = collectFindings<(typeof clauses)[number]>();
  const blamed = seen.findings.filter(isViolation).map((finding) => {
    const customer = customers.get(finding.customer ?? '');
    return { finding, customer, fault: faults.find(({ id }) => id === finding.fault) };
  });
  // Only some examples are kept, and a fault that harms many customers must not crowd out the next bug.
  const firsts = [...Map.groupBy(blamed, ({ fault }) => fault).values()].flatMap((same) => same.slice(0, 1));
  for (const { finding, customer, fault } of new Set([...firsts, ...blamed])) {
    const sentences = [
      `${customer ? 'For one customer' : finding.table ? 'In sum' : 'Under load'}, ${finding.summary}.`,
      finding.kind === 'lost' && `That was still so after ${seen.horizonMs / 1000} s without work (--horizon).`,
    ];
    const when = fault && !finding.part && { atMs: Math.max(customer?.from ?? 0, fault.startedAt) / 1e6 + 1 };
    const hit = fault && { fault: fault.id, ...when };
    findings.violation(clauses.find((clause) => clause === finding.kind) ?? 'wrong-state', {
      summary: sentences.filter(Boolean).join(' '),
      data: { ...dataOf(finding, customer, faults), ...hit },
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
    `${counted`${served} served customer[s]`} got each effect exactly once${others}${exceptAccepted(seen)}. Compared: ${tables.join(', ')}.`,
  );
}

/** One for each cause, however many customers have it. */
function toReview(
  findings: readonly EffectFinding[],
  customers: ReadonlyMap<string, CustomerRecord>,
): readonly Evidence[] {
  return [...Map.groupBy(findings, ({ summary }) => summary).values()].flatMap(([first, ...same]): Evidence | [] => {
    if (first === undefined) return [];
    const customer = customers.get(first.customer ?? '');
    const who = customer === undefined ? '' : counted`, for ${same.length + 1} customer[s]`;
    const excuse = first.excuse === undefined ? '' : `, but ${first.excuse}`;
    return {
      kind: 'context',
      summary: `To review${who}: ${first.summary}${excuse}.`,
      data: dataOf(first, customer, []),
    };
  });
}

function dataOf(
  finding: EffectFinding,
  customer: CustomerRecord | undefined,
  faults: readonly FaultRecord[],
): NonNullable<Evidence['data']> {
  const { table, acceptance, ending, part } = finding;
  const subject = part === undefined ? customer && subjectOf(finding, customer, faults) : undefined;
  return defined({ subject, table, acceptance, ending });
}
