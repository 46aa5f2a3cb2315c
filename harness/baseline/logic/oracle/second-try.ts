/**
 * After a step without an answer, the harness sends that request again. The state is then compared with the end of
 * that step. This tells half-done work that only pauses from work that can never be completed.
 */
import { answerInWords, type Effect, isAmong, isBlob, tablesOf } from '../model/index.ts';
import { namesNotice, namesQuery } from '../policy/index.ts';
import { compensationIn } from './compensation.ts';
import type { Course, FailureFacts, Found, SecondTry, SecondTryFacts, Violation } from './facts.ts';
import { doubledRows, doubledSteps } from './failure-rules.ts';
import { takesMoney } from './payments.ts';
import { hasBalance, isMoney, lacking, listed, worstFirst } from './summary.ts';

/** A customer can do without a notification, and a second one does no harm. */
export const matters = (effect: Effect): boolean =>
  effect.kind !== 'mail' && !namesNotice(effect.table) && !(effect.kind === 'call' && namesQuery(effect.table));

function lackingOf(facts: FailureFacts, { made }: SecondTryFacts): readonly Effect[] {
  const absent = lacking(facts).filter((one) => isAmong(one, made) && matters(one));
  return worstFirst(absent.filter((one) => one.kind !== 'call' || isMoney(one)));
}

const doublesIn = (facts: FailureFacts): readonly Violation[] =>
  [...doubledRows(facts), ...doubledSteps(facts)].filter(({ effects = [] }) =>
    effects.every((one) => matters(one) && !isBlob(one)),
  );

export function courseOf(facts: FailureFacts, again: SecondTryFacts): Course {
  return {
    isComplete: facts.missing.length + facts.extra.length === 0,
    lacksRow: lockedOut(facts, again) !== undefined,
    doubled: doublesIn(facts)[0]?.summary,
  };
}

export function lockedOut(facts: FailureFacts, again: SecondTryFacts): Violation | undefined {
  const { told, left, isVoid } = again;
  const absent = lackingOf(facts, again);
  // With nothing left in the stores, only a conflict or an empty success points at the first try.
  const isBlocked = left.length > 0 || told.outcome === 'ok' || told.status === 409 || told.status === 423;
  if (isVoid || !isBlocked || absent.length === 0) return undefined;
  const there = left.length === 0 ? '' : `${listed(tablesOf(worstFirst(left)))} is written, but `;
  return {
    summary: `${there}${listed(tablesOf(absent))} stays missing, and ${secondAnswerIn(again)}`,
    effects: absent,
    mayCompensate: compensationIn(facts),
  };
}

/** A service that guards a payment against a clean repetition has taken something in the request for a key. */
export const doubledByRetry = (facts: FailureFacts, again: SecondTryFacts): Found =>
  again.isGuarded === true &&
  doublesIn(facts)
    .filter(({ effects = [] }) => again.names !== undefined || effects.some(takesMoney))
    .map((violation) => ({ ...violation, summary: `${secondAnswerIn(again)}, and then ${violation.summary}` }));

export const secondAnswerIn = ({ told }: SecondTry): string =>
  `a second try of ${told.name} gets ${told.outcome === 'no answer' && (told.status ?? 0) >= 500 ? told.status : answerInWords(told)}`;

/** A customer may never try again, so then a second try that completes the step settles nothing. */
export const hasMovedMoney = (effects: readonly Effect[], { left }: SecondTryFacts): boolean =>
  effects.some(takesMoney) || left.some((one) => isMoney(one) || hasBalance(one) || isDebit(one));

/** The account may be one that the journey has opened itself, and then its row is new. */
const isDebit = ({ table, cells }: Effect): boolean =>
  /account/i.test(table) && /amount|cents/i.test([...cells.keys()].join());
