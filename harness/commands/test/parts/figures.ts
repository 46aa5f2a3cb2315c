/** Makes the figures of checkers that have passed count all parts of a run. It changes no verdict. */
import { type Checker, composeVerdict } from '../../../../checkers/index.ts';
import { heldChecksInWords } from '../../../../checkers/journeys/index.ts';
import { cleanLinesInWords } from '../../../../checkers/log-pattern/index.ts';
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import type { CheckResult, RunVerdict } from '../../../../core/history/index.ts';
import { checkLimits } from '../../../runs/index.ts';

type Results = RunVerdict['checkers'];
type Counts = CheckResult['examined'];

/** These find the other parts in the evidence of the whole. */
const askedAgain = ['stats', 'availability', 'latency', 'signals'];
/** These read what only each part has, so their counts are added up. */
const sentences: Readonly<Record<string, (examined: Counts) => string>> = {
  'log-pattern': cleanLinesInWords,
  journeys: heldChecksInWords,
};

/** `results`: the worst of each checker. `ofParts`: those of each part, with the first. */
export async function withFiguresOfWhole(
  results: Results,
  ofParts: readonly Results[],
  evidence: RunEvidence,
  checkers: readonly Checker[],
): Promise<Results> {
  const asked = checkers.filter(({ name }) => askedAgain.includes(name));
  const again = (await composeVerdict(evidence, asked, checkLimits)).checkers;
  const ofWhole = (name: string, result: CheckResult): CheckResult => {
    if (result.verdict !== 'valid') return result;
    if (again[name]?.verdict === 'valid') return again[name];
    const inWords = sentences[name];
    if (inWords === undefined) return result;
    const sum = (count: string): number => ofParts.reduce((all, one) => all + (one[name]?.examined[count] ?? 0), 0);
    const examined = Object.fromEntries(Object.keys(result.examined).map((count) => [count, sum(count)]));
    return { ...result, examined, summary: result.summary.replace(inWords(result.examined), inWords(examined)) };
  };
  return Object.fromEntries(Object.entries(results).map(([name, result]) => [name, ofWhole(name, result)]));
}
