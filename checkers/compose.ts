/**
 * Combines the results of many checkers into one verdict.
 *
 * `checkers` holds the results that make up the verdict: merging their verdicts gives the same one. If the run was not
 * meant to exercise a property (`applies` returns false), its result goes to `notExercised` as `unknown`, and does not
 * affect the verdict. But a violation always counts, and so does an error of the checker.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import { type CheckResult, mergeVerdicts, type RunVerdict, type Verdict } from '../core/history/index.ts';
import type { Checker, CheckLimits } from './checker.ts';

interface CheckerOutcome {
  readonly checker: Checker;
  readonly result: CheckResult;
  readonly counts: boolean;
}

export async function composeVerdict(
  evidence: RunEvidence,
  checkers: readonly Checker[],
  limits: CheckLimits,
): Promise<Required<RunVerdict>> {
  const twice = checkers.find((checker, at) => checkers.findIndex(({ name }) => name === checker.name) !== at);
  if (twice !== undefined)
    throw new Error(`two checkers are called ${twice.name}; results are kept by name, so names must differ`);

  const judged: CheckerOutcome[] = [];
  for (const checker of checkers) judged.push(await judge(checker, evidence, limits));
  const counting = judged.filter(({ counts }) => counts);
  const notExercised = judged.filter(({ counts }) => !counts);
  const isTargetJudged = counting.some(({ checker }) => checker.subject !== 'run');
  const merged = mergeVerdicts(counting.map(({ result }) => result.verdict));
  // A checker with the subject `run` can make the verdict unknown. But if only such checkers gave results, nothing is
  // known about the target.
  const verdict: Verdict = merged === 'valid' && !isTargetJudged ? 'unknown' : merged;
  const byName = (results: readonly CheckerOutcome[]) =>
    Object.fromEntries(results.map(({ checker, result }) => [checker.name, result]));
  return {
    schemaVersion: 1,
    verdict,
    summary: summarize(verdict, counting),
    checkers: byName(counting),
    notExercised: byName(notExercised),
  };
}

async function judge(checker: Checker, evidence: RunEvidence, limits: CheckLimits): Promise<CheckerOutcome> {
  try {
    const applies = checker.applies?.(evidence) ?? true;
    const result = await checker.check(evidence, limits);
    if (applies || result.verdict === 'invalid') return { checker, result, counts: true };
    return {
      checker,
      result: { ...result, verdict: 'unknown', summary: `Not exercised: ${result.summary}` },
      counts: false,
    };
  } catch (error) {
    // The checker might have found a violation, so its error counts even if it does not apply.
    const message = error instanceof Error ? error.message : String(error);
    const result: CheckResult = {
      verdict: 'unknown',
      question: checker.question,
      summary: `The checker failed: ${message}`,
      examined: {},
      evidence: [],
    };
    return { checker, result, counts: true };
  }
}

function summarize(verdict: Verdict, counting: readonly CheckerOutcome[]): string {
  // Checkers with the subject `run` judge the run, not the target.
  const promises = counting.filter(({ checker }) => checker.subject !== 'run').map(({ checker }) => checker.name);
  const because = (wanted: Verdict): string =>
    counting
      .filter(({ result }) => result.verdict === wanted)
      .map(({ checker, result }) => `${checker.name}: ${result.summary.replace(/\.$/, '')}`)
      .join('; ');
  const reasons = because(verdict);
  switch (verdict) {
    case 'valid':
      return `Every property that was exercised holds: ${promises.join(', ')}.`;
    case 'invalid':
      return `Violated: ${reasons}.`;
    case 'unknown':
      return reasons === ''
        ? 'No property of the pipeline was exercised, so nothing was shown.'
        : `Unknown: ${reasons}.`;
    default:
      return verdict satisfies never;
  }
}
