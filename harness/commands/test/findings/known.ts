/** The verdict that a load would have without some of its findings. */
import { type Checker, composeVerdict } from '../../../../checkers/index.ts';
import type { EffectsEvidence } from '../../../../core/evidence/effects.ts';
import { type Exploration, questionsOf } from '../../../../core/evidence/exploration.ts';
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import type { RunVerdict, Verdict } from '../../../../core/history/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { knownFileOf, readKnown, withoutKnown } from '../../../rulings/index.ts';
import { checkLimits, mindingMistakes } from '../../../runs/index.ts';
import { withoutViolations } from './of-checkers.ts';

type Effects = EffectsEvidence & { readonly judged: Exploration };

export interface CheckedLoad {
  readonly evidence: RunEvidence & { readonly effects: Effects };
  readonly verdict: RunVerdict;
  readonly checkers: readonly Checker[];
  readonly secrets: Secrets;
}

/** The known file is committed, so its entries have masks in place of secrets. */
export const marked = (judged: Exploration, secrets: Secrets): Exploration =>
  readKnown(knownFileOf(judged.acceptFile)).mark(secrets.shown(judged));

export async function verdictOfNew(load: CheckedLoad): Promise<Verdict> {
  const { judged } = load.evidence.effects;
  return (judged.known === undefined ? load.verdict : await verdictWith(withoutKnown(judged), load)).verdict;
}

const readersOfEffects = ['effects', 'recovery'];

/** `left`: the endings and questions that count. The checkers that read none of them keep their results. */
export async function verdictWith(
  left: Exploration,
  { evidence, verdict, checkers, secrets }: CheckedLoad,
): Promise<RunVerdict> {
  const { effects } = evidence;
  const mistakes = effects.isAfterMistake ? [{ text: '', preventsValid: true, preventsInvalid: true as const }] : [];
  const again = Object.entries(verdict.checkers).map(([name, result]): Checker => {
    const checker = checkers.find((one) => one.name === name);
    if (checker && readersOfEffects.includes(name)) return mindingMistakes(checker, mistakes);
    const isIn = ({ endings }: Exploration): boolean => endings.some((one) => one.checker === name);
    const isSettled = isIn(effects.judged) && !isIn(left);
    return {
      name,
      question: result.question,
      ...((name === 'course' || checker?.subject === 'run') && { subject: 'run' }),
      check: () => (isSettled ? withoutViolations(name, result, evidence) : result),
    };
  });
  const now = await composeVerdict({ ...evidence, effects: reducedTo(left, effects, secrets) }, again, checkLimits);
  return { ...now, notExercised: { ...verdict.notExercised, ...now.notExercised } };
}

function reducedTo(left: Exploration, effects: Effects, secrets: Secrets): Effects {
  const partsOf = (one: Exploration): readonly string[] => [
    ...one.endings.map(({ id }) => id),
    ...questionsOf(one).map(({ text }) => text),
  ];
  const kept = new Set(partsOf(left));
  const dropped = new Set(partsOf(effects.judged).filter((part) => !kept.has(part)));
  return {
    ...effects,
    judged: left,
    findings: effects.findings.filter(({ ending }) => ending === undefined || !dropped.has(ending)),
    doubts: effects.doubts.filter((text) => !dropped.has(secrets.shown(text))),
  };
}
