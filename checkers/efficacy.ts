/**
 * Efficacy: did the faults have the effect they were meant to have? A fault without effect doesn't test the target, so
 * a fault without proof makes the run `unknown`. It is no evidence against the target either, so the result is never
 * `invalid`.
 */

import { type Coverage, faultsOfWhole } from '../core/evidence/coverage.ts';
import { randomPair } from '../core/evidence/facts.ts';
import { type FaultRecord, isFault, type RunEvidence } from '../core/evidence/index.ts';
import { drawOf, isDrawn, isPairProven, pairOf } from '../core/evidence/pairs.ts';
import { takeoversInWords } from '../core/evidence/takeover.ts';
import type { CheckResult, Evidence } from '../core/history/index.ts';
import type { Checker } from './checker.ts';
import { isExcusedPause, lackOfTakeover } from './takeovers.ts';

const question = 'Was every fault applied where it was meant to be, proven to have had its effect, and healed?';

export const efficacy: Checker = {
  name: 'efficacy',
  question,
  subject: 'run',
  applies: faultsRequested,
  check: checkEfficacy,
};

/** `none` stands for a control run without faults. */
function requestedNemeses(evidence: RunEvidence): readonly string[] {
  return evidence.nemeses.filter((name) => name !== 'none');
}

function faultsRequested(evidence: RunEvidence): boolean {
  return requestedNemeses(evidence).length > 0 || evidence.faults.length > 0 || evidence.coverage !== undefined;
}

export function checkEfficacy(evidence: RunEvidence): CheckResult {
  const { revision = 1 } = evidence;
  const faults = faultsOfWhole(evidence);
  const judged = faults.map((fault) => ({ fault, shortcomings: shortcomingsOf(fault) }));
  const failing = judged.filter(({ shortcomings }) => shortcomings.length > 0);
  // Before revision 3, no pair was drawn again, and any proven pick made up for one whose request never came.
  const hasProvenPick = judged.some(
    ({ fault, shortcomings }) => isFault(fault, randomPair) && shortcomings.length === 0,
  );
  const isExcused = (fault: FaultRecord): boolean =>
    (hasProvenPick && isFault(fault, randomPair) && fault.facts.hits === 0) || isExcusedPause(fault, faults);
  const counted = judged.filter(({ fault }) => !isExcused(fault));
  const isMadeUpFor = (fault: FaultRecord): boolean =>
    revision >= 3 && drawOf(fault) !== undefined
      ? isPairProven(pairOf(fault), faults)
      : isExcused(fault) || isMostlyProven(fault.nemesis, counted);
  const spoiling = failing.filter(({ fault }) => fault.healedAt === undefined || !isMadeUpFor(fault));
  const examined = {
    faults: faults.length,
    proofs: faults.reduce((sum, { proofs }) => sum + proofs.length, 0),
    proofsThatHold: faults.reduce((sum, { proofs }) => sum + proofs.filter(({ holds }) => holds).length, 0),
    healed: faults.filter(({ healedAt }) => healedAt !== undefined).length,
  };
  const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
    verdict,
    question,
    // A doubt is printed whole, and a sentence for each takeover would bury its reason.
    summary: [summary, ...(verdict === 'valid' ? takeoversInWords(faults) : [])].join(' '),
    examined,
    evidence: judged.map(({ fault, shortcomings }) => evidenceOf(fault, shortcomings)),
  });
  const neverInjected = requestedNemeses(evidence).filter((name) => !faults.some((fault) => injectedBy(fault, name)));
  if (!faultsRequested(evidence)) return result('unknown', 'No fault was requested.');
  if (neverInjected.length > 0) return result('unknown', `Requested but never injected: ${neverInjected.join(', ')}.`);
  const lack = lackOfTakeover({ ...evidence, faults });
  if (lack !== undefined) return result('unknown', lack);
  const gap = evidence.coverage && gapIn(evidence.coverage);
  if (gap !== undefined) return result('unknown', gap);
  if (spoiling.length > 0) {
    const named = spoiling.slice(0, 3).map(({ fault, shortcomings }) => `${fault.id}: ${shortcomings.join(', ')}`);
    return result('unknown', `${spoiling.length} of ${faults.length} faults prove nothing; ${named.join('; ')}.`);
  }
  const without =
    failing.length === 0
      ? ''
      : ` ${failing.length} of them had no proven effect; others ${failing.some(({ fault }) => isDrawn(fault)) ? '' : 'of their kind '}did.`;
  return result(
    'valid',
    faults.length === 1
      ? `The fault was applied and healed, and ${examined.proofsThatHold === 1 ? '1 observation proves' : `${examined.proofsThatHold} observations prove`} its effect.`
      : `All ${faults.length} faults were applied and healed, and ${examined.proofsThatHold} observations prove their effect.${without}`,
  );
}

