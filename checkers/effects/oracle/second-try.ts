/**
 * After a step without an answer, the harness sends that request again. The state is then compared with the end of
 * that step. This tells half-done work that only pauses from work that can never be completed.
 */
import { answerInWords, isAmong, isBlob, isRecord, tablesOf } from '../model/index.ts';
import { compensationIn } from './compensation.ts';
import type { FailureFacts, Found, SecondTry, SecondTryFacts, Violation } from './facts.ts';
import { takesMoney } from './money.ts';
import { lacking, listed, worstFirst } from './summary.ts';
import { doubledRows, doubledSteps } from './surplus.ts';

export const doublesIn = (facts: FailureFacts): readonly Violation[] =>
  [...doubledRows(facts), ...doubledSteps(facts)].filter(({ effects = [] }) =>
    effects.every((one) => one.kind !== 'mail' && !isBlob(one)),
  );

/** Whatever the step lacks counts here, also a change of one column. */
export function blockedByLock(facts: FailureFacts, again: SecondTryFacts): readonly Violation[] {
  const { told, made, locks, isVoid } = again;
  if (isVoid || told.outcome === 'ok' || locks.length === 0) return [];
  const held = listed(locks.flatMap(({ names }) => names));
  return worstFirst(facts.missing.filter((one) => isRecord(one) && isAmong(one, made))).map((effect) => ({
    summary: `the lock in ${held} is never released, so ${secondAnswerIn(again)}, and its write to ${effect.table} stays missing`,
    effects: [effect],
    mayCompensate: compensationIn(facts),
  }));
}

export function lockedOut(facts: FailureFacts, again: SecondTryFacts): readonly Violation[] {
  const { told, made, left, isVoid } = again;
  const absent = lacking(facts).filter((one) => isAmong(one, made) && (one.kind !== 'mail' || one.isUsed));
  // With nothing left in the stores, only a conflict or an empty success points at the first try.
  const isBlocked = left.length > 0 || told.outcome === 'ok' || told.status === 409 || told.status === 423;
  if (isVoid || !isBlocked) return [];
  const there = left.length === 0 ? '' : `${listed(tablesOf(worstFirst(left)))} is written, but `;
  return worstFirst(absent).map((effect) => ({
    summary: `${there}${effect.table} stays missing, and ${secondAnswerIn(again)}`,
    effects: [effect],
    mayCompensate: compensationIn(facts),
  }));
}

/** A service that guards a payment against a clean repetition has taken something in the request for a key. */
export const doubledByRetry = (facts: FailureFacts, again: SecondTryFacts): Found =>
  again.isGuarded === true &&
  doublesIn(facts)
    .filter(({ effects = [] }) => again.names !== undefined || effects.some(takesMoney))
    .map((violation) => ({ ...violation, summary: `${secondAnswerIn(again)}, and then ${violation.summary}` }));

export const secondAnswerIn = ({ told }: SecondTry): string =>
  `a second try of ${told.name} gets ${told.outcome === 'no answer' && (told.status ?? 0) >= 500 ? told.status : answerInWords(told)}`;
