/**
 * What a team does with the findings of a load, once the checkers have run:
 *
 * - `effects.ts` reads them from the journal, and `of-checkers.ts` adds retry storms and forbidden log lines to the
 *   endings.
 * - `known.ts` marks the known ones, and gives the verdict of the rest, which decides the exit code.
 * - `recheck.ts` says whether a finding is fixed, and `stored.ts` judges a finished run again.
 */
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { exitCodeOf, type Judgement, type Run } from '../../../runs/index.ts';
import { type Recheck, verdictOfRecheck } from '../../../trials/index.ts';
import { marked, verdictOfNew } from './known.ts';
import { type Violation, violationsIn, withViolations } from './of-checkers.ts';
import { rechecked } from './recheck.ts';

export { effectsIn, inPart, type NamedFaults } from './effects.ts';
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
export { StoredLoad } from './stored.ts';

/** It changes the exit code, and never the verdict. */
export async function withFindings(
  { config, registry, secrets, seen, remarks, observer }: Run,
  given: RunEvidence,
  judgement: Judgement,
  recheck?: Recheck,
  ofParts: readonly Violation[] = [],
): Promise<{ readonly evidence: RunEvidence; readonly judgement: Judgement }> {
  const { verdict, thresholds } = judgement;
  if (given.effects?.judged === undefined) {
    if (recheck === undefined) return { evidence: given, judgement };
    observer.note(`could not tell whether ${recheck.ids.join(', ')} is fixed, because no customer was judged`);
    return {
      evidence: given,
      judgement: { ...judgement, exitCode: exitCodeOf('unknown', config, thresholds, seen.leftovers) },
    };
  }
  const found = marked(
    withViolations(given.effects.judged, [...(await violationsIn(given, verdict)), ...ofParts]),
    secrets,
  );
  const effects = {
    ...given.effects,
    judged: found,
    ...(remarks.all.some(({ preventsInvalid }) => preventsInvalid) && { isAfterMistake: true as const }),
  };
  const checked = { evidence: { ...given, effects }, verdict, checkers: registry.checkers, secrets };
  const judged = recheck === undefined ? found : await rechecked(checked, recheck);
  const decisive = verdictOfRecheck(judged) ?? (await verdictOfNew(checked));
  return {
    evidence: { ...given, effects: { ...effects, judged } },
    judgement: { ...judgement, exitCode: exitCodeOf(decisive, config, thresholds, seen.leftovers) },
  };
}
