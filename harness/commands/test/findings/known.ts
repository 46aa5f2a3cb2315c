/** The verdict that a run would have without some of its findings. */
import { type Checker, composeVerdict } from '../../../../checkers/index.ts';
import type { EffectsEvidence } from '../../../../core/evidence/effects.ts';
import { byTable, type Exploration, questionsOf } from '../../../../core/evidence/exploration.ts';
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { judgedIn } from '../../../../core/evidence/run.ts';
import type { RunVerdict, Verdict } from '../../../../core/history/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { knownFileOf, readKnown, withoutKnown } from '../../../rulings/index.ts';
import { checkLimits, mindingMistakes } from '../../../runs/index.ts';
import { withoutViolations } from './of-checkers.ts';

export interface CheckedRun {
  readonly evidence: RunEvidence;
  readonly verdict: RunVerdict;
  readonly checkers: readonly Checker[];
  readonly secrets: Secrets;
}

/** The known file is committed, so its entries have masks in place of secrets. */
export const marked = (judged: Exploration, secrets: Secrets): Exploration =>
  readKnown(knownFileOf(judged.acceptFile)).mark(secrets.shown(judged));

export async function verdictOfNew(run: CheckedRun): Promise<Verdict> {
  const judged = judgedIn(run.evidence);
  return (judged?.known === undefined ? run.verdict : await verdictWith(withoutKnown(judged), run)).verdict;
}

const readersOfEffects = ['effects', 'endings', 'recovery'];

/** `left`: the endings and questions that count. The checkers that read none of them keep their results. */
export async function verdictWith(
  left: Exploration,
  { evidence, verdict, checkers, secrets }: CheckedRun,
): Promise<RunVerdict> {
  const { effects } = evidence;
  const all = judgedIn(evidence) ?? left;
  const mistakes = effects?.isAfterMistake ? [{ text: '', preventsValid: true, preventsInvalid: true as const }] : [];
  const again = Object.entries(verdict.checkers).map(([name, result]): Checker => {
    const checker = checkers.find((one) => one.name === name);
    if (checker && readersOfEffects.includes(name)) return mindingMistakes(checker, mistakes);
    const isIn = ({ endings }: Exploration): boolean => endings.some((one) => one.checker === name);
    const isSettled = isIn(all) && !isIn(left);
    return {
      name,
      question: result.question,
      ...((name === 'course' || checker?.subject === 'run') && { subject: 'run' }),
      check: () => (isSettled ? withoutViolations(name, result, evidence) : result),
    };
  });
  const reduced = effects ? { effects: reducedTo(left, all, effects, secrets) } : { exploration: left };
  const now = await composeVerdict({ ...evidence, ...reduced }, again, checkLimits);
  return { ...now, notExercised: { ...verdict.notExercised, ...now.notExercised } };
}

function reducedTo(left: Exploration, all: Exploration, effects: EffectsEvidence, secrets: Secrets): EffectsEvidence {
  const dropped = new Set(all.endings.map(({ id }) => id)).difference(new Set(left.endings.map(({ id }) => id)));
  const askedIn = (one: Exploration): readonly string[] => byTable(questionsOf(one), one).map(({ text }) => text);
  // A stored run may have a doubt for each column.
  const asked = new Set([...askedIn(all), ...questionsOf(all).map(({ text }) => text)]);
  return {
    ...effects,
    judged: left,
    findings: effects.findings.filter(({ ending }) => ending === undefined || !dropped.has(ending)),
    doubts: [...effects.doubts.filter((text) => !asked.has(secrets.shown(text))), ...askedIn(left)],
  };
}
