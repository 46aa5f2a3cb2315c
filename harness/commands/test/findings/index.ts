/**
 * What a team does with the findings of a run, once the checkers have run:
 *
 * - `effects.ts` reads them from the journal, and `of-checkers.ts` adds retry storms and forbidden log lines to the
 *   endings. `explored.ts` is for a run without a load.
 * - `known.ts` marks the known ones, and gives the verdict of the rest, which decides the exit code.
 * - `recheck.ts` says whether a finding is fixed, and `stored.ts` judges a finished run again.
 */
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { judgedIn, withJudged } from '../../../../core/evidence/run.ts';
import { exitCodeOf, type Judgement, type Run } from '../../../runs/index.ts';
import { type Recheck, readJournal, verdictOfRecheck } from '../../../trials/index.ts';
import { marked, verdictOfNew, verdictWith } from './known.ts';
import { type Violation, violationsIn, withViolations } from './of-checkers.ts';
import { rechecked } from './recheck.ts';

export { effectsIn, inPart, type NamedFaults } from './effects.ts';
export { endJournal, publishSoFar } from './explored.ts';
export { marked, verdictOfNew } from './known.ts';
export {
  idOfStorm,
  isAmplified,
  type JudgedStorm,
  judgeStorm,
  needsMoreLoad,
  storedViolationsIn,
  type Violation,
  withViolations,
} from './of-checkers.ts';
export { isRechecked, narrowedTo } from './recheck.ts';
export { openSequel, StoredRun } from './stored.ts';

/** A known finding changes the exit code, but not the verdict. */
export async function withFindings(
  { config, registry, secrets, seen, remarks, observer, directory }: Run,
  given: RunEvidence,
  judgement: Judgement,
  recheck?: Recheck,
  ofParts: readonly Violation[] = [],
): Promise<{ readonly evidence: RunEvidence; readonly judgement: Judgement }> {
  const { thresholds } = judgement;
  const own = judgedIn(given);
  if (own === undefined) {
    if (recheck === undefined) return { evidence: given, judgement };
    observer.note(`could not tell whether ${recheck.ids.join(', ')} is fixed, because no customer was judged`);
    return {
      evidence: given,
      judgement: { ...judgement, exitCode: exitCodeOf('unknown', config, thresholds, seen.leftovers) },
    };
  }
  const violations = [...(await violationsIn(given, judgement.verdict)), ...ofParts];
  const found = marked(withViolations(own, violations), secrets);
  const isAfterMistake = remarks.all.some(({ preventsInvalid }) => preventsInvalid);
  const minded = given.effects && isAfterMistake ? { ...given, effects: { ...given.effects, isAfterMistake } } : given;
  const unmarked = {
    evidence: withJudged(minded, found),
    verdict: judgement.verdict,
    checkers: registry.checkers,
    secrets,
  };
  // The known file may have added a doubt.
  const verdict = found.doubts.length > own.doubts.length ? await verdictWith(found, unmarked) : judgement.verdict;
  const checked = { ...unmarked, verdict };
  const judged = recheck === undefined ? found : await rechecked(found, checked, recheck, await readJournal(directory));
  const decisive = verdictOfRecheck(judged) ?? (await verdictOfNew(checked));
  return {
    evidence: withJudged(minded, judged),
    judgement: { ...judgement, verdict, exitCode: exitCodeOf(decisive, config, thresholds, seen.leftovers) },
  };
}