/** Why the plan of faults is not done. */
function gapIn({ entries }: Coverage): string | undefined {
  const hit = entries.filter(({ state }) => state === 'hit');
  const open = entries.filter(({ state }) => state === 'not hit');
  // A shard may have none of a small plan.
  if (open.length === 0)
    return hit.length > 0 || entries.some(({ elsewhere }) => elsewhere)
      ? undefined
      : 'The plan has no fault: each is left out, or does not apply.';
  const reasons = [...Map.groupBy(open, ({ why }) => why)].map(
    ([why, [first, ...others]]) =>
      `Not hit: ${first?.name}${others.length > 0 ? ` and ${others.length} more` : ''}, because ${why}.`,
  );
  return `The plan is not done: ${hit.length} of its ${hit.length + open.length} trials hit. ${reasons.join(' ')}`;
}

/** In a long run, a fault now and then meets no request. That takes nothing from the many others of its kind. */
const unprovenShareMax = 0.1;

function isMostlyProven(
  nemesis: string,
  judged: readonly { readonly fault: FaultRecord; readonly shortcomings: readonly string[] }[],
): boolean {
  const ofKind = judged.filter(({ fault }) => fault.nemesis === nemesis);
  return ofKind.filter(({ shortcomings }) => shortcomings.length > 0).length <= unprovenShareMax * ofKind.length;
}

/**
 * Did this nemesis inject the fault? A nemesis that combines others either records their faults under its own name, or
 * begins their ids with its name and a number. Without the number, `pause-leader-1` would count as a fault of `pause`.
 */
function injectedBy(fault: FaultRecord, name: string): boolean {
  const [base = name] = name.split(':');
  return (
    fault.nemesis === base ||
    fault.id === base ||
    (fault.id.startsWith(`${base}-`) && /^\d/.test(fault.id.slice(base.length + 1)))
  );
}

function shortcomingsOf(fault: FaultRecord): readonly string[] {
  const { targets, proofs, startedAt, healedAt } = fault;
  return [
    ...(targets.length === 0 ? ['it hit nothing'] : []),
    ...(proofs.length === 0 ? ['nothing shows that it had an effect'] : []),
    ...proofs
      .filter(({ holds }) => !holds)
      .map(({ claim, detail }) => `"${claim}" does not hold${detail === undefined ? '' : ` (${detail})`}`),
    ...(healedAt === undefined ? ['it was never healed'] : []),
    ...(healedAt !== undefined && healedAt < startedAt ? ['it was healed before it began'] : []),
  ];
}

function evidenceOf(fault: FaultRecord, shortcomings: readonly string[]): Evidence {
  const { id, nemesis, targets, startedAt, healedAt, proofs } = fault;
  return {
    kind: shortcomings.length === 0 ? 'proof' : 'context',
    summary: `${id} on ${targets.join(', ') || 'nothing'}: ${shortcomings.length === 0 ? proofs.map(({ claim }) => claim).join('; ') : shortcomings.join('; ')}.`,
    data: { fault: id, nemesis, targets, startedAt, healedAt: healedAt ?? null, proofs },
  };
}
