/**
 * Exactly-once, with no `check`. The oracle has judged what each customer left. This counts the results, and gives the
 * verdict. It is called `effects` under load, and `endings` in an exploration.
 */

import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import {
  type CustomerRecord,
  doubtsIn,
  type EffectFinding,
  type EffectsEvidence,
  exceptAccepted,
  findingsIn,
  isViolation,
  subjectOf,
} from '../../core/evidence/effects.ts';
import { type Exploration, kindsWith } from '../../core/evidence/exploration.ts';
import type { FaultRecord, RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult, resultMaker } from '../evidence/index.ts';
import { doubtsOnTrials, madeIn, whatHeldIn } from './trials.ts';

const openShown = 10;

const ofLoad = {
  question: 'Did each customer who was served get every effect exactly once, and did no other get one twice?',
  clauses: ['doubled', 'lost', 'wrong-state'],
};
const ofExploration = {
  question: "Did each effect of a journey happen once, or not at all and the customer wasn't told otherwise?",
  clauses: [...kindsWith('breaksPromise'), 'rejected'],
};

export const effects: Checker = {
  name: 'effects',
  ...ofLoad,
  applies: (evidence) => evidence.effects !== undefined,
  check: (evidence) => check(ofLoad, evidence.effects, evidence),
};

export const endings: Checker = {
  name: 'endings',
  ...ofExploration,
  applies: ({ exploration }) => exploration !== undefined,
  check: (evidence) => check(ofExploration, evidence.exploration && effectsOf(evidence.exploration), evidence),
};

const effectsOf = (judged: Exploration): EffectsEvidence => ({
  ...{ horizonMs: judged.horizonMs, customers: [], compared: [], summed: [], judged },
  ...{ findings: findingsIn(judged), doubts: doubtsIn(judged) },
});

/** The last of `clauses` stands for all other kinds. */
function check(
  { question, clauses }: typeof ofLoad,
  seen: EffectsEvidence | undefined,
  evidence: RunEvidence,
): CheckResult {
  if (seen === undefined) return resultMaker(question, {})('unknown', 'No effects of customers were compared.');
  const [{ exploration }, faults] = [evidence, faultsOfWhole(evidence)];
  const customers = new Map(seen.customers.map((one) => [one.key, one]));
  const served = seen.customers.filter(({ outcome }) => outcome === 'served').length;
  const examined = exploration ? figuresOf(exploration) : { customers: customers.size, served };

  const findings = collectFindings<string>();
  const blamed = seen.findings.filter(isViolation).map((finding) => {
    const customer = customers.get(finding.customer ?? '');
    return { finding, customer, fault: faults.find(({ id }) => id === finding.fault) };
  });
  // Only some examples are kept, and a fault that harms many customers must not crowd out the next bug.
  const firsts = [...Map.groupBy(blamed, ({ fault }) => fault).values()].flatMap((same) => same.slice(0, 1));
  for (const { finding, customer, fault } of new Set([...firsts, ...blamed])) {
    const sentences = [
      exploration
        ? sentenceOf(finding, exploration)
        : `${customer ? 'For one customer' : finding.table ? 'In sum' : 'Under load'}, ${finding.summary}.`,
      finding.kind === 'lost' && `That was still so after ${seen.horizonMs / 1000} s without work (--horizon).`,
    ];
    const when = fault && !finding.part && { atMs: Math.max(customer?.from ?? 0, fault.startedAt) / 1e6 + 1 };
    const hit = fault && { fault: fault.id, ...when };
    findings.violation(clauses.find((clause) => clause === finding.kind) ?? String(clauses.at(-1)), {
      summary: sentences.filter(Boolean).join(' '),
      data: { ...dataOf(finding, customer, faults), ...hit },
    });
  }

  const open = seen.findings.filter((one) => !isViolation(one));
  // The known file may have added one since.
  const doubts = [...new Set([...seen.doubts, ...(seen.judged?.doubts ?? [])])];
  const context = [
    ...toReview(open, customers),
    ...doubts.map((text): Evidence => ({ kind: 'context', summary: `Not judged: ${text}.` })),
  ].slice(0, openShown);
  if (findings.total > 0) return invalidResult(question, findings, examined, context);
  const result = resultMaker(question, examined, context);
  const reasons = [
    ...doubts,
    ...(open.length > 0 ? [counted`${open.length} ending[s] [is|are] to review`] : []),
    ...(exploration ? doubtsOnTrials(exploration) : []),
  ];
  if (reasons.length > 0) return result('unknown', `${reasons.join('; ')}.`);
  if (exploration) {
    const held = whatHeldIn(exploration);
    return held === undefined ? result('unknown', 'No trial was run.') : result('valid', held);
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

const figuresOf = (exploration: Exploration): CheckResult['examined'] => ({
  seams: exploration.journeys.flatMap(({ seams }) => seams).length,
  trials: madeIn(exploration),
  endings: exploration.endings.length,
});

function sentenceOf({ ending: id, summary }: EffectFinding, { endings: all, trials }: Exploration): string {
  const { journey, trial, retries } = all.find((one) => one.id === id) ?? {};
  const causes = trials.find(({ name }) => name === trial)?.failures.map(({ inWords }) => inWords) ?? [];
  return `${journey}: when ${[...causes, ...(retries ? ['the customer retries'] : [])].join(', and ')}, ${summary}.`;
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
